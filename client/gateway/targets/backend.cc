#include "client/gateway/targets/backend.h"

#include "client/gateway/definitions/grpc_only.h"
#include "client/gateway/definitions/kept_problems.h"
#include "protocol/base/words.h"

namespace sluice::gateway {
namespace {

constexpr const char *kNoInstanceCode = "no_instance", *kInstanceRefusesCode = "instance_refuses";
constexpr std::uint64_t kLeastRefusals = 3;

}  // namespace

Backend::Backend(const Context& context, std::weak_ptr<MeshIdentity>& identity, std::string name)
    : slow_callers(context.options.bounds.calls_of_a_service),
      context_(context),
      name_(std::move(name)),
      shared_identity_(identity),
      following_(context.problems, lower_cased(name_)),
      calling_(context.problems, lower_cased(name_)),
      lacking_(context.problems, lower_cased(name_)),
      speaking_(context.problems, lower_cased(name_)),
      next_look_(context.clock, [this] { look(); }),
      calls_work_(context.clock, [this] { calling_.clear(); }) {
  follow();
  look();
}

void Backend::follow() {
  life_.renew();
  is_ready_ = false;
  in_mesh_.clear();
  grpc_only_.clear();
  service_ = context_.clients.control.service(name_);
  service_.watch(context_.on_loop(life_, [this](const InstanceChange& change) { take(change); }));
  service_.on_change(context_.on_loop(life_, [this] { review(); }));
}

/// A Service that has lost its right never resumes, so this makes it anew.
void Backend::look() {
  next_look_.set(kAskAgainAfter);
  if (const auto failure = service_.failure()) {
    report(*failure);
    follow();
  }
  if (is_ready_) return review();
  service_.ready().then(context_.on_loop(life_, [this](const Result<void>& listed) {
    if (!listed) return report(listed.error());
    is_ready_ = true;
    following_.clear();
    review();
  }));
}

void Backend::take(const InstanceChange& change) {
  if (change.before) {
    in_mesh_.erase(change.before->key);
    grpc_only_.erase(change.before->key);
  }
  if (!change.after) return;
  const Instance& instance = *change.after;
  const Endpoint* const endpoint = called_endpoint(instance, true);
  if (endpoint == nullptr) return;
  in_mesh_.insert(instance.key);
  if (instance.state == InstanceState::up && speaks_only_grpc(instance.meta)) grpc_only_[instance.key] = *endpoint;
}

void Backend::review() {
  if (const auto failure = service_.failure()) return report(*failure);
  if (!is_ready_) return;
  if (!refusals_.empty()) {
    const std::set<std::string> up = ids_that_are_up();
    for (auto& [id, known] : refusals_)
      if (!up.contains(id)) end_problem(known.problem, id);
    std::erase_if(refusals_, [&](const auto& one) { return !up.contains(one.first); });
  }
  review_identity();
  if (grpc_only_.empty() && !lacking_.is_raised()) return speaking_.clear();
  const Result<Choice> any = pick({}, {});
  if (any) end_problem(lacking_, {});
  if (any || any.error().code != ErrorCode::unsupported) return speaking_.clear();
  speaking_.raise({"grpc_only", any.error().message, kGrpcOnlyAdvice});
}

std::set<std::string> Backend::ids_that_are_up() const {
  std::set<std::string> up;
  for (const Instance& instance : service_.instances())
    if (instance.state == InstanceState::up) up.insert(instance.id);
  return up;
}

/// The certificate comes before the first call, because the broker may be away by then.
void Backend::review_identity() {
  const MeshPolicy mesh = service_.policy().mesh;
  if (mesh == MeshPolicy::on || (mesh == MeshPolicy::unset && !in_mesh_.empty()))
    identity();
  else
    identity_.reset();
}

const std::shared_ptr<MeshIdentity>& Backend::identity() {
  if (!identity_) identity_ = shared_identity_.lock();
  if (!identity_) shared_identity_ = identity_ = std::make_shared<MeshIdentity>(context_);
  return identity_;
}

Result<Choice> Backend::pick(const std::string& key, const std::vector<Endpoint>& except, bool affinity) const {
  PickOptions wishes{.key = key, .except = except, .mesh = true, .affinity = affinity};
  for (const auto& entry : grpc_only_) wishes.except.push_back(entry.second);
  Result<Choice> chosen = service_.pick(wishes);
  if (chosen || chosen.error().code != ErrorCode::not_found || grpc_only_.empty()) return chosen;
  return Error{.code = ErrorCode::unsupported, .message = grpc_only_text(name_)};
}

void Backend::report_no_instance(const Error& why) {
  if (!lacking_.is_raised()) unshared_[""] = encode_kept(Verdict{lower_cased(name_), kNoInstanceCode});
  raise_lack(why);
}

void Backend::raise_lack(const Error& why) {
  lacking_.raise(
      {kNoInstanceCode, "the service " + why.message,
       in_mesh_.empty() && !identity_
           ? "Start the service, or repair its failing check. This shows both: sluice service describe " + name_
           : "Start the service, or make its instances fit its policy. This shows both: sluice mesh status"});
}

Backend::Refusals& Backend::refusals_of(const std::string& id) {
  return refusals_.try_emplace(id, context_.problems, lower_cased(name_)).first->second;
}

void Backend::note_refusal(const Choice& instance) {
  if (++refusals_of(instance.id).count != kLeastRefusals) return;
  unshared_[instance.id] = encode_kept(Verdict{lower_cased(name_), kInstanceRefusesCode});
  raise_refusals(instance.id);
}

void Backend::raise_refusals(const std::string& id) {
  refusals_of(id).problem.raise({kInstanceRefusesCode,
                                 "the instance " + quote(id) + " of " + quote(name_) +
                                     " is up, but takes no connection: its calls go to other instances",
                                 "Start or remove it, and register it with --check. This shows its address and "
                                 "version: sluice service describe " +
                                     name_,
                                 false});
}

void Backend::note_answer(const Choice& instance) {
  const auto known = refusals_.find(instance.id);
  if (known == refusals_.end()) return;
  end_problem(known->second.problem, instance.id);
  refusals_.erase(known);
}

void Backend::end_problem(ProblemSlot& problem, const std::string& id) {
  if (problem.is_raised()) unshared_[id].clear();
  problem.clear();
}

void Backend::share_problems(Board& board) {
  const std::string prefix = std::string(kRows) + lower_cased(name_) + "/";
  for (const auto& [id, row] : std::exchange(unshared_, {})) board.set(prefix + id, row);
  const Board::Rows& rows = board.rows();
  // A gateway keeps its own finding, because the instance may refuse only this one.
  for (auto& [id, known] : refusals_)
    if (known.count < kLeastRefusals && !rows.contains(prefix + id)) known.problem.clear();
  if (!is_ready_) return;
  std::optional<std::set<std::string>> up;
  for (auto row = rows.lower_bound(prefix); row != rows.end() && row->first.starts_with(prefix); ++row) {
    const std::string id = row->first.substr(prefix.size());
    if (id.empty()) {
      const Result<Choice> any = pick({}, {});
      if (any)
        unshared_[id].clear();
      else if (any.error().code == ErrorCode::not_found)
        raise_lack(any.error());
    } else if (const auto known = refusals_.find(id); known == refusals_.end() || !known->second.problem.is_raised()) {
      if (!up) up = ids_that_are_up();
      up->contains(id) ? raise_refusals(id) : unshared_[id].clear();
    }
  }
}

void Backend::report(Problem problem) {
  calling_.raise(std::move(problem));
  calls_work_.set(3 * kAskAgainAfter);
}

}  // namespace sluice::gateway
