#include "broker/native/workers.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/native/session.h"
#include "broker/native/work_frames.h"

namespace sluice::broker {
namespace {
constexpr std::uint32_t kMostJobsOfATake = 1'024;
constexpr std::size_t kUsualTakeBytes = 512U << 10, kLeastTakeBytes = 16U << 10;
/// The room in the header of JOBS for one job, or for one refused outcome.
constexpr std::size_t kJobInAHeader = 256;
}  // namespace

/// One session. `work` is nullptr before WORKING, and after the end.
struct NativeWorkers::Entry final : WorkSink {
  Entry(NativeWorkers& of, std::uint32_t chosen) : workers(of), id(chosen) {}

  void ready() override { workers.session_.tell(native::FrameKind::ready, id, native::pb::Ready()); }
  void ended(const Error& why) override {
    native::pb::Error told;
    native::fill_error(told, why);
    const auto self = workers.entries_.extract(id);
    if (self.empty()) return;
    workers.starved_.erase(id);
    work.reset();
    workers.session_.tell(native::FrameKind::error, id, told);
  }

  NativeWorkers& workers;
  const std::uint32_t id;
  std::unique_ptr<WorkSession> work;
  bool takes = false;
};

/// A TAKE, which waits for its outcomes and for its jobs.
struct NativeWorkers::Taking {
  void part_is_over() {
    if (--missing > 0) return;
    const auto connection = call->connection();
    if (!connection) return;
    workers.promised_bytes_ -= promised_bytes;
    native::pb::Jobs answer;
    std::vector<SharedBytes> payload;
    fill_refused(*call, settled, answer);
    const std::size_t frame_bytes = connection->max_frame_bytes();
    const std::size_t header_bytes = std::min(frame_bytes / 2, kJobInAHeader * (most_jobs + settled.size() + 4));
    std::vector<Settlement> unsent = fill_jobs(*call, taken, frame_bytes - header_bytes, answer, payload);
    if (starves) answer.set_more(false);
    if (const auto open = entry.lock(); open && open->work) {
      open->takes = false;
      if (!unsent.empty()) open->work->settle(std::move(unsent), [](const Settled&) {});
    }
    call->reply(native::FrameKind::jobs, answer, payload);
  }

  NativeWorkers& workers;
  NativeCallPtr call;
  std::weak_ptr<Entry> entry;
  int missing = 0;
  bool starves = false;
  std::uint32_t most_jobs = 0;
  std::size_t promised_bytes = 0;
  Settled settled = {};
  TakenJobs taken = {};
};

void NativeWorkers::open(NativeCallPtr call) {
  const std::uint32_t id = call->frame().id;
  if (entries_.contains(id)) {
    call->finish();
    return session_.give_up(id, native::ErrorCode::protocol_violation,
                            fmt::format("WORK: {} is the id of another session", id));
  }
  const auto asked = call->parse<native::pb::Work>();
  if (!asked) return;
  if (entries_.size() >= kMost)
    return call->fail(
        Errc::limit_reached,
        fmt::format("a connection has at most {} workers, a fixed limit: raise `parallel`, or connect again", kMost));
  auto request = read_work(*asked, call->frame().payload);
  if (!request) return call->fail(request.error());
  const std::weak_ptr entry = entries_.emplace(id, std::make_shared<Entry>(*this, id)).first->second;
  WorkApi& api = call->broker().work();
  const CallerPtr caller = call->caller();
  api.open(caller, std::move(*request),
           [this, call = std::move(call), entry](Result<std::unique_ptr<WorkSession>> work) {
             const auto connection = call->connection();
             const auto opened = entry.lock();
             if (!connection || !opened) return call->finish();  // END_WORK came first
             if (!work) {
               entries_.erase(opened->id);
               return call->fail(work.error());
             }
             opened->work = std::move(*work);
             // The end of the call may start the next frames, which need a started session.
             session_.send(native::FrameKind::working, opened->id, native::pb::Working());
             opened->work->start(*opened);
             call->finish();
           });
}

std::shared_ptr<NativeWorkers::Entry> NativeWorkers::find(NativeCall& call, std::uint32_t id) {
  if (const auto found = entries_.find(id); found != entries_.end() && found->second->work) return found->second;
  call.fail(Errc::not_found,
            fmt::format("this connection has no open session {}: send WORK, and wait for WORKING", id));
  return nullptr;
}

void NativeWorkers::take(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::Take>();
  if (!asked) return;
  const auto entry = find(*call, asked->session());
  if (!entry) return;
  auto outcomes = read_outcomes(asked->outcomes());
  if (!outcomes) return call->fail(outcomes.error());
  if (std::exchange(entry->takes, true))
    return call->fail(Errc::invalid_argument, "a session has one TAKE at a time: wait for its JOBS");

  // Outcomes go on while the client reads too slowly, or has fetched more than its limit.
  const bool starves = asked->most_jobs() > 0 && session_.record_room() == 0;
  if (starves) starved_.insert(entry->id);
  const bool is_crowded = promised_bytes_ >= session_.context().settings.max_output_bytes;
  const TakeRequest request{
      .most_jobs = starves ? 0 : std::min(asked->most_jobs(), kMostJobsOfATake),
      .most_bytes = is_crowded ? kLeastTakeBytes : std::min(kUsualTakeBytes, session_.max_frame_bytes() / 4)};
  promised_bytes_ += request.most_bytes;
  const auto taking = std::make_shared<Taking>(
      Taking{*this, std::move(call), entry, outcomes->empty() ? 1 : 2, starves, request.most_jobs, request.most_bytes});
  if (!outcomes->empty())
    entry->work->settle(std::move(*outcomes), [taking](Settled settled) {
      taking->settled = std::move(settled);
      taking->part_is_over();
    });
  entry->work->take(request, [taking](TakenJobs taken) {
    taking->taken = std::move(taken);
    taking->part_is_over();
  });
}

void NativeWorkers::settle(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::Settle>();
  if (!asked) return;
  const auto entry = find(*call, asked->session());
  if (!entry) return;
  auto outcomes = read_outcomes(asked->outcomes());
  if (!outcomes) return call->fail(outcomes.error());
  entry->work->settle(std::move(*outcomes), [call = std::move(call)](const Settled& settled) {
    native::pb::Settled answer;
    fill_refused(*call, settled, answer);
    call->reply(native::FrameKind::settled, answer);
  });
}

void NativeWorkers::close(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::EndWork>();
  if (!asked) return;
  starved_.erase(asked->session());
  const auto entry = entries_.extract(asked->session());
  const std::unique_ptr<WorkSession> work = entry.empty() ? nullptr : std::move(entry.mapped()->work);
  auto answer = [call = std::move(call)] { call->reply(native::FrameKind::done, native::pb::Done()); };
  if (!work || asked->comes_back()) return answer();
  work->close(std::move(answer));
}

void NativeWorkers::room_grew() {
  if (starved_.empty() || session_.record_room() == 0) return;
  for (const std::uint32_t id : std::exchange(starved_, {}))
    session_.send(native::FrameKind::ready, id, native::pb::Ready());
  session_.output_changed();
}

void NativeWorkers::end() {
  starved_.clear();
  for (const auto& [id, entry] : std::exchange(entries_, {})) entry->work.reset();
}

}  // namespace sluice::broker
