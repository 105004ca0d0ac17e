// `sluice transaction`: lists, describes and aborts the transactions that hold back readers.
#include <fmt/format.h>
#include <sluice/inspection.h>

#include <memory>
#include <nlohmann/json.hpp>

#include "broker/core/console/phrases.h"
#include "client/cli/base/figures.h"
#include "client/cli/base/output.h"
#include "client/cli/base/topic_facts.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

struct TransactionVerbOptions {
  std::string find, id, output = "table";
  bool yes = false;
};

ordered_json null_if_negative(std::int64_t value) { return value < 0 ? ordered_json(nullptr) : ordered_json(value); }

ordered_json transaction_json(const TransactionInfo& one) {
  return {{"id", one.id},
          {"name", one.id},
          {"state", one.state},
          {"owner", one.owner},
          {"producer_id", one.producer_id},
          {"producer_epoch", one.producer_epoch},
          {"start_ms", null_if_negative(one.start_ms)},
          {"age_ms", null_if_negative(one.age_ms)},
          {"timeout_ms", one.timeout_ms},
          {"partition_count", one.partition_count},
          {"held_back", one.complete ? ordered_json(one.held_back) : ordered_json()}};
}

std::string transactions_json_text(const ordered_json& json) {
  return json.dump(2, ' ', false, ordered_json::error_handler_t::replace) + "\n";
}

std::string timeout_text(const TransactionInfo& one) {
  return duration_text(static_cast<std::int64_t>(one.timeout_ms));
}

int complain_of_transaction(const Session& session, const std::string& attempt, const Error& error) {
  if (error.code != ErrorCode::unknown_transaction) return session.complain(attempt, error);
  return session.complain(ErrorCode::unknown_transaction, attempt + ": there is no such transactional id",
                          "`sluice transaction list` shows the open ones");
}

int list_transactions(Session& session, const TransactionVerbOptions& given) {
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto report = client->admin().list_transactions(given.find, session.timeout()).get();
  if (!report) return session.complain("cannot list the transactions", report.error());
  if (!report->complete) session.note("some transactions may be missing, because a coordinator does not answer");
  if (report->total > report->transactions.size())
    session.note(fmt::format("these are the oldest of {}; a TEXT finds the others", count_text(report->total)));
  if (given.output == "json") {
    auto json = ordered_json::array();
    for (const TransactionInfo& one : report->transactions) json.push_back(transaction_json(one));
    return session.print(transactions_json_text(json));
  }
  if (report->transactions.empty()) {
    session.note(given.find.empty() ? "there is no open transaction that you may see"
                                    : "no open transaction has such an id or owner");
    return kDone;
  }
  std::vector<std::vector<std::string>> rows;
  for (const TransactionInfo& one : report->transactions)
    rows.push_back({visible(one.id), text_or_dash(one.owner), visible(one.state), age_text(one.age_ms),
                    timeout_text(one), count_text(one.partition_count),
                    (one.complete ? "" : "at least ") + count_text(one.held_back)});
  return session.print(
      table({{"ID"}, {"OWNER"}, {"STATE"}, {"AGE", true}, {"TIMEOUT", true}, {"PARTITIONS", true}, {"HELD BACK", true}},
            std::move(rows), session.terminal.colour_out));
}

std::string transaction_table(const TransactionInfo& one, bool colour) {
  std::string text = fmt::format(
      "id         {}\nstate      {}\nowner      {}\nproducer   {}, epoch {}\ntimeout    {}\n", visible(one.id),
      visible(one.state), text_or_dash(one.owner), one.producer_id, one.producer_epoch, timeout_text(one));
  if (one.age_ms < 0) return text;
  text += fmt::format("age        {}\nheld back  {} in {}\n", age_text(one.age_ms),
                      (one.complete ? "" : "at least ") + count_of(one.held_back, "record"),
                      count_of(one.partition_count, "partition"));
  std::vector<std::vector<std::string>> rows;
  for (const TransactionInfo::Partition& part : one.partitions)
    rows.push_back({visible(part.topic), std::to_string(part.partition),
                    part.first_offset < 0 ? "-" : std::to_string(part.first_offset),
                    part.known ? count_text(part.held_back) : "?"});
  if (rows.empty()) return text;
  return text + "\n" +
         table({{"TOPIC"}, {"PARTITION", true}, {"FIRST OFFSET", true}, {"HELD BACK", true}}, std::move(rows), colour);
}

int describe_transaction(Session& session, const TransactionVerbOptions& given) {
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto told = client->admin().describe_transaction(given.id, session.timeout()).get();
  if (!told)
    return complain_of_transaction(session, fmt::format("cannot describe '{}'", visible(given.id)), told.error());
  if (given.output != "json") return session.print(transaction_table(*told, session.terminal.colour_out));
  ordered_json json = transaction_json(*told);
  json["partitions"] = ordered_json::array();
  for (const TransactionInfo::Partition& part : told->partitions)
    json["partitions"].push_back({{"topic", part.topic},
                                  {"partition", part.partition},
                                  {"first_offset", null_if_negative(part.first_offset)},
                                  {"held_back", part.known ? ordered_json(part.held_back) : ordered_json()}});
  return session.print(transactions_json_text(json));
}

int abort_transaction(Session& session, const TransactionVerbOptions& given) {
  const auto client = session.connect();
  if (!client) return kFailed;
  const Admin admin = client->admin();
  const std::string attempt = fmt::format("cannot abort '{}'", visible(given.id));
  // Alter on the cluster allows the abort without the description.
  const auto told = admin.describe_transaction(given.id, session.timeout()).get();
  if (!told && told.error().code != ErrorCode::unauthorized)
    return complain_of_transaction(session, attempt, told.error());
  if (told && told->state != "open")
    return session.complain(
        fmt::format("{}: it has no open transaction; its state is {}", attempt, visible(told->state)),
        "`sluice transaction list` shows the open ones");
  const std::string facts =
      told ? fmt::format(" of {}, open for {}", visible(told->owner), broker::phrase::duration(told->age_ms)) : "";
  const std::string question = fmt::format(
      "An abort discards the records for good, and Flink counts those of an open transaction as written. Abort '{}'{}?",
      visible(given.id), facts);
  if (!session.may_destroy(given.yes, question)) return kFailed;
  if (told && !given.yes) {
    const auto now = admin.describe_transaction(given.id, session.timeout()).get();
    if (!now) return complain_of_transaction(session, attempt, now.error());
    if (now->state != told->state || now->start_ms != told->start_ms)
      return session.complain(attempt + ": that transaction has ended meanwhile",
                              "`sluice transaction list` shows the open ones");
  }
  const auto aborted = admin.abort_transaction(given.id, session.timeout()).get();
  if (!aborted) return complain_of_transaction(session, attempt, aborted.error());
  if (session.terminal.err) session.note(fmt::format("'{}' is aborted, and its writer is fenced", visible(given.id)));
  return kDone;
}

Argument transactional_id_argument(std::string& into) {
  return {"ID", "the transactional id", &into, true, Completes::nothing, {}, "--transactional-id"};
}

Command transaction_list_verb(Session& session) {
  auto given = std::make_shared<TransactionVerbOptions>();
  Command verb;
  verb.name = "list";
  verb.summary = "list the open transactions, the oldest first";
  verb.details = {
      "HELD BACK counts the offsets from the transaction's first record on, also those of other producers. The broker "
      "aborts a transaction when its AGE reaches its TIMEOUT.",
      "json is [{\"id\", \"state\", \"owner\", \"producer_id\", \"producer_epoch\", \"start_ms\", \"age_ms\", "
      "\"timeout_ms\", \"partition_count\", \"held_back\"}]."};
  verb.arguments = {{"TEXT", "only those with this text in their id or owner", &given->find, false}};
  verb.flags = {output_flag(given->output)};
  verb.examples = {{"sluice transaction list", "the transactions that readers wait for"}};
  verb.run = [given, &session] { return list_transactions(session, *given); };
  return verb;
}

Command transaction_describe_verb(Session& session) {
  auto given = std::make_shared<TransactionVerbOptions>();
  Command verb;
  verb.name = "describe";
  verb.summary = "show a transaction's owner, its age and its partitions";
  verb.details = {
      "The state is empty, open, committing, aborting, committed or aborted. A partition of __consumer_offsets stands "
      "for the positions of a consumer group.",
      "json is as in the list, with \"partitions\": [{\"topic\", \"partition\", \"first_offset\", \"held_back\"}]."};
  verb.arguments = {transactional_id_argument(given->id)};
  verb.flags = {output_flag(given->output)};
  verb.examples = {{"sluice transaction describe flink-0-412", "the partitions that it holds back"}};
  verb.run = [given, &session] { return describe_transaction(session, *given); };
  return verb;
}

Command transaction_abort_verb(Session& session) {
  auto given = std::make_shared<TransactionVerbOptions>();
  Command verb;
  verb.name = "abort";
  verb.summary = "abort an open transaction, and fence its writer";
  verb.details = {
      "Its records and positions are discarded, and readers go on. Flink commits an open transaction after its "
      "restart, so it loses the records of an aborted one."};
  verb.arguments = {transactional_id_argument(given->id)};
  verb.flags = {known_as("-y", {"--yes", "", "do not ask", &given->yes})};
  verb.examples = {{"sluice transaction abort flink-0-412", "asks first"}};
  verb.run = [given, &session] { return abort_transaction(session, *given); };
  return verb;
}

}  // namespace

Command transaction_verbs(Session& session) {
  Command family;
  family.name = "transaction";
  family.also = {"transactions"};
  family.summary = "list, describe and abort open transactions";
  family.details = {"Readers of committed records stop at the first record of an open transaction, until it ends."};
  family.foreign = {{"commit", "only its writer can commit a transaction"},
                    {"find-hanging", "`sluice transaction list` begins with the oldest transaction"}};
  family.commands = {transaction_list_verb(session), transaction_describe_verb(session),
                     transaction_abort_verb(session)};
  return family;
}

}  // namespace sluice::cli
