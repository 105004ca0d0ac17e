// One request to /api/v1/, as a handler sees it. A handler keeps it until it has answered, which it does once.
// console_server.cc has a row for each handler, and openapi.json describes it. Thread safety: the platform's thread.
#pragma once

#include <algorithm>
#include <memory>

#include "broker/api/access_api.h"
#include "broker/api/console_api.h"
#include "broker/api/table_api.h"
#include "broker/http/api/arguments.h"
#include "broker/http/api/json_text.h"
#include "broker/http/reply.h"

namespace sluice::broker {

inline constexpr Millis kApiLimit{15'000};

/// A page offers every change to every user, so a refused plan is no sign of a client in trouble.
CallerPtr as_planner(Caller caller);

struct ApiCall {
  ApiCall(const HttpRequest& request, CallerPtr of, BrokerApi& broker_api, ConsoleApi& console_api,
          TableViews& table_views, Clock& time, HttpDone answer)
      : given(request),
        caller(request.method == "POST" && given.has_flag("plan") ? as_planner(*of) : std::move(of)),
        broker(broker_api),
        console(console_api),
        views(table_views),
        clock(time),
        done(std::move(answer)) {}

  Arguments given;
  const CallerPtr caller;
  BrokerApi& broker;
  ConsoleApi& console;
  TableViews& views;
  Clock& clock;
  HttpDone done;
  bool is_of_page = false;  ///< a browser asks

  const Access& rights() const { return broker.access().of(*caller); }
  void reply(const JsonText& json, int status = 200);
  /// `command` is one of `sluice` that helps.
  void fail(const Error& error, std::string_view command = {});
  /// These answer with the error and return true, if there is one.
  template <class Value>
  bool refuses(const Result<Value>& outcome) {
    if (!outcome) fail(outcome.error());
    return !outcome;
  }
  bool refuses_arguments() { return refuses(given.check()); }
  bool lacks(Resource resource, Operation operation, std::string_view name);
  /// The topic, if the caller has the right on it. nullptr: the call has been answered.
  const TopicInfo* topic_for(Operation operation, std::string_view name);
};
using ApiCallPtr = std::shared_ptr<ApiCall>;

JsonText error_json(std::string_view code, std::string_view message, std::string_view command = {});
HttpReply api_error(int status, std::string_view code, std::string_view message);

/// The part of a list that a call asks for: `find`, `offset` and `limit`.
struct ListPage {
  explicit ListPage(Arguments& given);
  /// Whether the text contains `find`, in any letter case.
  bool finds(std::string_view text) const;
  bool has(std::size_t nth) const { return nth >= offset && nth < offset + limit; }
  /// `{"items", "total"}` of the items in the order of `before`.
  template <class Item, class Before, class Convert>
  JsonText of(std::vector<Item> items, Before before, Convert convert) const {
    const std::size_t first = std::min(offset, items.size()), end = std::min(first + limit, items.size());
    std::ranges::partial_sort(items, items.begin() + static_cast<std::ptrdiff_t>(end), before);
    return JsonText::object(
        {{"items", JsonText::list(std::span(items).subspan(first, end - first), convert)}, {"total", items.size()}});
  }

  const std::string find;
  const std::size_t offset, limit;
};

inline JsonText ids_json(const std::vector<NodeId>& nodes) {
  return JsonText::list(nodes, [](NodeId id) { return id.value; });
}
JsonText record_json(std::string_view topic, const FoundRecord& record);
/// Those of a topic or a queue.
JsonText settings_json(const std::vector<TopicSettingText>& settings);

// cluster.cc
void get_status(const ApiCallPtr& call);
void get_nodes_of_cluster(const ApiCallPtr& call);
void get_history(const ApiCallPtr& call);
void post_node_drain(const ApiCallPtr& call);
void post_cluster_balance(const ApiCallPtr& call);
// topics.cc
void get_topics(const ApiCallPtr& call);
void get_topic(const ApiCallPtr& call);
void get_clients(const ApiCallPtr& call);
// topic_changes.cc
void post_topic_create(const ApiCallPtr& call);
void post_topic_settings(const ApiCallPtr& call);
void post_topic_trim(const ApiCallPtr& call);
void post_topic_delete(const ApiCallPtr& call);
// records.cc
void get_records(const ApiCallPtr& call);
void get_record(const ApiCallPtr& call);
void post_records_send(const ApiCallPtr& call);
void post_records_copy(const ApiCallPtr& call);
// groups.cc
void get_groups(const ApiCallPtr& call);
void get_group(const ApiCallPtr& call);
// group_changes.cc
void post_group_mute(const ApiCallPtr& call);
void post_group_remove_member(const ApiCallPtr& call);
void post_group_reset(const ApiCallPtr& call);
void post_group_delete(const ApiCallPtr& call);
// queues.cc
void get_queues(const ApiCallPtr& call);
void get_queue(const ApiCallPtr& call);
void post_queue_pause(const ApiCallPtr& call);
// buckets.cc
void get_buckets(const ApiCallPtr& call);
void get_objects(const ApiCallPtr& call);
void get_images(const ApiCallPtr& call);
// backlog.cc
void get_backlog(const ApiCallPtr& call);
// queue_jobs.cc
void get_jobs(const ApiCallPtr& call);
void get_job(const ApiCallPtr& call);
void post_queue_redrive(const ApiCallPtr& call);
void post_queue_purge(const ApiCallPtr& call);
// transactions.cc
void get_transactions(const ApiCallPtr& call);
void get_transaction(const ApiCallPtr& call);
void post_transaction_abort(const ApiCallPtr& call);
// services.cc
void get_service_list(const ApiCallPtr& call);
void get_service(const ApiCallPtr& call);
void post_service_drain(const ApiCallPtr& call);
void get_subjects(const ApiCallPtr& call);
// connections.cc
void get_connections(const ApiCallPtr& call);
void post_connection_close(const ApiCallPtr& call);
// schemas.cc
void get_schemas(const ApiCallPtr& call);
void post_topic_schema(const ApiCallPtr& call);
// sessions.cc
void get_sessions(const ApiCallPtr& call);
void post_session_end(const ApiCallPtr& call);
// settings.cc
void get_settings(const ApiCallPtr& call);
void get_changes(const ApiCallPtr& call);
void post_settings_write(const ApiCallPtr& call);
void post_settings_rollback(const ApiCallPtr& call);
// access.cc
void get_me(const ApiCallPtr& call);
void get_access(const ApiCallPtr& call);
void post_login(const ApiCallPtr& call);

}  // namespace sluice::broker
