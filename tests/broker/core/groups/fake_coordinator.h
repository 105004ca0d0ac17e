// A coordinator whose time, disk and topics the test turns.
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "broker/core/groups/classic_group.h"
#include "protocol/base/check.h"

namespace sluice::broker {

class FakeCoordinator final : public GroupHost {
 public:
  SteadyTime now() const override { return now_; }
  std::int64_t wall_ms() const override { return now_.count() / 1'000'000; }
  std::string new_member_id(std::string_view beginning) override {
    return std::string(beginning) + "-" + std::to_string(++ids_);
  }
  Millis beat_interval() const override { return Millis(5'000); }
  const ClusterView& topics() const override { return view; }
  const AuthView& auth() const override { return rules; }
  AuthView rules;
  void write(std::string_view, std::vector<MembersRow> rows, UniqueFunction<void(Result<void>)> done) override {
    writes.emplace_back(std::move(rows), std::move(done));
    if (disk_works) flush();
  }
  void note(std::string_view, MemberEvent) override {}
  void flush(const Result<void>& result = {}) {
    while (!writes.empty()) {
      auto [rows, done] = std::move(writes.front());
      writes.pop_front();
      for (const MembersRow& row : rows) {
        if (!result) break;
        if (row.value)
          records[row.key] = *row.value;
        else
          records.erase(row.key);
      }
      done(result);
    }
  }
  StoredGroup stored() const { return *decode_group(records.at(group_key("g"))); }

  void set_topic(const std::string& name, std::size_t partitions) {
    TopicInfo topic;
    topic.name = name;
    std::copy_n(name.begin(), std::min<std::size_t>(name.size(), 16), topic.id.bytes.begin());
    topic.phase = TopicPhase::live;
    topic.partitions.assign(partitions, {RaftGroupId(1), LeaderEpoch(0)});
    CHECK(view.apply_row(topic_row_key(name), encode_topic_row(topic), ++revision_));
  }
  void remove_topic(const std::string& name) { CHECK(view.apply_row(topic_row_key(name), std::nullopt, ++revision_)); }

  ClusterView view;
  SteadyTime now_{0};
  bool disk_works = true;
  std::deque<std::pair<std::vector<MembersRow>, UniqueFunction<void(Result<void>)>>> writes;
  std::map<std::string, std::string> records;
  int ids_ = 0;

 private:
  std::uint64_t revision_ = 0;
};

}  // namespace sluice::broker
