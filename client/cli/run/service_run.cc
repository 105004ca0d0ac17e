// `sluice service run`: starts a program with its configuration, and registers it while it runs.
#include "client/agent/mesh/membership.h"
#include "client/agent/process/note_queue.h"
#include "client/agent/supervisor/supervisor.h"
#include "client/cli/run/run_flags.h"

namespace sluice::cli {
namespace {

/// A reader of our notes that hangs must not stop restarts, renewals and revocations.
int with_queued_notes(Session& session, const std::function<int()>& work) {
  const auto notes = agent::NoteQueue::start();
  session.take_note = [notes](std::string line) { notes->add(std::move(line)); };
  const int status = work();
  notes->flush();
  return status;
}

int run_copies(Session& session, const agent::RunOptions& options, const agent::CopyPlan& plan,
               const agent::MeshPlan& mesh_plan) {
  agent::CopyRoom room;
  const auto broker = session.choose_broker();
  const int missing = room.claim(session, options, plan, broker ? std::optional(broker->text) : std::nullopt);
  if (missing != kDone) return missing;
  std::optional<agent::Membership> mesh;
  if (options.mesh) {
    session.warns = true;
    if (const int status = mesh.emplace(session, options, mesh_plan).prepare(plan.rules.most); status != kDone)
      return status;
  }
  const auto client = session.connect({}, options.cache_dir);
  return client ? agent::supervise_copies({session, options, plan, room, *client}, mesh ? &*mesh : nullptr) : kFailed;
}

int run_service(Session& session, const RunFlags& given) {
  const auto options = given.options(session);
  if (!options) return kUsage;
  if (given.name.empty()) return session.misused("the name is empty", "name the service before the flags");
  const auto mesh = plan_mesh(session, given, options->instance);
  if (!mesh) return kUsage;
  const auto plan = plan_copies(session, given, *mesh, options->instance);
  if (!plan) return kUsage;
  const auto run = [&] { return run_copies(session, *options, *plan, *mesh); };
  return given.instances || given.mesh ? with_queued_notes(session, run) : run();
}

}  // namespace

Command service_run_verb(Session& session) {
  auto given = std::make_shared<RunFlags>();
  Command verb;
  verb.name = "run";
  verb.summary = "start a program with its configuration, and register it while it runs";
  verb.details = {
      "The program gets its settings as variables, as `sluice config get --format env` prints them. A variable that is "
      "set already keeps its value. The instance is up when the program listens at --port, or when --check passes.",
      "SIGTERM drains the instance, and goes to the program after --drain seconds. Other signals go there at once. The "
      "exit status is the program's. The processes that it leaves behind get SIGTERM, and later SIGKILL.",
      "With --on-change restart, a change of the settings ends the program in the same way, and starts it with the new "
      "variables. A signal such as HUP changes no variable, so the program has to read its settings itself.",
      "With --logs, the program writes into pipes, and `sluice logs` shows its lines. It never waits for the broker. "
      "Many "
      "programs buffer their output in a pipe; `stdbuf -oL` before the program helps.",
      "The last settings are kept in the cache. So the program starts while the broker is down, and is registered when "
      "the broker is back.",
      "With --instances, copies of the program run, and a copy that ends starts again. Each has its own instance, "
      "SLUICE_INSTANCE from 0, and PORT: that of --port plus its number. SIGTERM and Ctrl-C drain and stop all, and "
      "the exit status is 0. With a range and --backlog, their number follows the work of a queue or a consumer "
      "group.",
      "With --mesh, calls by HTTP and gRPC get mutual TLS, and only users with --call may make them. With `envoy` the "
      "program listens on 127.0.0.1, and calls the ports of --upstream. With `grpc` it uses gRPC's xDS server and "
      "credentials, and calls xds:///SERVICE. With `files` it reads cert.pem, key.pem, ca.pem and callers in "
      "$SLUICE_MESH_DIR. Without a command, this verb is the sidecar of a program that shares --mesh-dir."};
  verb.arguments = {
      service_argument(&given->name),
      {"COMMAND", "the program and its arguments, behind --; only a sidecar has none", &given->command, false}};
  verb.flags = {
      {"--port", "PORT", "the port that the program listens on", &given->port},
      {"--host", "HOST", "its host for callers [the address that the broker sees]", &given->host},
      {"--check", "CHECK", "it is up only while this passes: tcp, grpc or a path", &given->check},
      {"--check-every", "SECONDS", "the interval of that check [5]", &given->check_every_s},
      {"--drain", "SECONDS", "the time between the drain and the program's SIGTERM [1]", &given->drain_s},
      {"--kill-after", "SECONDS",
       "the time that processes get to end when the program has ended, or restarts [10; for copies --grace]",
       &given->kill_after_s},
      {"--on-change", "ACTION", "when a setting changes: nothing, restart, or a signal such as HUP [nothing]",
       &given->on_change},
      {"--splay", "SECONDS", "that action waits for a random time of up to this, so that instances take turns [0]",
       &given->splay_s},
      {"--instances", "N|MIN..MAX", "keep so many copies running, up to 256; a range needs --backlog",
       &given->instances},
      {"--backlog",
       "NAME",
       "the queue or consumer group whose backlog sets the number of copies",
       &given->backlog,
       {},
       Completes::queues},
      {"--per", "N", "one copy runs for each N jobs or records of that backlog [1]", &given->per},
      {"--scale-up-every", "TIME", "the copies double at most once in this time [10s]", &given->scale_up_every},
      {"--scale-down-every", "TIME", "one copy stops after each such time with too many [1m]",
       &given->scale_down_every},
      {"--grace", "TIME", "the time between a copy's SIGTERM and SIGKILL; it must cover the longest job [30s]",
       &given->grace},
      {"--logs", "", "also keep its output in the topic otlp_logs.SERVICE", &given->logs},
      {"--traces", "", "give OpenTelemetry's SDKs its name, version and id", &given->traces},
      {"--profile", "NAME", "the profile of the configuration [the broker's environment]", &given->profile},
      {"--allow-variable", "NAME",
       "a setting may set this variable, although it can load code; the flag may be repeated",
       &given->allowed_variables},
      {"--cache-dir",
       "DIRECTORY",
       "the place of the cache; '' for none [~/.cache/sluice]",
       &given->cache_dir,
       {},
       Completes::files}};
  for (Flag& flag : given->instance.flags()) verb.flags.push_back(std::move(flag));
  for (Flag& flag : mesh_flags(*given)) verb.flags.push_back(std::move(flag));
  verb.instead = "put -- before the program, so that its flags are not read as ours";
  verb.examples = {{"sluice service run orders --port 8080 -- ./orders", "any program becomes an instance"},
                   {"sluice service run orders --port 8080 --version 1.5.0 --check /health -- ./orders",
                    "it gets calls when it answers"},
                   {"sluice service run mailer --instances 0..8 --backlog mailer --per 10 -- ./mailer",
                    "one copy for each ten jobs"},
                   {"sluice service run shop --mesh envoy --upstream payments=9001 -- ./shop",
                    "its calls to that port get mutual TLS"}};
  verb.run = [given, &session] { return run_service(session, *given); };
  return verb;
}

}  // namespace sluice::cli
