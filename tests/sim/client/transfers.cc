#include "tests/sim/client/transfers.h"

#include <fmt/format.h>

namespace sluice::client::sim {
namespace {
constexpr const char *kOrdered = "bank-ordered", *kBooked = "bank-booked";
}

Transfers::Transfers(Promises& promises, std::uint64_t seed, Process& customer, const std::vector<Process*>& tellers)
    : promises_(promises), random_(seed) {
  customer_.process = &customer;
  customer_.id = "customer";
  for (Process* const process : tellers) {
    Party& teller = tellers_.emplace_back();
    teller.process = process;
    teller.id = fmt::format("teller-{}", tellers_.size());
  }
}

template <class T, class Then>
void Transfers::await(const Pending<T>& call, Then then) {
  call.then([weak = std::weak_ptr(alive_), then = std::move(then)](const Result<T>& outcome) mutable {
    if (!weak.expired()) then(outcome);
  });
}

bool Transfers::is_ready(Party& party) {
  if (party.writer && party.reader) return true;
  if (std::exchange(party.asking, true)) return false;
  const auto into = [this, &party](auto& place) {
    return [this, &party, &place](const auto& made) {
      party.asking = false;
      if (made) place = *made;
      if (!made && !made.error().retriable) promises_.broken(party.id + " does not start: " + made.error().text());
    };
  };
  const Client& client = party.process->client;
  if (topics_made_ < 2) {
    await(client.admin().create_topic({.name = topics_made_ == 0 ? kOrdered : kBooked, .partitions = 2}, Millis(3'000)),
          [this, &party](const Result<TopicInfo>& made) {
            party.asking = false;
            if (made || made.error().code == ErrorCode::topic_exists) ++topics_made_;
          });
  } else if (!party.writer) {
    await(client.transactions({.id = party.id, .timeout = Millis(random_.one_in(3) ? 500 : 30'000)}),
          into(party.writer));
  } else if (&party == &customer_) {
    await(client.subscribe({.topics = {kBooked}, .from = Position::start()}), into(party.reader));
  } else {
    await(client.subscribe({.topics = {kOrdered},
                            .from = Position::start(),
                            .group = "tellers",
                            .commit_every = Millis(random_.below(2) * 50)}),
          into(party.reader));
  }
  return false;
}

void Transfers::step(bool busy) {
  busy_ = busy;
  if (is_ready(customer_)) {
    if (random_.one_in(20)) order();
    audit();
  }
  for (Party& teller : tellers_)
    if (topics_made_ == 2 && is_ready(teller) && random_.one_in(10)) copy(teller);
}

void Transfers::commit(Party& party, UniqueFunction<void(Outcome)> then) {
  const Transaction transaction = *std::exchange(party.open, std::nullopt);
  if (busy_ && random_.one_in(6)) return then(Outcome::aborted);
  ++party.commits;
  await(transaction.commit(Millis(busy_ && random_.one_in(4) ? 1 + random_.below(8) : 30'000)),
        [this, &party, then = std::move(then)](const Result<void>& done) mutable {
          --party.commits;
          if (done) return then(Outcome::committed);
          if (done.error().code == ErrorCode::outcome_unknown) return then(Outcome::unknown);
          if (!done.error().retriable) promises_.broken(party.id + " can't go on: " + done.error().text());
          then(Outcome::aborted);
        });
}

void Transfers::order() {
  if (customer_.commits > 0 || has_last_) return;
  if (!customer_.open) {
    customer_.open = customer_.writer->begin();
    customer_.open->send(kOrdered, {.value = std::to_string(transfers_.size()), .partition = 0});
    transfers_.emplace_back();
    return;
  }
  const std::size_t number = transfers_.size() - 1;
  customer_.open->send(kOrdered, {.value = std::to_string(number), .partition = 1});
  commit(customer_, [this, number](Outcome outcome) {
    transfers_[number].outcome = outcome;
    has_last_ = !busy_ && outcome == Outcome::committed;
    ++(outcome == Outcome::committed ? counts_.committed
       : outcome == Outcome::aborted ? counts_.aborted
                                     : counts_.unknown);
  });
}

void Transfers::copy(Party& teller) {
  if (teller.commits > (busy_ ? 1 : 0)) return;
  if (teller.open && random_.one_in(3)) commit(teller, [](Outcome) {});
  const Result<Batch> batch = teller.reader->poll(Millis(0));
  if (!batch) return promises_.broken(teller.id + " can't read: " + batch.error().text());
  while (!batch->empty()) {
    if (!teller.open) teller.open = teller.writer->begin();
    for (const Record& record : *batch)
      teller.open->send(kBooked, {.value = record.value, .partition = record.partition});
    teller.open->consumed(*batch);
    if (!busy_ || !random_.one_in(8)) break;
    teller.open.reset();
  }
}

void Transfers::audit() {
  const Result<Batch> batch = customer_.reader->poll(Millis(0));
  if (!batch) return promises_.broken("the audit can't read: " + batch.error().text());
  for (const Record& record : *batch) {
    const std::size_t number = std::stoul(std::string(*record.value));
    promises_.note(number, static_cast<std::uint64_t>(record.offset));
    ++counts_.copied;
    if (++transfers_.at(number).copies.at(static_cast<std::size_t>(record.partition)) > 1)
      promises_.broken(fmt::format("transfer {} is booked twice", number));
  }
}

std::string Transfers::unsettled() const {
  if (!has_last_) return "the last transfer is not committed";
  for (std::size_t number = 0; number < transfers_.size(); ++number) {
    const auto& [outcome, copies] = transfers_[number];
    const int expected = outcome == Outcome::unknown ? copies[0] : static_cast<int>(outcome == Outcome::committed);
    if (copies != std::array{expected, expected})
      return fmt::format("transfer {} is booked {} and {} times, and not {}", number, copies[0], copies[1], expected);
  }
  return {};
}

}  // namespace sluice::client::sim
