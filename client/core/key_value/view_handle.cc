// The public class KeyValue, and the calls that make and close views. They run on the calling thread.
#include <fmt/format.h>

#include <set>

#include "client/core/key_value/view_call.h"
#include "client/core/no_handle.h"
#include "client/core/producer/producer.h"
#include "protocol/base/utf8.h"

namespace sluice {

std::shared_ptr<KeyValue::Impl> make_view(const std::shared_ptr<Core>& core, std::string topic,
                                          KeyValueOptions options) {
  auto view = std::make_shared<KeyValue::Impl>(core, std::move(topic), std::move(options));
  {
    const std::lock_guard lock(core->mutex);
    if (core->closing) return nullptr;
    core->views.push_back(view);
    core->producers.push_back(view->producer);
  }
  view->producer->start();
  return view;
}

Pending<KeyValue> start_view(const std::shared_ptr<Core>& core, std::string topic, KeyValueOptions options,
                             std::chrono::milliseconds timeout) {
  if (core->runtime->inherited()) return core->pending<KeyValue>();
  // The broker can read a wrong name as UTF-8, and answers with its rule.
  const auto view = make_view(core, to_utf8(topic), std::move(options));
  if (!view) return core->refuse<KeyValue>(make_error(ErrorCode::closed, "the client was closed"));
  auto pending = core->pending<KeyValue>();
  core->post([view, timeout, done = pending.finisher()] {
    view->call({}, timeout, [view, done](const Result<std::int64_t>& loaded) {
      view->is_open = loaded.ok();
      if (loaded) return done(KeyValue(handle_of(*view->core, view)));
      view->end(loaded.error());
      done(loaded.error());
    });
  });
  return pending;
}

void close_views(Core& core, std::chrono::milliseconds timeout, bool waits) {
  std::vector<std::shared_ptr<KeyValue::Impl>> views;
  {
    const std::lock_guard lock(core.mutex);
    views = core.views;
  }
  std::vector<Pending<void>> closing;
  for (const auto& view : views) {
    closing.push_back(view->close(std::max(timeout, std::chrono::milliseconds(1))));
    core.post([view, waits] {
      if (!waits || !view->is_open) view->end(make_error(ErrorCode::closed, "the client was closed"));
    });
  }
  if (waits)
    for (const auto& pending : closing) (void)pending.get();
}

}  // namespace sluice

namespace sluice_key_value {

using namespace sluice;

namespace {

constexpr NoHandle kNoView{"KeyValue", "Client::key_value()"};

/// Returns why the writes are impossible; empty: they are not.
std::string fault_of_writes(const std::vector<KeyValueWrite>& writes, const std::string& prefix) {
  if (writes.empty()) return "write_if() has no key to write";
  std::set<std::string_view> keys;
  for (const KeyValueWrite& write : writes) {
    if (!keys.insert(write.key).second)
      return fmt::format("the key {} comes twice in one write", quoted_key(write.key));
    if (!write.key.starts_with(prefix))
      return fmt::format("the key {} lacks the view's prefix {}", quoted_key(write.key), quoted_key(prefix));
    if (write.revision && *write.revision < KeyValue::kAbsent)
      return fmt::format("{} is no revision: take that of an entry, or KeyValue::kAbsent", *write.revision);
  }
  return {};
}

}  // namespace

std::optional<KeyValueEntry> KeyValue::get(std::string_view key) const {
  if (!impl_) return std::nullopt;
  const auto lock = impl_->locked();
  return impl_->entries.get(key);
}

std::vector<KeyValueEntry> KeyValue::entries(std::string_view prefix) const {
  if (!impl_) return {};
  const auto lock = impl_->locked();
  return impl_->entries.with_prefix(prefix);
}

void KeyValue::watch(std::string prefix, Callback<void(const KeyValueChange&)> changed) const {
  if (!impl_) return;
  impl_->core->post([view = impl_->shared_from_this(), prefix = std::move(prefix),
                     changed = std::move(changed)]() mutable { view->watch(std::move(prefix), std::move(changed)); });
}

Pending<void> KeyValue::catch_up(Timeout timeout) const {
  if (!impl_) return kNoView;
  auto pending = impl_->core->pending<void>();
  impl_->core->post([view = impl_->shared_from_this(), timeout, done = pending.finisher()] {
    view->call({}, timeout,
               [done](const Result<std::int64_t>& outcome) { done(outcome.transform([](std::int64_t) {})); });
  });
  return pending;
}

Pending<std::int64_t> KeyValue::put(std::string_view key, std::string_view value, Timeout timeout) const {
  return write_if({{std::string(key), std::string(value)}}, timeout);
}

Pending<std::int64_t> KeyValue::remove(std::string_view key, Timeout timeout) const {
  return write_if({{.key = std::string(key)}}, timeout);
}

Pending<std::int64_t> KeyValue::put_if(std::string_view key, std::string_view value, std::int64_t revision,
                                       Timeout timeout) const {
  return write_if({{std::string(key), std::string(value), revision}}, timeout);
}

Pending<std::int64_t> KeyValue::remove_if(std::string_view key, std::int64_t revision, Timeout timeout) const {
  return write_if({{.key = std::string(key), .revision = revision}}, timeout);
}

Pending<std::int64_t> KeyValue::write_if(std::vector<KeyValueWrite> writes, Timeout timeout) const {
  if (!impl_) return kNoView;
  const std::shared_ptr<Core> core = impl_->core;  // a callback may end this handle
  if (std::string fault = fault_of_writes(writes, impl_->options.prefix); !fault.empty())
    return core->refuse<std::int64_t>(make_error(ErrorCode::invalid_argument, std::move(fault)));
  auto pending = core->pending<std::int64_t>();
  if (core->runtime->inherited()) return pending;
  core->runtime->queue([view = impl_->shared_from_this(), writes = std::move(writes), timeout,
                        done = pending.finisher()]() mutable { view->call(std::move(writes), timeout, done); });
  core->runtime->work_off();
  return pending;
}

bool KeyValue::stale() const { return !impl_ || impl_->core->runtime->inherited() || !impl_->follower->is_current(); }

std::optional<Error> KeyValue::failure() const {
  if (!impl_) return kNoView.error();
  const auto lock = impl_->locked();
  return impl_->ended && impl_->ended->code != ErrorCode::closed ? impl_->ended : std::nullopt;
}

Pending<void> KeyValue::close(Timeout timeout) const {
  if (!impl_) return kNoView;
  return impl_->close(timeout);
}

}  // namespace sluice_key_value
