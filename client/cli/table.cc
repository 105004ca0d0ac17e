// The root of the table of verbs.
#include "client/cli/base/conventions.h"
#include "client/cli/verbs.h"

namespace sluice::cli {

Command whole_table(Session& session) {
  GlobalOptions& options = session.options;
  Command root;
  root.name = "sluice";
  root.summary = "work with a Sluice broker from the command line";
  root.details = {
      "Data goes to standard output; questions, progress and errors go to standard error. The exit status is 0 when "
      "everything that was asked for is done, 1 when not, 2 for wrong flags, 77 if the login is refused, 78 if a right "
      "is missing, and 130 after Ctrl-C of what would have "
      "ended by itself.",
      "The broker is the first that is named by --broker, --context, the variable SLUICE_BROKER, or the context in use "
      "(`sluice context use`); otherwise 127.0.0.1:4150. Each of them also takes a connection line, file:PATH for a "
      "file that contains one, or the path of a broker's data directory for its admin socket. A line with a secret "
      "can't be an argument."};
  root.flags = {
      known_as("--brokers,-b,--server,-s,--bootstrap-server,--broker-list",
               {"--broker", "HOST[:PORT]",
                "the broker's native address, port 4150 without one; several by commas. Or file:PATH, or the path of "
                "its data directory",
                &options.broker}),
      {"--context",
       "NAME",
       "the broker that `sluice context create NAME` has noted",
       &options.context,
       {},
       Completes::contexts},
      {"--timeout", "SECONDS", "how long the broker may take for one call, or for a record's acknowledgement [30]",
       &options.timeout_s},
      {"--json", "", "write data, notes and errors as JSON", &options.json},
      {"--verbose", "", "tell of connections, on standard error", &options.verbose},
      {"--version", "", "print the version", &options.version},
      {"--help,-h", "", "explain the verb that stands before it", &options.help},
  };
  root.examples = {{"sluice topic create orders --partitions 3", "make a topic"},
                   {"sluice produce orders --file events.txt", "every line of a file becomes a record"},
                   {"sluice consume orders --from @-5m --json", "the last five minutes as JSON"}};
  // A list of the commands themselves would copy each one at every start.
  const auto add_area = [&](const char* area, std::initializer_list<Command (*)(Session&)> verbs) {
    for (const auto verb : verbs) root.commands.emplace_back(verb(session)).area = area;
  };
  add_area("Messaging", {produce_verb, consume_verb, topic_verbs, tail_verb, group_verbs, work_verb, queue_verbs,
                         request_verb, reply_verb, transaction_verbs, key_value_verbs, bucket_verbs, object_verbs});
  add_area("Platform", {service_verbs, config_verbs, logs_verb, trace_verb, gateway_verbs, mesh_verbs, rollout_verb,
                        image_verbs, lock_verb, session_verbs, diff_verb, apply_verb, export_verb, sandbox_verb});
  add_area("Cluster",
           {status_verb, console_verb, changes_verb, auth_verbs, login_verb, context_verbs, cluster_verbs, node_verbs,
            client_verbs, archive_verbs, backup_verb, restore_verb, bench_verbs, completion_verb});
  add_conventions(root, options);
  root.aliases = {{"-C", "consume"},          {"-P", "produce"},        {"-L", "topic list"},
                  {"--list", "topic list"},   {"list", "topic list"},   {"ls", "topic list"},
                  {"-G", "consume --group"},  {"version", "--version"}, {"lock list", "session list"},
                  {"lock ls", "session list"}};
  root.foreign = {{"-X",
                   "--broker HOST:PORT names the broker, and --help lists the other flags; keys always get their "
                   "partitions as with partitioner=murmur2_random"},
                  {"-Q", "`sluice consume TOPIC --from @TIME --count 1 --format '%p %o\\n'` finds an offset by time"},
                  {"route", "`sluice gateway route` works with paths, and `sluice service split` with versions"},
                  {"server", "`sluice status` tells how the broker is"},
                  {"logout", "`sluice context delete NAME` forgets a login"},
                  {"acl", "`sluice auth` works with users and rules"},
                  {"user", "`sluice auth user` works with users"},
                  {"webhook", "`sluice gateway webhook` works with webhooks"},
                  {"catalog", "`sluice service list` shows the services"},
                  {"services", "`sluice service` works with the instances of services"},
                  {"s3", "`sluice object` works with files, and `sluice bucket` with their buckets"},
                  {"registry", "`sluice-gateway --registry HOST:PORT` serves images, and `sluice image` lists them"},
                  {"stream", "records are in topics: `sluice topic --help`"}};
  return root;
}

}  // namespace sluice::cli
