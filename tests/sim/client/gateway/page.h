// A client of a stream. As a browser does, it drops half an event, and resumes by its last id.
//
// Promise: between two ids, the topic has exactly the event's record with the page's key, unless the event is `gap`.
// No id goes back. Thread safety: one thread. Owner: a world or a test.
#pragma once

#include "tests/sim/client/gateway/ledger.h"

namespace sluice::gateway::sim {

class Page final : web::Call::Events {
 public:
  struct Event {
    std::string name = {}, data = {};  ///< both are empty for a mere id
    std::string id = {};
    Offsets offsets = {};
    SteadyTime time{0};
  };

  Page(Site& site, std::string target, std::string key = {})
      : site_(site), target_(std::move(target)), key_(std::move(key)), call_(*site.pool, *this) {}

  void open(std::size_t gateway);
  void close();
  /// Takes no more bytes for this time.
  void stall(Nanos time) { stall_ends_ = site_.scheduler.now() + time; }
  /// Ends a stall when it is time.
  void look();
  bool is_open() const { return is_open_; }

  /// The names of the records so far, and `gap:REASON`, with spaces between.
  std::string told() const;
  bool has_all(const Ledger& ledger) const;
  /// `deleted_at` returns the offsets below which records may have been deleted by a time.
  void check(const Ledger& ledger, const std::function<Offsets(SteadyTime)>& deleted_at) const;

  std::vector<Event> events;

 private:
  void on_connected() override;
  void on_head(const web::Head& answer) override;
  void on_body(std::string_view piece, bool last) override;
  void on_failure(const web::CallFailure&) override { close(); }
  void take(std::string_view block);

  Site& site_;
  const std::string target_, key_;
  web::Call call_;
  std::string unread_;
  SteadyTime stall_ends_{0};
  bool is_open_ = false, is_paused_ = false;
};

}  // namespace sluice::gateway::sim
