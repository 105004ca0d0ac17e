#include "broker/service/access/access_reports.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "broker/service/access/access_service.h"
#include "broker/service/cluster/peers.h"
#include "broker/service/gather.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {

constexpr Millis kReportWithin{2'000};

struct ReportOfNode {
  std::optional<Error> error;
  pb::Answer answer = {};
};

AccessReport own_report(ServiceContext& context, const std::optional<std::string>& only_of) {
  AccessReport report = context.service<AccessService>().node().report(context.clock.wall().count());
  if (!only_of) return report;
  report.clients.clear();
  std::erase_if(report.denials, [&](const CountedDenial& one) { return one.denial.principal != *only_of; });
  return report;
}

void add_answer(const pb::Answer::Access& told, AccessReport& report) {
  for (const auto& one : told.clients())
    report.clients.push_back({to_utf8(one.host()), to_utf8(one.client_id()), to_utf8(one.software()),
                              to_utf8(one.protocol()), to_utf8(one.principal()), one.anonymous(), one.plaintext(),
                              one.last_ms()});
  for (const auto& one : told.denials()) {
    if (one.resource() >= kResources) continue;  // of a newer version
    const Right right{static_cast<Resource>(one.resource()), static_cast<Operation>(one.operation())};
    report.denials.push_back(
        {{to_utf8(one.principal()), right, to_utf8(one.name()), to_utf8(one.command())}, one.count(), one.last_ms()});
  }
}

/// Sorts the latest first, and keeps one item of each key. `add` counts the others into it.
template <class Item, class Key, class Add>
void merge_same(std::vector<Item>& items, Key key_of, Add add) {
  std::ranges::sort(items, std::greater(), &Item::last_ms);
  std::vector<Item> merged;
  std::map<std::invoke_result_t<Key, const Item&>, std::size_t> places;
  for (Item& item : items) {
    const auto [place, is_new] = places.emplace(key_of(item), merged.size());
    is_new ? merged.push_back(std::move(item)) : add(merged[place->second], item);
  }
  merged.resize(std::min(merged.size(), NodeAccess::kMostRemembered));
  items = std::move(merged);
}

void merge_nodes(AccessReport& report) {
  merge_same(
      report.clients,
      [](const ExposedClient& one) {
        return std::tuple(one.host, one.protocol, one.plaintext, one.principal, one.client_id);
      },
      [](ExposedClient&, const ExposedClient&) {});
  merge_same(
      report.denials,
      [](const CountedDenial& one) {
        return std::tuple(one.denial.principal, one.denial.right.operation, one.denial.right.resource, one.denial.name);
      },
      [](CountedDenial& kept, const CountedDenial& other) { kept.count += other.count; });
  drop_guessed_denials(report.denials);
}

/// Runs on the controller's shard, which has a link to every node.
void ask_node(ServiceContext& context, NodeId node, const SharedBytes& question,
              UniqueFunction<void(ReportOfNode)> done) {
  const Error silent{Errc::io_error, "the node has sent no report"};
  if (context.nodes == nullptr || !context.nodes->reachable(node, kControllerGroup)) return done({silent});
  context.nodes->ask(node, kControllerGroup, question,
                     [silent, done = std::move(done)](const Result<SharedBytes>& bytes) mutable {
                       ReportOfNode told;
                       if (!bytes || !told.answer.ParseFromString(as_text(*bytes)) || !told.answer.has_access())
                         told.error = silent;
                       done(std::move(told));
                     });
}

}  // namespace

void collect_access_reports(ServiceContext& context, const std::optional<std::string>& only_of,
                            UniqueFunction<void(AccessReport)> done) {
  std::vector<NodeId> others;
  for (const auto& [node, row] : context.view.node_rows())
    if (node != context.options.node && row.state != NodeState::removed && !row.joining()) others.push_back(node);
  AccessReport report = own_report(context, only_of);
  if (others.empty()) return done(std::move(report));
  const auto gather = Gather<ReportOfNode>::begin(
      context.clock, others.size(), kReportWithin,
      [others, report = std::move(report), done = std::move(done)](const std::vector<ReportOfNode>& told) mutable {
        for (std::size_t nth = 0; nth < told.size(); ++nth)
          told[nth].error ? report.silent_nodes.push_back(others[nth]) : add_answer(told[nth].answer.access(), report);
        merge_nodes(report);
        done(std::move(report));
      });
  pb::Question question;
  pb::Question::Access& asked = *question.mutable_access();
  if (only_of) asked.set_only_of(*only_of);
  const SharedBytes bytes = SharedBytes::copy_of(as_bytes(question.SerializeAsString()));
  context.post(context.shard_of(kControllerGroup), [others, bytes, gather, origin = context.id](ServiceContext& there) {
    for (std::size_t nth = 0; nth < others.size(); ++nth)
      ask_node(there, others[nth], bytes, [&there, gather, origin, nth](ReportOfNode told) {
        there.post(origin, [gather, nth, told = std::move(told)](ServiceContext&) mutable {
          gather->take(nth, std::move(told));
        });
      });
  });
}

pb::Answer answer_access_question(ServiceContext& context, const pb::Question::Access& question) {
  const AccessReport report =
      own_report(context, question.has_only_of() ? std::optional(std::string(question.only_of())) : std::nullopt);
  pb::Answer answer;
  pb::Answer::Access& told = *answer.mutable_access();
  for (const ExposedClient& client : report.clients) {
    pb::Answer::Access::Client& one = *told.add_clients();
    one.set_host(client.host);
    one.set_client_id(client.client_id);
    one.set_software(client.software);
    one.set_protocol(client.protocol);
    one.set_principal(client.principal);
    one.set_anonymous(client.anonymous);
    one.set_plaintext(client.plaintext);
    one.set_last_ms(client.last_ms);
  }
  for (const auto& [denial, count, last_ms] : report.denials) {
    pb::Answer::Access::Denial& one = *told.add_denials();
    one.set_principal(denial.principal);
    one.set_resource(static_cast<std::uint32_t>(denial.right.resource));
    one.set_operation(static_cast<std::int32_t>(denial.right.operation));
    one.set_name(denial.name);
    one.set_command(denial.command);
    one.set_count(count);
    one.set_last_ms(last_ms);
  }
  return answer;
}

}  // namespace sluice::broker
