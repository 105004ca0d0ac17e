#include "tests/sim/client/gateway/page.h"

#include <fmt/ranges.h>

#include "protocol/transport/web/wire.h"

namespace sluice::gateway::sim {
namespace {

bool is_before_somewhere(const Offsets& one, const Offsets& other) {
  for (std::size_t nth = 0; nth < other.size(); ++nth)
    if (offset_in(one, nth) < other[nth]) return true;
  return false;
}

}  // namespace

void Page::open(std::size_t gateway) {
  close();
  is_open_ = true;
  call_.connect({"127.0.0.1", site_.gateways[gateway]->port}, true);
}

void Page::close() {
  if (!std::exchange(unread_, {}).empty()) site_.count("half events");
  is_open_ = is_paused_ = false;
  call_.cancel();
}

void Page::look() {
  if (site_.scheduler.now() >= stall_ends_ && std::exchange(is_paused_, false)) call_.resume();
}

void Page::on_connected() {
  web::Fields fields{{"Host", "shop"}, {"Accept", "text/event-stream"}};
  if (!events.empty()) {
    fields.add("Last-Event-ID", events.back().id);
    site_.count("resumed streams");
  }
  call_.send("GET", target_, fields, 0, 60s);
  call_.write({}, true);
}

void Page::on_head(const web::Head& answer) {
  if (answer.status != 200)
    site_.promises.broken(fmt::format("a browser gives its stream up after the status {}", answer.status));
}

void Page::on_body(std::string_view piece, bool last) {
  unread_ += piece;
  for (std::size_t size = 0; (size = unread_.find("\n\n")) != std::string::npos; unread_.erase(0, size + 2))
    take(std::string_view(unread_).substr(0, size));
  if (last) return close();
  is_paused_ = site_.scheduler.now() < stall_ends_;
  if (is_paused_) call_.pause();
}

void Page::take(std::string_view block) {
  Event event{.time = site_.scheduler.now()};
  while (!block.empty()) {
    std::string_view line = web::take_item(block, '\n');
    const std::string_view field = web::take_item(line, ':');
    if (field == "retry") return;
    (field == "event" ? event.name : field == "id" ? event.id : event.data) += web::trimmed(line);
  }
  const auto position = StreamPosition::parse(event.id);
  if (!position) return site_.promises.broken("an event has the id " + quote(event.id));
  event.offsets = position->offsets;
  if (!event.data.empty())
    site_.count(event.name == "gap" ? "gaps" : event.data.size() > web::kFullBytes ? "large events" : "events");
  events.push_back(std::move(event));
}

std::string Page::told() const {
  std::string text;
  for (const Event& event : events)
    if (!event.data.empty())
      text += fmt::format("{}{}{}{}", text.empty() ? "" : " ", event.name, event.name.empty() ? "" : ":",
                          name_of(event.data));
  return text;
}

bool Page::has_all(const Ledger& ledger) const {
  return !events.empty() && ledger.between(events.back().offsets, ledger.end, key_).empty();
}

void Page::check(const Ledger& ledger, const std::function<Offsets(SteadyTime)>& deleted_at) const {
  Offsets before;
  for (const Event& event : events) {
    const auto broken = [&](std::string_view what) {
      site_.promises.broken(fmt::format("{} at {} ms, from {} to {}: '{}' {}", target_, event.time / 1ms,
                                        fmt::join(before, "."), fmt::join(event.offsets, "."), name_of(event.data),
                                        what));
    };
    if (is_before_somewhere(event.offsets, before)) broken("goes back");
    if (event.name == "gap") {
      if (event.data != "deleted" || !is_before_somewhere(before, deleted_at(event.time)))
        broken("is a gap without a cause");
    } else if (ledger.between(before.empty() ? event.offsets : before, event.offsets, key_) !=
               std::vector<std::string_view>(event.data.empty() ? 0 : 1, event.data)) {
      broken("is not what the topic has there");
    }
    before = event.offsets;
  }
}

}  // namespace sluice::gateway::sim
