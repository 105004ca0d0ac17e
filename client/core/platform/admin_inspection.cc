// Admin: subjects, connections, schemas and transactions. See sluice/admin.h.
#include <sluice/inspection.h>

#include "client/core/no_handle.h"
#include "client/core/platform/admin.h"
#include "protocol/native/inspection.pb.h"

namespace sluice {
namespace {

constexpr NoHandle kNoInspectingAdmin{"Admin", "Client::admin()"};
constexpr std::uint32_t kConnectionsAPage = 2'000;

Result<SubjectReport> subject_report_of(const native::pb::SubjectList& told) {
  SubjectReport report{{}, told.missing_nodes()};
  for (const auto& one : told.subjects()) {
    SubjectFigures figures{.subject = one.subject(),
                           .version = one.version(),
                           .servers = one.servers(),
                           .requests = one.requests(),
                           .requests_a_second = static_cast<double>(one.requests_an_hour()) / 3600,
                           .p50_us = one.p50_us(),
                           .p99_us = one.p99_us(),
                           .total_requests = one.total_requests(),
                           .total_errors = one.total_errors(),
                           .only_figures = one.only_figures()};
    for (const auto& failure : one.failures()) {
      figures.failures[failure.outcome()] = failure.count();
      figures.errors += failure.count();
    }
    report.subjects.push_back(std::move(figures));
  }
  return report;
}

Result<ConnectionPage> connection_page_of(const native::pb::ConnectionList& told) {
  ConnectionPage page{.missing_nodes = told.missing_nodes()};
  for (const auto& one : told.connections())
    page.connections.push_back({one.id(), one.node(), one.protocol(), one.name(), one.principal(), one.software(),
                                one.address(), one.tls(), one.age_ms(), one.idle_ms(), one.received_bytes(),
                                one.sent_bytes(), one.received_bytes_a_second(), one.sent_bytes_a_second(),
                                static_cast<double>(one.requests_an_hour()) / 3600});
  page.has_more = !page.connections.empty() && told.total() > page.connections.size();
  return page;
}

Result<std::vector<TopicSchema>> topic_schemas_of(const native::pb::Schemas& told) {
  std::vector<TopicSchema> all;
  for (const auto& one : told.schemas()) {
    all.push_back({one.topic(), one.of_key(), one.name(), {}, one.message_type()});
    for (const std::string& text : one.texts()) all.back().texts.push_back(text);
  }
  return all;
}

TransactionInfo transaction_info_of(const native::pb::TransactionDescription& told) {
  TransactionInfo info{told.id(),       told.state(),  told.owner(),      told.producer_id(),     told.producer_epoch(),
                       told.start_ms(), told.age_ms(), told.timeout_ms(), told.partition_count(), told.held_back()};
  info.complete = !told.incomplete();
  for (const auto& one : told.partitions())
    info.partitions.push_back({one.topic(), one.partition(), one.first_offset(), one.held_back(), !one.unknown()});
  return info;
}

Result<TransactionReport> transaction_report_of(const native::pb::TransactionList& told) {
  TransactionReport report{.total = told.total(), .complete = !told.incomplete()};
  for (const auto& one : told.transactions()) report.transactions.push_back(transaction_info_of(one));
  return report;
}

Result<void> inspection_done(const native::pb::Done&) { return {}; }

}  // namespace

Pending<SubjectReport> Admin::subjects(std::string service, Timeout timeout) const {
  if (!impl_) return kNoInspectingAdmin;
  auto question = std::make_shared<native::pb::ListSubjects>();
  question->set_service(std::move(service));
  return impl_->ask<SubjectReport, native::pb::SubjectList>(native::FrameKind::list_subjects, question, true, timeout,
                                                            subject_report_of, native::kFeatureInspection);
}

Pending<ConnectionPage> Admin::connections(std::string find, std::string after, Timeout timeout) const {
  if (!impl_) return kNoInspectingAdmin;
  auto question = std::make_shared<native::pb::ListConnections>();
  question->set_find(std::move(find));
  question->set_after(std::move(after));
  question->set_limit(kConnectionsAPage);
  return impl_->ask<ConnectionPage, native::pb::ConnectionList>(
      native::FrameKind::list_connections, question, true, timeout, connection_page_of, native::kFeatureInspection);
}

Pending<void> Admin::close_connection(std::string id, Timeout timeout) const {
  if (!impl_) return kNoInspectingAdmin;
  auto question = std::make_shared<native::pb::CloseConnection>();
  question->set_id(std::move(id));
  return impl_->ask<void, native::pb::Done>(native::FrameKind::close_connection, question, false, timeout,
                                            inspection_done, native::kFeatureInspection);
}

Pending<std::vector<TopicSchema>> Admin::schemas(std::string topic, Timeout timeout) const {
  if (!impl_) return kNoInspectingAdmin;
  auto question = std::make_shared<native::pb::ReadSchemas>();
  question->set_topic(std::move(topic));
  return impl_->ask<std::vector<TopicSchema>, native::pb::Schemas>(
      native::FrameKind::read_schemas, question, true, timeout, topic_schemas_of, native::kFeatureInspection);
}

Pending<void> Admin::set_schema(const TopicSchema& schema, Timeout timeout) const {
  if (!impl_) return kNoInspectingAdmin;
  auto question = std::make_shared<native::pb::SetSchema>();
  native::pb::TopicSchema& into = *question->mutable_schema();
  into.set_topic(schema.topic);
  into.set_of_key(schema.of_key);
  into.set_name(schema.name);
  into.set_message_type(schema.message);
  for (const std::string& text : schema.texts) into.add_texts(text);
  return impl_->ask<void, native::pb::Done>(native::FrameKind::set_schema, question, true, timeout, inspection_done,
                                            native::kFeatureInspection);
}

Pending<TransactionReport> Admin::list_transactions(std::string find, Timeout timeout) const {
  if (!impl_) return kNoInspectingAdmin;
  auto question = std::make_shared<native::pb::ListTransactions>();
  question->set_find(std::move(find));
  return impl_->ask<TransactionReport, native::pb::TransactionList>(native::FrameKind::list_transactions, question,
                                                                    true, timeout, transaction_report_of,
                                                                    native::kFeatureTransactionTools);
}

Pending<TransactionInfo> Admin::describe_transaction(std::string id, Timeout timeout) const {
  if (!impl_) return kNoInspectingAdmin;
  auto question = std::make_shared<native::pb::DescribeTransaction>();
  question->set_id(std::move(id));
  return impl_->ask<TransactionInfo, native::pb::TransactionDescription>(native::FrameKind::describe_transaction,
                                                                         question, true, timeout, transaction_info_of,
                                                                         native::kFeatureTransactionTools);
}

Pending<Backlog> Admin::backlog(std::string name, Timeout timeout) const {
  if (!impl_) return kNoInspectingAdmin;
  auto question = std::make_shared<native::pb::ReadBacklog>();
  question->set_name(std::move(name));
  const auto convert = [](const native::pb::Backlog& told) -> Result<Backlog> {
    return Backlog{.is_queue = told.is_queue(),
                   .backlog = told.backlog(),
                   .partitions = told.partitions(),
                   .members = told.members(),
                   .uncommitted = told.uncommitted(),
                   .finished = told.finished(),
                   .lag = told.lag(),
                   .stuck_partitions = told.stuck_partitions(),
                   .partitions_without_position = told.partitions_without_position(),
                   .rebalancing = told.rebalancing(),
                   .paused = told.paused(),
                   .ready = told.ready(),
                   .running = told.running(),
                   .waiting = told.waiting(),
                   .blocked = told.blocked(),
                   .dead = told.dead(),
                   .done = told.done(),
                   .next_due_in_ms = told.next_due_in_ms()};
  };
  return impl_->ask<Backlog, native::pb::Backlog>(native::FrameKind::read_backlog, question, true, timeout, convert,
                                                  native::kFeatureBacklog);
}

Pending<void> Admin::abort_transaction(std::string id, Timeout timeout) const {
  if (!impl_) return kNoInspectingAdmin;
  auto question = std::make_shared<native::pb::AbortTransaction>();
  question->set_id(std::move(id));
  return impl_->ask<void, native::pb::Done>(native::FrameKind::abort_transaction, question, false, timeout,
                                            inspection_done, native::kFeatureTransactionTools);
}

}  // namespace sluice
