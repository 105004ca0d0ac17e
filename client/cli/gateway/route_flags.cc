#include "client/cli/gateway/route_flags.h"

#include <fmt/format.h>

#include "client/cli/auth/auth.h"
#include "client/cli/base/errors.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/set_flag.h"
#include "client/cli/base/topic_facts.h"
#include "protocol/platform/setting_units.h"

namespace sluice::cli {
namespace {

struct RouteField {
  /// A flag of a role other than `option` replaces the other flags of its role.
  enum class Role : std::uint8_t { option, path, target, callers };
  const char* name;
  std::string_view value;
  const char* help;
  std::variant<bool*, std::string*, std::vector<std::string>*, std::int64_t*> member;
  Role role = Role::option;
  Completes completes = Completes::nothing;
};

std::vector<RouteField> fields_of(gateway::Route& route) {
  using enum RouteField::Role;
  return {
      {"path", "PATH", "the route takes this path, and all below it", &route.place.path, path},
      {"service", "SERVICE", "forward calls to the instances of this service", &route.service, target},
      {"request", "SUBJECT", "make a native request of each call", &route.request, target},
      {"publish", "TOPIC", "store the body of each POST as a record", &route.publish, target, Completes::topics},
      {"stream", "TOPIC", "send the records as server-sent events", &route.stream, target, Completes::topics},
      {"check", "", "only check the caller and answer 204, for a proxy in front", &route.check, target},
      {"public", "", "everybody may call it", &route.is_public, callers},
      {"allow", "WHO", "this user, Role:ROLE or Issuer:ISSUER may call it", &route.allow, callers, Completes::users},
      {"scope", "SCOPE", "the caller's token must have this scope", &route.scopes},
      {"cookie", "NAME", "also take a token from this cookie", &route.cookie},
      {"origin", "URL", "pages of this origin may call it (CORS)", &route.origins},
      {"host", "HOST", "take only calls for this host", &route.place.host},
      {"method", "METHOD", "take only calls with this method", &route.place.methods},
      {"strip", "", "remove the route's path from the path that the target gets", &route.strip},
      {"sticky", "", "keep each caller in one part of the service's split", &route.sticky},
      {"affinity", "", "keep each caller at one instance (sticky sessions)", &route.affinity},
      {"deadline", "DURATION", "the answer must begin within this time [30s]", &route.deadline_ms},
      {"key", "TEMPLATE", "the records' key, with one of {sub}, {claim.NAME}, {query.NAME} and {path}", &route.key},
      {"replay", "DURATION", "a stream may resume so far back [1h]", &route.replay_ms},
      {"header", "NAME", "this header passes into the record or the request", &route.headers},
      {"max-body", "SIZE", "the largest body [1MiB; a service has no limit]", &route.max_body_bytes},
      {"limit", "RATE", "100/s or 100/m for each caller; Role:gold=1000/s for some; all=5000/s for the route",
       &route.limits},
      {"quota", "CALLS", "100000/month or 5000/day for each caller, in UTC; it also takes WHO=", &route.quotas},
      {"meter", "", "count each caller's calls and bytes; --quota implies it", &route.meter}};
}

/// Returns ms or bytes; 0: the text is wrong.
std::int64_t amount_of(const RouteField& field, const std::string& text) {
  if (field.value == "DURATION") {
    const auto ms = parse_duration(text);
    return ms ? *ms : 0;
  }
  const std::string digits = without_units(".bytes", text).value_or("");
  std::int64_t bytes = 0;
  const char* const end = digits.data() + digits.size();
  return std::from_chars(digits.data(), end, bytes).ptr == end ? bytes : 0;
}

Result<void> assign_field(const RouteField& field, const RouteFlags::Typed& typed) {
  if (typed.word == "" || std::ranges::count(typed.words, "") != 0)
    return invalid_argument(fmt::format("--{} is empty", field.name));
  if (const auto* const on = std::get_if<bool*>(&field.member)) **on = true;
  if (const auto* const word = std::get_if<std::string*>(&field.member)) **word = *typed.word;
  if (const auto* const words = std::get_if<std::vector<std::string>*>(&field.member)) **words = typed.words;
  if (const auto* const amount = std::get_if<std::int64_t*>(&field.member)) {
    **amount = amount_of(field, *typed.word);
    if (**amount <= 0)
      return invalid_argument(
          fmt::format("--{} takes {}, and not '{}'", field.name,
                      field.value == "SIZE" ? "a size above 0, such as 64KiB" : "a duration above 0, such as 30s or 1h",
                      *typed.word));
  }
  return {};
}

}  // namespace

std::vector<Flag> RouteFlags::flags(bool changes) {
  std::vector<Flag> all;
  Flag unset{"--unset", "FLAG", "take a flag back, such as limit", &unset_};
  for (gateway::Route any; const RouteField& field : fields_of(any)) {
    Typed& typed = typed_[field.name];
    if (field.role == RouteField::Role::path && !changes) continue;
    if (field.role == RouteField::Role::option) unset.choices.emplace_back(field.name);
    Target into = &typed.word;
    if (field.value.empty()) into = &typed.on;
    if (std::holds_alternative<std::vector<std::string>*>(field.member)) into = &typed.words;
    all.push_back({std::string("--") + field.name, std::string(field.value), field.help, into, {}, field.completes});
  }
  if (changes) all.push_back(std::move(unset));
  return all;
}

Argument RouteFlags::path_argument() {
  return {.name = "PATH",
          .help = "the route takes this path, and all below it",
          .into = &typed_["path"].word,
          .also = "--path"};
}

bool RouteFlags::is_empty() const {
  return unset_.empty() && std::ranges::none_of(typed_, [](const auto& flag) { return flag.second.is_given(); });
}

Result<gateway::Route> RouteFlags::applied_to(gateway::Route route) const {
  const std::vector<RouteField> fields = fields_of(route);
  for (const RouteField& field : fields) {
    const Typed& typed = typed_.at(field.name);
    const bool is_unset = std::ranges::count(unset_, field.name) != 0;
    const auto replaces = [&](const RouteField& other) {
      return other.role == field.role && typed_.at(other.name).is_given();
    };
    if (typed.is_given()) {
      if (is_unset) return invalid_argument(fmt::format("--{0} and --unset {0} contradict each other", field.name));
      if (const auto assigned = assign_field(field, typed); !assigned) return assigned.error();
    } else if (is_unset || (field.role != RouteField::Role::option && std::ranges::any_of(fields, replaces))) {
      std::visit([]<class Member>(Member* member) { *member = Member(); }, field.member);
    }
  }
  // Only the reader knows the limits of the stored form.
  const auto read =
      gateway::complete_route(route).and_then([&] { return gateway::decode_route(gateway::encode_route(route)); });
  if (!read) return invalid_argument(read.error().message);
  return route;
}

std::vector<std::pair<std::string, std::string>> flags_of_route(gateway::Route route) {
  std::vector<std::pair<std::string, std::string>> all;
  for (const RouteField& field : fields_of(route)) {
    std::string text;
    if (const auto* const on = std::get_if<bool*>(&field.member); on && **on) text = "yes";
    if (const auto* const word = std::get_if<std::string*>(&field.member)) text = **word;
    if (const auto* const words = std::get_if<std::vector<std::string>*>(&field.member); words && !(*words)->empty())
      text = listed(**words);
    if (const auto* const amount = std::get_if<std::int64_t*>(&field.member); amount && **amount != 0)
      text = field.value == "SIZE" ? size_text(static_cast<std::uint64_t>(**amount)) : duration_text(**amount);
    if (!text.empty()) all.emplace_back(field.name, std::move(text));
  }
  return all;
}

std::vector<std::pair<std::string, RouteFlags::Typed>> typed_flags_of(gateway::Route route) {
  std::vector<std::pair<std::string, RouteFlags::Typed>> all;
  for (const RouteField& field : fields_of(route)) {
    RouteFlags::Typed typed;
    if (const auto* const on = std::get_if<bool*>(&field.member)) typed.on = **on;
    if (const auto* const word = std::get_if<std::string*>(&field.member); word && !(*word)->empty())
      typed.word = **word;
    if (const auto* const words = std::get_if<std::vector<std::string>*>(&field.member)) typed.words = **words;
    if (const auto* const amount = std::get_if<std::int64_t*>(&field.member); amount && **amount != 0)
      typed.word = with_units(field.value == "SIZE" ? ".bytes" : ".ms", std::to_string(**amount));
    if (typed.is_given()) all.emplace_back(field.name, std::move(typed));
  }
  return all;
}

}  // namespace sluice::cli
