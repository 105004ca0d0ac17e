#include "client/gateway/registry/call.h"

#include <fmt/format.h>

#include "broker/core/access/denial.h"
#include "client/gateway/targets/held_body.h"
#include "protocol/platform/image_rights.h"
#include "protocol/transport/web/url.h"

namespace sluice::gateway::registry {
namespace {

constexpr Refusal kLogInFirst{401, refusals::kLoginRequired.reason,
                              "Log in with a user of Sluice and its secret, as with `docker login`. The secrets of "
                              "administrators don't work here."},
    kNeedsTls{403, refusals::kTlsRequired.reason,
              "This registry needs a login, and credentials need https. The gateway needs --tls-cert, or --trust-proxy "
              "behind a proxy."},
    kNoTurn{503, refusals::kOverloaded.reason, "The registry has too many transfers. Try again."},
    kSlowClient{408, "slow_client", "This transfer was too slow while others waited. Try again."};

Right right_for(Endpoint::Kind kind, std::string_view method) {
  if (kind == Endpoint::Kind::uploads || kind == Endpoint::Kind::upload || method == "PUT") return broker::kToPush;
  return method == "DELETE" ? broker::kToDeleteImages : broker::kToPull;
}

std::string denial_text(const BrokerLogin& sender, Right right, std::string_view rule_name) {
  broker::Login login;
  if (sender.caller) login = {broker::Login::Kind::user, sender.caller->principal.substr(broker::kUserPrefix.size())};
  return broker::Denial::of(login, *sender.access, right, rule_name).error().message;
}

}  // namespace

Depot::Depot(Desk& desk, Admission& admission, const FollowedKeys& auth, UniqueFunction<void()> started)
    : context(desk.context),
      logins(desk, admission, auth),
      public_pulls(desk.logins.view()),
      upkeep(context, bucket, std::move(started)) {}

void Depot::report_denial(const Caller& caller, Right right, std::string_view repository) {
  constexpr std::size_t kMostOpenReports = 16;
  if (open_reports == kMostOpenReports) return;
  ++open_reports;
  context.clients.images.admin()
      .report_registry_denial(caller.principal.substr(broker::kUserPrefix.size()),
                              broker::operation_name(right.operation), repository)
      .then(context.on_loop(life, [this](const Result<void>&) { --open_reports; }));
}

void refuse_visit(Visit& visit, const Failure& failure) {
  // Each push asks for blobs that are missing, and the figures should not show that as errors.
  if (failure.kind.code.ends_with("_UNKNOWN") && visit.request().method == "HEAD")
    return visit.reply(answer_for(failure));
  visit.refuse_with(answer_for(failure), failure.kind.reason, failure.cause.empty() ? failure.message : failure.cause);
}

bool Call::may_pull(const broker::Access& rights, std::string_view repository) const {
  const std::string name = broker::repository_rule_name(repository);
  return rights.allows(broker::kToPull, name) || depot_.public_pulls.rights().allows(broker::kToPull, name);
}

Call::Call(Visit& visit, Depot& depot, Endpoint endpoint)
    : visit_(visit),
      request_(visit.request()),
      depot_(depot),
      endpoint_(std::move(endpoint)),
      transfer_(depot.context.clock, [this](Transfer::Loss loss) {
        refuse(failure_of(loss == Transfer::Loss::long_wait ? kNoTurn : kSlowClient));
      }) {}

const broker::Access* Call::admit() {
  const auto sender = depot_.logins.identify(visit_.exchange, kLogInFirst);
  if (!sender) return admit_stranger(sender.error());
  visit_.caller = sender->caller;
  const Right right = right_for(endpoint_.kind, request_.method);
  const std::string rule_name = broker::repository_rule_name(endpoint_.repository);
  if (endpoint_.repository.empty() || sender->access->allows(right, rule_name)) return sender->access;
  if (right.operation == Operation::read && may_pull(*sender->access, endpoint_.repository)) return sender->access;
  if (sender->caller) depot_.report_denial(*sender->caller, right, endpoint_.repository);
  Failure denial{kForbidden, denial_text(*sender, right, rule_name)};
  // A push begins with this request, whose answer can't carry the message. After a 404, the pusher's POST gets it.
  if (endpoint_.kind == Endpoint::Kind::blob && request_.method == "HEAD") denial.kind.status = 404;
  refuse(denial);
  return nullptr;
}

const broker::Access* Call::admit_stranger(const Stranger& stranger) {
  // After a 401 the client would send its secret in plaintext.
  Failure failure = visit_.remote.confidential || is_passing(stranger.refusal)
                        ? failure_of(stranger.refusal, stranger.cause)
                        : failure_of(kNeedsTls);
  if (failure.kind.status == 401 && depot_.public_pulls.exist()) {
    const broker::Access& rights = depot_.public_pulls.rights();
    const bool wants_token = endpoint_.kind == Endpoint::Kind::token;
    // The root and the catalog challenge each client once, or one with a login would never send it.
    const bool is_public = endpoint_.repository.empty()
                               ? wants_token || request_.fields.get("authorization").has_value()
                               : rights.allows(right_for(endpoint_.kind, request_.method),
                                               broker::repository_rule_name(endpoint_.repository));
    if (is_public && is_anonymous(request_.fields)) return &rights;
    if (const auto challenge = token_challenge(request_.fields, visit_.remote.https); challenge && !wants_token)
      failure.fields.add("WWW-Authenticate", *challenge);
  }
  refuse(failure);
  return nullptr;
}

images::Done<void> Call::step(std::function<void()> next) {
  return outcome<void>(
      [this, next = std::move(next)](const Result<void>& done) { done ? next() : on_error(done.error()); });
}

void Call::on_error(const Error& error) {
  if (is_absence(error) && images::fault_of(error) == images::Fault::none)
    return refuse({endpoint_.kind == Endpoint::Kind::blob       ? kBlobUnknown
                   : endpoint_.kind == Endpoint::Kind::manifest ? kManifestUnknown
                                                                : kNameUnknown,
                   error.message});
  const Failure failure = failure_of(error);
  if (failure.is_problem) depot_.upkeep.report(error);
  refuse(failure);
}

void Call::await_turn(Transfers& among, std::function<void()> next) {
  transfer_.enter(among, [this, next = std::move(next)] {
    if (admit() != nullptr) next();
  });
}

void Call::check_blob(const std::string& digest, const images::LinkedBlob& blob, std::function<void(bool)> next) {
  if (blob.marked) return next(false);
  depot_.checks.check(digest, life_.guard([this, next = std::move(next)](bool is_sound) {
    if (admit() != nullptr) next(is_sound);
  }));
}

void Call::pull(std::function<void(const web::Piece&)> take) {
  transfer_.awaits_client(true);
  visit_.exchange.pull(life_.guard([this, take = std::move(take)](const base::Result<web::Piece>& piece) {
    if (!piece) return refuse(failure_of(refusal_of_body(piece.error()), piece.error().message));
    transfer_.awaits_client(false);
    transfer_.count(piece->bytes.size());
    visit_.count_input(piece->bytes.size());
    depot_.bytes_in += piece->bytes.size();
    take(*piece);
  }));
}

std::optional<std::string> Call::parameter(std::string_view name) const {
  std::vector<std::string> values = web::query_values(request_.query(), name);
  return values.empty() ? std::nullopt : std::optional(std::move(values.front()));
}

std::string Call::path_of(std::string_view word, std::string_view reference) const {
  return fmt::format("/v2/{}/{}/{}", endpoint_.repository, word, reference);
}

void Call::reply(int status, web::Fields fields, std::string body) {
  end_answer(body.size());
  visit_.reply({status, with_usual_fields(std::move(fields)), std::move(body)});
}

void Call::end_answer(std::uint64_t bytes) { bytes <= kSmallBytes ? transfer_.leave() : transfer_.awaits_client(true); }

void Call::refuse(const Failure& failure) {
  life_.renew();
  refuse_visit(visit_, failure);
}

}  // namespace sluice::gateway::registry
