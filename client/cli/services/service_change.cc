// `sluice service register`, `drain`, `delete` and `split`: the verbs that change the instances of other programs.
#include <fmt/format.h>

#include <charconv>
#include <chrono>
#include <nlohmann/json.hpp>

#include "client/cli/base/shared_flags.h"
#include "client/cli/base/values.h"
#include "client/cli/services/service.h"
#include "client/cli/services/shares.h"
#include "protocol/base/words.h"
#include "protocol/platform/route_choice.h"

namespace sluice::cli {
namespace {

struct ServiceChangeOptions {
  std::string name, id, address, check, comment, output = "table";
  double check_every_s = 5;
  std::optional<std::string> node;
  InstanceFlags instance;
  std::vector<std::string> split, parts;
  bool undo = false, clear = false;
};

int print_done(const Session& session, const ServiceChangeOptions& given, const Instance& instance,
               std::string_view what) {
  if (given.output == "json")
    return session.print(config_json({{"service", given.name}, {"id", instance.id}, {"node", instance.node}}));
  session.note(
      fmt::format("'{}' of '{}' at {} {}", visible(instance.id), visible(given.name), visible(instance.node), what));
  return kDone;
}

int register_other(Session& session, const ServiceChangeOptions& given) {
  const std::size_t colon = given.address.rfind(':');
  const auto port =
      colon == 0 || colon == std::string::npos ? std::nullopt : port_number(given.address.substr(colon + 1));
  if (!port || given.address.find('/') != std::string::npos)
    return session.misused("--address is HOST:PORT", "for example --address 10.0.0.9:5432");
  if (!given.check.empty() && !is_check(given.check))
    return session.misused("--check is tcp, grpc or a path", "for example --check tcp, or --check :8008/health");
  if (!(given.check_every_s >= 0.1 && given.check_every_s <= 3600))
    return session.misused("--check-every is 0.1 to 3600 seconds", "for example --check-every 10");
  auto options = given.instance.options(session, given.name);
  if (!options) return kUsage;
  const bool brackets = given.address.starts_with('[') && given.address[colon - 1] == ']';
  options->host = brackets ? given.address.substr(1, colon - 2) : given.address.substr(0, colon);
  options->port = *port;
  options->check_path = given.check;
  options->check_interval =
      std::chrono::round<std::chrono::milliseconds>(std::chrono::duration<double>(given.check_every_s));
  if (options->id.empty()) options->id = fmt::format("{}-{}", given.name, *port);
  auto client = session.connect();
  if (!client) return kFailed;
  const auto key = client->admin().register_instance(*options, session.timeout()).get();
  if (!key) return complain_of_service(session, "cannot register the instance", key.error());
  return print_done(session, given, {.id = options->id, .node = lower_cased(options->host)}, "is registered");
}

/// Finds the one instance that the words name, and returns the status of `change(admin, instance)`.
template <class Change>
int with_instance(Session& session, const ServiceChangeOptions& given, Change change) {
  if (given.name.empty()) return session.misused("the name is empty", "`sluice service list` shows the names");
  auto client = session.connect();
  if (!client) return kFailed;
  auto catalog = client->admin().catalog(given.name, session.timeout()).get();
  if (!catalog) return complain_of_service(session, "cannot read the instances", catalog.error());
  std::vector<Instance>& found = catalog->instances;
  std::erase_if(found, [&](const Instance& one) {
    return one.id != given.id || (given.node && !same_word(one.node, *given.node));
  });
  if (found.empty() && session.options.if_exists) return session.skipped(given.id);
  if (found.size() == 1) return change(client->admin(), found.front());
  const std::string problem =
      fmt::format("'{}' has {} with the id '{}'", visible(given.name),
                  found.empty() ? "no instance" : count_of(found.size(), "instance"), visible(given.id));
  if (!found.empty())
    return session.complain(problem, fmt::format("name the node, as in --node {}", visible(found.front().node)));
  return session.complain(ErrorCode::not_found, problem,
                          fmt::format("`sluice service describe {}` lists the ids and nodes", visible(given.name)));
}

std::optional<std::vector<RoutePart>> split_in(const Session& session, const std::vector<std::string>& words) {
  std::vector<RoutePart> split;
  for (std::string_view word : words) {
    if (word.ends_with('%')) word.remove_suffix(1);
    const std::size_t equals = word.rfind('=');
    RoutePart& part = split.emplace_back(RoutePart{std::string(word.substr(0, equals))});
    const auto read = std::from_chars(word.data() + equals + 1, word.data() + word.size(), part.weight);
    if (equals == 0 || equals == std::string_view::npos || read.ec != std::errc() ||
        read.ptr != word.data() + word.size()) {
      session.misused(fmt::format("a part of a split is VERSIONS=WEIGHT, not '{}'", visible(word)),
                      "a weight is a whole number, as in '1.5.*=10'; for finer shares add a part for *, as in "
                      "'1.5.*=5' '*=995'");
      return std::nullopt;
    }
  }
  return split;
}

int route_service(Session& session, const ServiceChangeOptions& given) {
  if (given.name.empty()) return session.misused("the name is empty", "`sluice service list` shows the names");
  if (given.clear && !given.split.empty())
    return session.misused("--clear does not go with parts or --split", "leave one of them out");
  const auto wanted = split_in(session, given.split);
  if (!wanted) return kUsage;
  auto client = session.connect();
  if (!client) return kFailed;
  std::string idle;
  if (given.clear)
    if (auto before = client->admin().catalog(given.name, session.timeout()).get())
      idle = rollout::idle_versions(before->routes[lower_cased(given.name)], before->instances);
  if (given.clear || !wanted->empty())
    if (const auto set = client->admin().set_route(given.name, *wanted, given.comment, session.timeout()).get(); !set)
      return complain_of_service(session, "cannot set the split", set.error());
  if (!idle.empty())
    session.note(fmt::format("the instances of {} had the weight 0, and get calls again", visible(idle)));
  auto catalog = client->admin().catalog(given.name, session.timeout()).get();
  if (!catalog) return complain_of_service(session, "cannot read the split", catalog.error());
  const std::vector<RoutePart>& split = catalog->routes[lower_cased(given.name)];
  for (const RoutePart& part : split)
    if (part.weight != 0 && std::ranges::none_of(catalog->instances, [&](const Instance& one) {
          return has_version(part.versions, one.version);
        }))
      session.note(fmt::format("no instance has a version in '{}' at the moment; a range looks like 1.5.0 or 1.5.*",
                               visible(part.versions)));
  nlohmann::ordered_json json = {{"service", given.name}, {"split", split_json(split)}};
  if (const std::string step = add_rollout(*catalog, given.name, json); !step.empty())
    session.note(fmt::format("a rollout has {}; a change of the split ends it", step));
  if (given.output == "json") return session.print(config_json(json));
  if (split.empty())
    session.note(fmt::format("there is no split{}: all versions get calls", given.clear ? " any more" : ""));
  return split.empty() ? kDone : session.print(split_text(split) + "\n");
}

Command instance_verb(std::string name, std::string summary, ServiceChangeOptions& given) {
  Command verb;
  verb.name = std::move(name);
  verb.summary = std::move(summary);
  verb.arguments = {service_argument(&given.name), {"ID", "the instance", &given.id}};
  verb.flags = {{"--node", "NODE", "its node, if several have this id", &given.node}, cli::output_flag(given.output)};
  return verb;
}

}  // namespace

bool is_check(std::string_view text) {
  const std::string_view kind = text.substr(0, text.find_first_of(":/"));
  return kind.empty() || kind == "tcp" || kind == "grpc";
}

Command service_register_verb(Session& session) {
  auto given = std::make_shared<ServiceChangeOptions>();
  Command verb;
  verb.name = "register";
  verb.summary = "register a program that runs elsewhere, such as a database";
  verb.details = {"Without --check, the instance is up until `sluice service drain` or `sluice service delete`.",
                  "A check is tcp[:PORT] for a connection, [:PORT]/PATH for a status 2xx of HTTP, or "
                  "grpc[:PORT][/SERVICE] for gRPC's health call. The broker checks another host than yours only if its "
                  "setting discovery.check_networks allows that."};
  verb.arguments = {service_argument(&given->name)};
  verb.flags = given->instance.flags();
  verb.flags.insert(verb.flags.begin(), {"--address", "HOST:PORT", "where it takes calls", &given->address});
  verb.flags.insert(verb.flags.end(),
                    {{"--check", "CHECK", "it is up only while this passes: tcp, grpc or a path", &given->check},
                     {"--check-every", "SECONDS", "the interval of that check [5]", &given->check_every_s},
                     cli::output_flag(given->output)});
  verb.examples = {
      {"sluice service register db --address 10.0.0.9:5432", "db.service.sluice is this address"},
      {"sluice service register db --address 10.0.0.9:5432 --check tcp", "only while it takes connections"}};
  verb.run = [given, &session] { return register_other(session, *given); };
  return verb;
}

Command service_drain_verb(Session& session) {
  auto given = std::make_shared<ServiceChangeOptions>();
  Command verb = instance_verb("drain", "keep new calls from an instance", *given);
  verb.details = {
      "Clients of Consul see it in maintenance. The drain ends with --undo, or when the instance is removed. A program "
      "that ends in order removes its instance."};
  verb.flags.insert(verb.flags.end(),
                    {{"--undo", "", "let it have calls again", &given->undo}, comment_flag(given->comment)});
  verb.examples = {{"sluice service drain orders orders-8080", "before work on its machine"}};
  verb.run = [given, &session] {
    return with_instance(session, *given, [&](const Admin& admin, const Instance& instance) {
      const auto done = admin.drain_instance(instance.key, !given->undo, given->comment, session.timeout()).get();
      if (!done) return complain_of_service(session, "cannot change the instance", done.error());
      return print_done(session, *given, instance, given->undo ? "is not draining" : "is draining");
    });
  };
  return verb;
}

Command service_remove_verb(Session& session) {
  auto given = std::make_shared<ServiceChangeOptions>();
  Command verb = instance_verb("delete", "remove an instance", *given);
  verb.also = {"deregister"};
  verb.details = {"Most programs register only when they start. Use `drain` for one that is to come back."};
  verb.examples = {{"sluice service delete orders orders-8080", "its machine is gone for good"}};
  verb.run = [given, &session] {
    return with_instance(session, *given, [&](const Admin& admin, const Instance& instance) {
      const auto done = admin.remove_instance(instance.key, session.timeout()).get();
      if (!done) return complain_of_service(session, "cannot remove the instance", done.error());
      return print_done(session, *given, instance, "is removed");
    });
  };
  return verb;
}

Command service_route_verb(Session& session) {
  auto given = std::make_shared<ServiceChangeOptions>();
  Command verb;
  verb.name = "split";
  verb.also = {"route"};
  verb.summary = "divide the calls of a service among its versions, or show how they are divided";
  verb.details = {
      "An instance belongs to the first part that has its version. Without a part for *, the weights are percentages, "
      "and "
      "the other versions get the rest. If a part has no instance that is up, the other parts get its calls.",
      "The split applies to requests, to gateways, to the mesh, to pick() of the C++ library, and to `sluice service "
      "resolve`. DNS only leaves out versions with the weight 0, and clients of Consul get all instances."};
  verb.arguments = {
      service_argument(&given->name),
      {.name = "VERSIONS=WEIGHT", .help = "the parts [show the split]", .into = &given->parts, .required = false}};
  verb.flags = {{"--split", "VERSIONS=WEIGHT", "a part, as a flag", &given->split},
                {"--clear", "", "remove the split", &given->clear},
                comment_flag(given->comment),
                cli::output_flag(given->output)};
  verb.examples = {{"sluice service split orders '1.5.*=10'", "a tenth of the calls for the new version"},
                   {"sluice service split orders --clear", "all versions get calls again"}};
  verb.run = [given, &session] {
    given->split.insert(given->split.end(), given->parts.begin(), given->parts.end());
    return route_service(session, *given);
  };
  return verb;
}

}  // namespace sluice::cli
