// The caller, its login, and the rights of all users. Users, issuers and rights are only shown.
#include "broker/http/api/api_call.h"

namespace sluice::broker {
namespace {

JsonText rules_json(const AuthView& view, const std::string& user) {
  std::vector<std::string> principals = {std::string(kUserPrefix) + user};
  if (!subject_in(principals.front())) principals.emplace_back(kEveryUser);
  for (const std::string& role : view.roles_of(user)) principals.push_back(std::string(kRolePrefix) + role);
  std::vector<Rule> rules;
  for (const std::string& principal : principals)
    for (const std::string& key : view.rule_keys_of(principal)) rules.push_back(view.rules().at(key));
  std::ranges::sort(rules);
  return JsonText::list(rules, [](const Rule& rule) {
    return JsonText::object({{"principal", rule.principal},
                             {"resource", resource_name(rule.resource)},
                             {"name", rule.name},
                             {"prefixed", rule.prefixed},
                             {"operation", operation_name(rule.operation)},
                             {"deny", rule.deny}});
  });
}

JsonText issuers_json(const AuthView& view) {
  return JsonText::list(view.issuers(), [&](const auto& named) {
    const auto& [name, issuer] = named;
    const IssuerKeys& known = view.keys_of(name);
    const auto text = [](const ClaimMatch& match) { return JsonText(match_text(match)); };
    return JsonText::object({{"name", name},
                             {"kind", std::string_view(issuer.issues_tokens() ? "tokens" : "certificates")},
                             {"url", issuer.url},
                             {"audiences", JsonText::list(issuer.audiences)},
                             {"audience_claim", issuer.audience_claim},
                             {"keys_url", issuer.keys_url},
                             {"name_claim", issuer.name_claim},
                             {"require", JsonText::list(issuer.requirements, text)},
                             {"roles", JsonText::list(issuer.roles, text)},
                             {"logins", issuer.logins},
                             {"keys", issuer.issues_tokens() ? known.keys.size() : issuer.authorities.size()},
                             {"failure", known.failure},
                             {"failing_since_ms", known.failing_since_ms}});
  });
}

/// The subjects that log in as each user.
std::map<std::string_view, std::vector<AuthKey>> links_by_user(const AuthView& view) {
  std::map<std::string_view, std::vector<AuthKey>> links;
  for (const auto& [key, link] : view.links())
    if (const auto parts = parse_auth_key(key)) links[link.user].push_back(*parts);
  return links;
}

JsonText link_json(const AuthKey& link) { return JsonText::object({{"issuer", link.name}, {"subject", link.subject}}); }

/// The entries of all nodes, the latest first. With a principal, only its own.
template <class Entries, class Convert>
JsonText latest_json(const Figures& figures, const std::optional<std::string>& principal, Entries entries_of,
                     Convert convert) {
  std::vector<std::pair<std::int64_t, JsonText>> all;
  for (const pb::NodeFigures& node : figures.nodes)
    for (const auto& one : entries_of(node))
      if (one.principal() == principal.value_or(one.principal()))
        all.emplace_back(
            one.last_ms(),
            convert(one).add({{"principal", one.principal()}, {"last_ms", one.last_ms()}, {"node", node.id()}}));
  std::ranges::sort(all, std::greater(), [](const auto& one) { return std::tie(one.first, one.second.text()); });
  return JsonText::list(all, [](const auto& one) { return one.second; });
}

JsonText denial_json(const pb::NodeFigures::Denial& one) {
  return JsonText::object({{"operation", one.operation()},
                           {"resource", one.resource()},
                           {"name", one.name()},
                           {"command", one.command()},
                           {"count", one.count()}});
}

JsonText exposed_json(const pb::NodeFigures::Client& one) {
  return JsonText::object({{"address", one.address()},
                           {"client_id", one.client_id()},
                           {"software", one.software()},
                           {"protocol", one.protocol()},
                           {"anonymous", one.anonymous()},
                           {"plaintext", one.plaintext()}});
}

}  // namespace

void get_me(const ApiCallPtr& call) {
  if (call->refuses_arguments()) return;
  const AuthView& view = call->broker.access().view();
  const Login& login = call->caller->login;
  call->reply(JsonText::object({{"principal", login.principal()},
                                {"user", login.is_user() ? JsonText(login.user) : JsonText()},
                                {"roles", JsonText::list(view.roles_of(login.user))},
                                {"administrator", call->rights().administrator()},
                                {"sees_cluster", may_see_cluster(call->rights())},
                                {"requires_login", view.policy().login},
                                {"environment", call->broker.rows().environment()},
                                {"cluster_id", call->broker.cluster_id()},
                                {"node", call->broker.self().value}}));
}

/// A caller without Describe on the cluster gets only its own denials.
void get_access(const ApiCallPtr& call) {
  const std::optional<std::string> who = call->given.optional_text("who");
  const ListPage page(call->given);
  if (call->refuses_arguments()) return;
  call->console.figures(false, [call, who, page](const FiguresPtr& figures) {
    const AuthView& view = call->broker.access().view();
    const bool complete = may_see_cluster(call->rights());
    const std::optional<std::string> principal = !complete ? call->caller->login.principal()
                                                 : who     ? std::optional(std::string(kUserPrefix) + *who)
                                                           : std::nullopt;
    std::vector<std::string> names;
    for (const auto& [name, user] : view.users())
      if (complete && name == who.value_or(name) && page.finds(name)) names.push_back(name);
    auto links = links_by_user(view);
    JsonText users = page.of(std::move(names), std::less(), [&](const std::string& name) {
      const User& user = view.users().at(name);
      JsonText json = JsonText::object({{"name", name},
                                        {"enabled", user.enabled},
                                        {"comment", user.comment},
                                        {"roles", JsonText::list(view.roles_of(name))},
                                        {"links", JsonText::list(links[name], link_json)}});
      return who ? json.add("rules", rules_json(view, name)) : json;
    });
    if (complete && who && subject_in(*principal)) users.add("subject_rules", rules_json(view, *who));
    call->reply(users.add(
        {{"requires_login", view.policy().login},
         {"requires_tls", view.policy().tls},
         {"complete", complete},
         {"issuers", complete ? issuers_json(view) : JsonText::list()},
         {"missing", ids_json(figures->missing)},
         {"denials", latest_json(
                         *figures, principal, [](const pb::NodeFigures& node) -> const auto& { return node.denials(); },
                         denial_json)},
         {"clients", complete
                         ? latest_json(
                               *figures, principal,
                               [](const pb::NodeFigures& node) -> const auto& { return node.clients(); }, exposed_json)
                         : JsonText::list()}}));
  });
}

void post_login(const ApiCallPtr& call) {
  if (call->refuses_arguments()) return;
  call->broker.access().issue_session(call->caller, [call](const Result<IssuedToken>& issued) {
    if (!call->refuses(issued))
      call->reply(JsonText::object(
          {{"token", issued->token}, {"lifetime_ms", issued->lifetime.count()}, {"user", call->caller->login.user}}));
  });
}

}  // namespace sluice::broker
