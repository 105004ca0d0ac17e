#include "broker/core/access/denial.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/access/issuer_rows.h"
#include "broker/core/access/row_rights.h"
#include "broker/core/registry/instance.h"
#include "protocol/base/shell_word.h"
#include "protocol/base/utf8.h"
#include "protocol/gateway/names.h"
#include "protocol/platform/bucket_names.h"
#include "protocol/platform/image_rights.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostShownNameBytes = 255;

std::string shown_name(std::string_view name) {
  std::string text = to_utf8(name.substr(0, kMostShownNameBytes));
  std::ranges::replace_if(text, [](unsigned char c) { return c < ' ' || c == 0x7f; }, '?');
  return text;
}

/// The option of `sluice auth allow` that includes the right. Empty: only the role of administrators does.
std::string_view option_for(Right right) {
  using enum Operation;
  const Operation operation = right.operation;
  if (operation == describe_configs && (right.resource == Resource::topic || right.resource == Resource::group))
    return "--describe";
  switch (right.resource) {
    case Resource::topic:
      if (operation == read || operation == describe) return "--consume";
      return operation == write || operation == create ? "--produce" : "--own";
    case Resource::group: return operation == read || operation == describe ? "--group" : "--own";
    case Resource::transactional_id: return operation == write || operation == describe ? "--transactions" : "--own";
    case Resource::service: return operation == serve ? "--serve" : "--call";
    case Resource::config: return operation == read ? "--read-keys" : "--write-keys";
    case Resource::cluster:
      if (operation == cluster_action) return "--gateway sluice-gateway";
      return operation == describe || operation == describe_configs ? "--monitor" : "";
    default: return {};
  }
}

std::string rights_text(Right right, std::string_view name) {
  std::string_view option = option_for(right);
  if (const auto repository = repository_in(right.resource, name); repository && right.operation != Operation::all) {
    option = option == "--consume" ? "--pull" : option == "--produce" ? "--push" : "--own-images";
    name = *repository;
  }
  if (right.resource == Resource::cluster) return std::string(option);
  return fmt::format("{}{}{}", option, name.starts_with('-') ? '=' : ' ', shell_word(name));
}

std::string who_text(std::string_view principal) {
  if (principal.starts_with(kUserPrefix) && !principal.substr(kUserPrefix.size()).starts_with('-') &&
      !subject_in(principal))
    principal.remove_prefix(kUserPrefix.size());
  return shell_word(principal);
}

/// The service whose whole layer was to be read, as in `config/orders,prod/`. Empty: the denial is about something else.
std::string_view service_of_denied_layer(const Denial& denial) {
  constexpr std::string_view kRoot = "config/";
  std::string_view name = denial.name;
  if (denial.right.resource != Resource::config || denial.right.operation != Operation::read ||
      !name.starts_with(kRoot) || name.find('/', kRoot.size()) != name.size() - 1)
    return {};
  name.remove_prefix(kRoot.size());
  name = name.substr(0, name.find_first_of(",/"));
  return check_service_name(name) ? name : std::string_view();
}

/// Applications end their transactional ids with counters and random numbers: Kafka Streams has APPLICATION-UUID-N.
/// Returns the pattern for all such ids, or the id itself if it has no such ending.
std::string ids_of_application(std::string_view id) {
  constexpr std::string_view kDigits = "0123456789", kHexDigits = "0123456789abcdef";
  constexpr std::size_t kLeastRandomDigits = 8;
  std::string pattern(id);
  for (std::size_t cut = id.find_last_of("-._"); cut != 0 && cut != id.npos; cut = id.find_last_of("-._")) {
    const std::string_view word = id.substr(cut + 1);
    if (word.empty() || word.find_first_not_of(kHexDigits) != word.npos) break;
    // A short word such as `feed` counts only within a UUID, which begins with a long one.
    if (word.size() >= kLeastRandomDigits || word.find_first_not_of(kDigits) == word.npos)
      pattern = fmt::format("{}>", id.substr(0, cut + 1));
    id = id.substr(0, cut);
  }
  return pattern;
}

/// A bucket is of use only with both its topics. But a list of images needs only the index, and their data is kept from users.
std::string topics_of_bucket(const std::string& topic) {
  const auto part = bucket_of_topic(topic);
  return part && part->bucket != kImageBucket ? fmt::format("{}{}.>", kBucketTopicPrefix, part->bucket) : topic;
}

std::string command_for(const Denial& denial, const Access& access, std::string_view name, bool is_prefix) {
  const std::string who = who_text(denial.principal);
  if (denial.right.operation == Operation::idempotent_write)
    return fmt::format("sluice auth allow {} --produce TOPIC", who);
  if (const auto subject = subject_in(denial.principal); subject && option_for(denial.right).empty())
    return fmt::format("sluice auth user link ADMINISTRATOR {} {}", subject->issuer, shell_word(subject->subject));
  if (option_for(denial.right).empty()) return fmt::format("sluice auth role add admin {}", who);
  if (const Rule* const rule = access.denying_rule(denial.right, name)) {
    const std::string names = rule->prefixed ? rule->name + ">" : rule->name == kEveryName ? ">" : rule->name;
    // Only --own covers a rule that denies all operations on a topic, a group or a transactional id.
    const bool is_whole = rule->operation == Operation::all && option_for({rule->resource, Operation::all}) == "--own";
    return fmt::format("sluice auth forget {} --denied {}", who_text(rule->principal),
                       rights_text({rule->resource, is_whole ? Operation::all : denial.right.operation}, names));
  }
  if (const std::string_view service = service_of_denied_layer(denial); is_prefix && !service.empty())
    return fmt::format("sluice auth allow {} {}", who, rights_text({Resource::service, Operation::serve}, service));
  if (denial.right.resource == Resource::topic && gateway::is_bus_topic(name))
    return fmt::format("sluice auth allow {} --gateway {}", who,
                       shell_word(std::string(name.substr(0, name.find('.')))));
  // A registry would meet one denial after another.
  if (const auto part = bucket_of_topic(name); part && part->bucket == kImageBucket &&
                                               denial.right.resource == Resource::topic &&
                                               access.allows(kToActAsGateway, kClusterName))
    return fmt::format("sluice auth allow {} --own '{}{}.>'", who, kBucketTopicPrefix, kImageBucket);
  // A client must not get a command for many names by asking for one that looks like a pattern.
  const bool is_pattern = denial.name.ends_with('>') || denial.name == kEveryName;
  std::string names = is_pattern ? "NAME" : is_prefix ? denial.name + ">" : denial.name;
  if (denial.right.resource == Resource::transactional_id) names = ids_of_application(names);
  if (denial.right.resource == Resource::topic) names = topics_of_bucket(names);
  return fmt::format("sluice auth allow {} {}", who, rights_text(denial.right, names));
}

}  // namespace

Denial Denial::of(const Login& login, const Access& access, Right right, std::string_view name, bool is_prefix) {
  // No rule names the right to look a service up. It comes with call.
  if (right.resource == Resource::service && right.operation == Operation::describe) right.operation = Operation::call;
  Denial denial{login.principal(), right, shown_name(name), {}};
  denial.command = login.is_user() ? command_for(denial, access, name, is_prefix) : "sluice auth user add NAME";
  return denial;
}

std::string name_in_denial(const Access& access, std::string_view topic, const TopicId& id) {
  // This looks like a pattern, so the denial's command has the placeholder NAME.
  return access.allows({Resource::topic, Operation::describe}, topic) ? std::string(topic)
                                                                      : fmt::format("<id {}>", id.hex());
}

Error Denial::error() const {
  const auto repository = repository_in(right.resource, name);
  const std::string what = repository ? fmt::format("repository '{}'", *repository)
                           : right.resource == Resource::cluster
                               ? "the cluster"
                               : fmt::format("{} '{}'", resource_name(right.resource), name);
  // Clients describe a topic before they do anything else, so the node cannot tell what this one wants.
  const bool is_unclear = right.resource == Resource::topic && right.operation == Operation::describe;
  std::string otherwise = is_unclear ? ", or with --produce for a producer" : "";
  if (const std::string_view service = service_of_denied_layer(*this);
      !service.empty() && command.find(" --serve") != std::string::npos)
    otherwise = fmt::format(". That covers all layers of the settings of {}, and its registration", service);
  if (right.resource == Resource::group && right.operation == Operation::alter_configs)
    otherwise = ". That also permits purging and deleting; kafka-acls.sh can grant AlterConfigs alone";
  const std::string allow = fmt::format("sluice auth allow {} ", who_text(principal));
  base::ErrorDetail detail{.subject = right.resource == Resource::cluster ? ""
                                      : repository                        ? std::string(*repository)
                                                                          : name,
                           .missing_right = {std::string(operation_name(right.operation)),
                                             std::string(repository ? "repository" : resource_name(right.resource)),
                                             command.starts_with(allow) ? command.substr(allow.size()) : ""}};
  return {unauthorized_on(right.resource),
          fmt::format("{} lacks the right '{}' on {}. An administrator grants it with `{}`{}", principal,
                      operation_name(right.operation), what, command, otherwise),
          base::shared(std::move(detail))};
}

}  // namespace sluice::broker
