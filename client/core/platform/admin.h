// Questions to any node. Owner: each Admin handle.
#pragma once

#include "client/core/platform/table_read.h"

namespace sluice {

struct Admin::Impl {
  explicit Impl(std::shared_ptr<Core> on) : core(std::move(on)) {}
  void let_go() {}

  /// Asks `question` and makes the answer's `Reply` a T.
  template <class T, class Reply, class Convert>
  Pending<T> ask(native::FrameKind kind, std::shared_ptr<ProtoMessage> question, bool repeatable,
                 std::chrono::milliseconds timeout, Convert convert, std::uint64_t features = 0,
                 Cluster::Addressee to = {}) {
    auto pending = core->pending<T>();
    core->post([on = core, kind, question, repeatable, timeout, convert, features, to = std::move(to),
                done = pending.finisher()]() mutable {
      on->cluster.ask(std::move(to), {kind, std::move(question), repeatable, on->deadline(timeout), features},
                      [convert, done](Result<native::Frame> answer) {
                        if (!answer) return done(answer.error());
                        Reply reply;
                        if (auto parsed = parse_header(*answer, reply); !parsed) return done(to_public(parsed.error()));
                        done(convert(reply));
                      });
    });
    return pending;
  }

  /// Reads rows once, and makes them a T.
  template <class T, class Convert>
  Pending<T> read_rows(std::unique_ptr<native::pb::ReadRows> question, std::uint64_t feature,
                       std::chrono::milliseconds timeout, Convert convert) {
    auto pending = core->pending<T>();
    core->post(
        [on = core, question = std::move(question), feature, timeout, convert, done = pending.finisher()]() mutable {
          TableRead::Events events{[done, convert](const ChangedRows& rows, bool) { done(convert(rows)); }, [] {},
                                   [done](const Error& why) { done(why); }};
          std::make_shared<TableRead>(
              on, TableRead::Question{native::FrameKind::read_rows, std::move(question), feature}, std::move(events))
              ->start(on->deadline(timeout));
        });
    return pending;
  }
  /// Sends a WRITE_ROWS. `done` gets the table's revision.
  void write_rows(std::shared_ptr<native::pb::WriteRows> question, SharedBytes values, std::uint64_t feature,
                  std::chrono::milliseconds timeout, Callback<void(Result<std::uint64_t>)> done) const;

  const std::shared_ptr<Core> core;
};

/// By name.
std::vector<TopicInfo> topics_of(const native::pb::LayoutReply& reply);

}  // namespace sluice
