// Each file in `stories` is a script for one transactional id, and its transcript. A line with `>` is a command, and the
// indented lines below it are its effects. SLUICE_REWRITE=1 writes the transcripts anew; read the difference then.
//
//   init [ID:EPOCH]                  add | verify ID:EPOCH PARTITION...      commit | abort ID:EPOCH v1 | v2
//   attach ID:EPOCH | disconnect     operator                                first-epoch EPOCH
//   hold | release rows | markers    fail (the row under way)                wait MS | failover
//   on NAME (the next requests come on this connection, which opens when it is first named)
//
// Transactions time out after 60 s. The nth unused producer id is n. A number reads LEADER EPOCH.COUNT.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include "broker/core/transactions/transactional_id.h"

namespace sluice::broker {
namespace {

std::string told(ProducerIdentity identity) { return fmt::format("{}:{}", identity.id.value, identity.epoch); }
std::string told_number(std::int64_t number) { return fmt::format("number {}.{}", number >> 32, number & 0xffff'ffff); }
std::string told(const TransactionalId::Membership& membership) {
  return membership.lacking.empty() ? told_number(membership.number)
                                    : fmt::format("{} lacking", membership.lacking.size());
}
std::string told(const std::set<PartitionId>& partitions) {
  std::string text;
  for (const PartitionId& partition : partitions) text += fmt::format(" p{}", partition.index.value);
  return text;
}

class Story final : public TransactionHost {
 public:
  Story() { id_.emplace("id", TransactionRow(), *this, options_); }

  /// Returns the effects of a command.
  std::string run(const std::string& command) {
    std::istringstream words(command);
    std::string verb, object;
    words >> verb >> object;
    if (verb == "hold")
      held_.insert(object);
    else if (verb == "release")
      held_.erase(object);
    else if (verb == "fail")
      std::exchange(row_written_, nullptr)(fail(Errc::not_ready, "no room"));
    else if (verb == "wait")
      wait(Millis(std::stoi(object)));
    else if (verb == "failover")
      fail_over();
    else if (verb == "first-epoch")
      options_.first_epoch = static_cast<std::int16_t>(std::stoi(object));
    else if (verb == "on")
      used_ = &opened_.try_emplace(object, std::make_shared<SteadyTime>(now_)).first->second;
    else if (verb == "disconnect")
      connection_.reset();
    else
      request(verb, identity_in(object), words);
    settle();
    return std::exchange(effects_, {});
  }

 private:
  static std::optional<ProducerIdentity> identity_in(const std::string& text) {
    if (text.empty()) return std::nullopt;
    return ProducerIdentity{ProducerId(std::stoi(text)),
                            static_cast<std::int16_t>(std::stoi(text.substr(text.find(':') + 1)))};
  }

  void request(const std::string& verb, std::optional<ProducerIdentity> writer, std::istream& rest) {
    const auto answer = [this, verb]<class Value>(const Result<Value>& result) {
      std::string text(result ? "ok" : errc_name(result.error().code));
      if constexpr (!std::is_void_v<Value>)
        if (result) text = told(*result);
      say(verb + ": " + text);
    };
    const ProducerId unused(std::max<std::int64_t>(id_->row().producer.id.value, 0) + 1);
    if (verb == "init") return id_->init({writer, Millis(60'000), "User:u", unused}, answer);
    if (verb == "operator") return id_->abort(answer);
    if (verb == "attach") return id_->attach(*writer, connection_ = std::make_shared<int>(), answer);
    if (std::string version; (verb == "commit" || verb == "abort") && rest >> version)
      return id_->end({*writer, version == "v1" ? TransactionVersion::v1 : TransactionVersion::v2,
                       verb == "commit" ? Decision::commit : Decision::abort, unused, *used_, **used_},
                      answer);
    std::vector<PartitionId> partitions;
    for (std::string name; rest >> name;)
      partitions.push_back({TopicId{{7}}, PartitionIndex(std::stoi(name.substr(1)))});
    if (verb == "add") return id_->add(*writer, partitions, answer, *used_);
    ASSERT_EQ(verb, "verify");
    id_->verify(*writer, partitions, answer);
  }

  /// Completes the writes and markers that are not held.
  void settle() {
    while (true) {
      if (row_written_ && !held_.contains("rows")) {
        applied_ = writing_;
        std::exchange(row_written_, nullptr)({});
      } else if (markers_applied_ && !held_.contains("markers")) {
        std::exchange(markers_applied_, nullptr)();
      } else {
        return;
      }
    }
  }
  void wait(Millis time) {
    const SteadyTime until = now_ + time;
    while (id_->next_deadline() <= until) {
      now_ = id_->next_deadline();
      id_->on_time();
      settle();
    }
    now_ = until;
  }
  /// The row and the markers under way are lost.
  void fail_over() {
    id_->stop({Errc::not_leader, "deposed"});
    row_written_ = nullptr;
    markers_applied_ = nullptr;
    held_.clear();
    epoch_ = epoch_.next();
    id_.emplace("id", decode_transaction(applied_).value(), *this, options_);
  }
  void say(const std::string& effect) { effects_ += "  " + effect + "\n"; }

  SteadyTime now() const override { return now_; }
  std::int64_t wall_ms() const override { return now_ / Millis(1); }
  LeaderEpoch leader_epoch() const override { return epoch_; }
  void write(const std::string&, const TransactionRow& row, UniqueFunction<void(Result<void>)> done) override {
    constexpr const char* kStates[] = {"empty",         "ongoing",         "prepare_commit",
                                       "prepare_abort", "complete_commit", "complete_abort"};
    EXPECT_FALSE(row_written_) << "one write at a time";
    std::string aborts;
    for (const auto& [partition, abort] : row.aborts)
      aborts += fmt::format(", p{} aborted in {}", partition.index.value, told_number(abort.number));
    say(fmt::format("row {} {}{}{}", kStates[static_cast<int>(row.state)], told(row.producer), told(row.partitions),
                    aborts));
    writing_ = encode_transaction(row);
    row_written_ = std::move(done);
  }
  void send_markers(const std::string&, const TransactionRow& row, UniqueFunction<void()> done) override {
    const Marker marker = row.marker(epoch_);
    EXPECT_EQ(marker, decode_transaction(applied_)->marker(epoch_)) << "the decision is applied";
    say(fmt::format("markers {} {} {}{}", marker.decision == Decision::commit ? "commit" : "abort",
                    told(row.in_markers), told_number(marker.number), told(row.partitions)));
    markers_applied_ = std::move(done);
  }
  void note_end(const std::string&, Decision, EndCause cause) override {
    if (cause == EndCause::timeout) say("timed out");
    if (cause == EndCause::disconnect) say("the writer is gone");
  }

  TransactionOptions options_;
  SteadyTime now_{0};
  LeaderEpoch epoch_{1};
  std::set<std::string> held_;
  std::string effects_, writing_, applied_;
  UniqueFunction<void(Result<void>)> row_written_;
  UniqueFunction<void()> markers_applied_;
  std::shared_ptr<int> connection_;
  std::map<std::string, std::shared_ptr<SteadyTime>> opened_{{"first", std::make_shared<SteadyTime>(0)}};
  const std::shared_ptr<SteadyTime>* used_ = &opened_.at("first");
  std::optional<TransactionalId> id_;
};

TEST(TransactionStories, MatchTheirTranscripts) {
  std::size_t stories = 0;
  for (const auto& file :
       std::filesystem::directory_iterator(SLUICE_SOURCE_DIR "/tests/broker/core/transactions/stories")) {
    Story story;
    std::string expected, actual;
    std::ifstream lines(file.path());
    for (std::string line; std::getline(lines, line);) {
      expected += line + "\n";
      if (!line.starts_with(' ')) actual += line + "\n";
      if (line.starts_with('>')) actual += story.run(line.substr(1));
    }
    if (std::getenv("SLUICE_REWRITE") != nullptr) std::ofstream(file.path()) << (expected = actual);
    EXPECT_EQ(expected, actual) << file.path();
    ++stories;
  }
  EXPECT_GT(stories, 0U);
}

}  // namespace
}  // namespace sluice::broker
