#include "tests/sim/node/access_world.h"

#include <fmt/format.h>

#include "protocol/sasl/crypto.h"

namespace sluice::broker::sim {
namespace {

const std::array<std::string, 3> kAccessUsers = {"anna", "bob", "carl"};
const std::array<std::string, 4> kAccessTopics = {"pay", "pay.eu", "shop.a", "shop.b"};
const CallerPtr kLocalOwner = std::make_shared<const Caller>(Caller{.login = {.kind = Login::Kind::owner}});
constexpr Nanos kRevokedWithin = std::chrono::seconds(1);

}  // namespace

bool AccessWorld::Model::allows(const std::string& user, Operation operation, const std::string& topic) const {
  bool allowed = false;
  for (const Rule& rule : rules) {
    const bool who = rule.principal == "User:" + user || rule.principal == "User:*" ||
                     (rule.principal == "Role:team" && in_role.contains(user));
    const bool what = rule.prefixed ? topic.starts_with(rule.name) : rule.name == topic || rule.name == "*";
    if (!who || !what || (rule.operation != operation && rule.operation != Operation::all)) continue;
    if (rule.deny) return false;
    allowed = true;
  }
  return allowed && admits(user);
}

bool AccessWorld::Model::is_in(const AuthView& view) const {
  std::set<Rule> stored;
  for (const auto& [key, rule] : view.rules()) stored.insert(rule);
  return stored == rules && std::ranges::all_of(kAccessUsers, [&](const std::string& name) {
           const User* const user = view.user(name);
           const Secret* const secret = view.secret(name, 0);
           if (!enabled.contains(name)) return user == nullptr && secret == nullptr && view.roles_of(name).empty();
           return user && user->enabled == enabled.at(name) && view.roles_of(name).size() == in_role.count(name) &&
                  secret && secret->sha256 == sasl::digest(sasl::Hash::sha256, secrets.at(name));
         });
}

/// One connection. It stays after its login has ended, so that the gate alone has to stop it.
struct AccessWorld::Client final : SubscriptionSink {
  Client(AccessWorld& in, std::string name, std::uint32_t on) : world(in), user(std::move(name)), shard(on) {}

  std::size_t room() override { return 1U << 20; }
  void deliver(Delivery delivery) override {
    world.judge(*this, Operation::read, topics.at(delivery.handle), world.scheduler_.now() - kRevokedWithin, true);
  }
  void joined(SubscribedPartition partition) override { topics[partition.handle] = partition.topic; }
  void gone(std::uint32_t handle, const Error&) override {
    ++world.counts_.revoked;
    world.judge(*this, Operation::read, topics.extract(handle).mapped(), world.scheduler_.now() - kRevokedWithin,
                false);
  }
  void reset(std::uint32_t, Offset, Offset, const std::optional<Error>&) override {}
  void sought(std::vector<SeekResult>) override {}

  AccessWorld& world;
  const std::string user;
  const std::uint32_t shard;
  CallerPtr caller;
  bool fetching = false, subscribing = false;
  std::map<std::string, Offset> ends;  ///< as the last fetch of each topic told it
  std::unique_ptr<Subscription> subscription;
  SteadyTime subscribed_at{0};
  std::map<std::uint32_t, std::string> topics;  ///< of the subscription, by handle
};

AccessWorld::AccessWorld(std::uint64_t seed)
    : seed_(seed), random_(seed * 6151 + 5), scheduler_(sluice::sim::TieBreak::seeded, seed), store_(seed + 9) {
  settings_.data_dir = "data";
  settings_.journal_file_bytes = 1U << 20;
  settings_.journal_capacity_bytes = 4U << 20;
  settings_.kafka_max_request_bytes = 256U << 10;
  settings_.memory_budget_bytes = 48U << 20;
  settings_.disk_reserve_bytes = 64U << 10;
  identity_.cluster_id = "simulated";
  identity_.shards = static_cast<std::uint32_t>(1 + random_.below(3));
  guard(identity_);
  store_.make_durable_dirs(settings_.data_dir);
}

AccessWorld::~AccessWorld() {
  if (life_) end_node(false);
}

std::string AccessWorld::summary() const {
  return fmt::format("seed {}: {} shards, {} changes, {} served", seed_, identity_.shards, periods_.size(),
                     counts_.served);
}

std::string AccessWorld::run() {
  start_node();
  for (int step = 0; step < 120 && history_.violation().empty(); ++step) {
    if (!writing_ && (step < 20 || random_.one_in(2))) administer();
    scheduler_.run_for(std::chrono::microseconds(random_.below(3'000)));  // the write may be half way
    if (random_.one_in(50)) {
      end_node(random_.one_in(3));
      start_node();
    }
    for (const auto& client : clients_) work(*client);
    scheduler_.run_for(random_.one_in(8) ? Millis(1'200) : Millis(random_.below(20)));
    for (const auto& client : clients_) check_subscription(*client);
  }
  return history_.violation();
}

// ---- The node ----

bool AccessWorld::runs_until(const std::function<bool()>& condition) {
  for (const SteadyTime end = scheduler_.now() + std::chrono::seconds(20); !condition() && scheduler_.now() < end;)
    scheduler_.run_for(Millis(1));
  return condition();
}

void AccessWorld::start_node() {
  const bool is_new = store_.files().empty();
  ++counts_.starts;
  life_ = std::make_unique<NodeLife>(scheduler_, store_, settings_, identity_, random_.next());
  if (!life_->start(is_new) || !runs_until([this] { return life_->ready(); }))
    return history_.violate("the node does not start");
  const auto awaited = std::make_shared<int>(is_new ? 2 : 1);
  life_->unit(0).when_all_were_told([awaited] { --*awaited; });
  if (is_new) {
    std::vector<CreateTopicRequest> topics;
    for (const std::string& name : kAccessTopics) topics.emplace_back().name = name;
    life_->api(0).topics().create_topics(kLocalOwner, std::move(topics), Millis(5'000),
                                         [awaited](const auto&) { --*awaited; });
  }
  runs_until([&] { return *awaited == 0; });
  if (std::exchange(writing_, false) && !periods_.back().model.is_in(life_->api(0).access().view()))
    periods_.pop_back();
  periods_.erase(periods_.begin(), periods_.end() - 1);
  periods_.back().until = SteadyTime::max();
  for (std::uint32_t shard = 0; shard < identity_.shards; ++shard) {
    const AuthView& view = life_->api(shard).access().view();
    if (!periods_.back().model.is_in(view) || !view.policy().login)
      history_.violate("a start has other rules than were written");
  }
  for (const std::string& user : kAccessUsers)
    clients_.push_back(std::make_shared<Client>(*this, user, random_.below(identity_.shards)));
}

void AccessWorld::end_node(bool in_order) {
  clients_.clear();
  if (in_order) {
    life_->drain();
    if (!runs_until([this] { return life_->drained(); })) history_.violate("the node does not stop");
  }
  in_order ? store_.kill() : store_.crash(random_);
  life_.reset();
}

// ---- The administrator ----

std::vector<RowChange> AccessWorld::change(Model& model) {
  const std::string& user = any_of(kAccessUsers);
  const std::uint64_t what = random_.below(12);
  if (!model.enabled.contains(user) || what == 0) {
    const std::string& secret = model.secrets[user] = fmt::format("secret {}", ++last_secret_);
    model.enabled[user] = true;
    return {{user_key(user), encode_row(User())},
            {secret_key(user, 0), encode_row(Secret{.sha256 = sasl::digest(sasl::Hash::sha256, secret)})}};
  }
  if (what == 1) {
    model.enabled.erase(user);
    model.in_role.erase(user);
    std::erase_if(model.rules, [&](const Rule& rule) { return rule.principal == "User:" + user; });
    return {{user_key(user), std::nullopt}};
  }
  if (what == 2 || !model.enabled[user])
    return {{user_key(user), encode_row(User{.enabled = model.enabled[user] = !model.enabled[user]})}};
  if (what == 3 && model.in_role.erase(user) > 0) return {{role_key("team", user), std::nullopt}};
  if (what == 3 && model.in_role.insert(user).second) return {{role_key("team", user), std::string(kRoleValue)}};
  if (what < 7 && !model.rules.empty()) {
    const auto rule =
        model.rules.extract(std::next(model.rules.begin(), static_cast<long>(random_.below(model.rules.size()))));
    return {{rule_key(rule.value()), std::nullopt}};
  }
  Rule rule;
  rule.principal = any_of(std::array<std::string, 4>{"User:" + user, "User:" + user, "Role:team", "User:*"});
  rule.resource = Resource::topic;
  rule.prefixed = random_.one_in(2);
  rule.name = rule.prefixed       ? any_of(kAccessTopics).substr(0, 3 + random_.below(3))
              : random_.one_in(5) ? "*"
                                  : any_of(kAccessTopics);
  rule.operation = any_of(std::array{Operation::read, Operation::write, Operation::all});
  rule.deny = random_.one_in(5);
  model.rules.insert(rule);
  return {{rule_key(rule), encode_row(rule)}};
}

void AccessWorld::administer() {
  Model next = periods_.back().model;
  std::vector<RowChange> rows = change(next);
  periods_.push_back({std::move(next)});
  writing_ = true;
  life_->api(static_cast<std::uint32_t>(random_.below(identity_.shards)))
      .gate()
      .rows()
      .write_rows(kLocalOwner, {std::string(kAuthTable), std::move(rows)},
                  [this](const Result<std::uint64_t>& written) {
                    if (!written && !clients_.empty()) history_.violate("a change fails: " + written.error().message);
                    if (!written) return;
                    writing_ = false;
                    periods_[periods_.size() - 2].until = scheduler_.now();
                  });
}

// ---- The clients ----

bool AccessWorld::may_answer(SteadyTime since, bool answer, const std::function<bool(const Model&)>& question) const {
  for (auto period = periods_.rbegin(); period != periods_.rend() && period->until > since; ++period)
    if (question(period->model) == answer) return true;
  return false;
}

void AccessWorld::judge(const Client& client, Operation operation, const std::string& topic, SteadyTime since,
                        bool served) {
  ++(served ? counts_.served : counts_.denied);
  if (!may_answer(since, served, [&](const Model& model) { return model.allows(client.user, operation, topic); }))
    history_.violate(fmt::format("{} on {} is {} to {}", operation_name(operation), topic, served ? "served" : "denied",
                                 client.user));
}

void AccessWorld::log_in(Client& client) {
  const auto& secrets = any_of(periods_).model.secrets;
  const auto& known = random_.one_in(3) ? secrets : periods_.back().model.secrets;
  const std::string secret = known.contains(client.user) ? known.at(client.user) : "none";
  const Result<Login> login = life_->api(client.shard).access().log_in({secret, {}, "test"}, "client");
  ++(login ? counts_.logins : counts_.failed_logins);
  const auto is_right = [&](const Model& model) {
    return model.admits(client.user) && model.secrets.at(client.user) == secret;
  };
  if (!may_answer(scheduler_.now(), login.has_value(), is_right) || (login && login->user != client.user))
    history_.violate(fmt::format("the login of {} {}", client.user, login ? "succeeds" : "fails"));
  if (login) client.caller = caller_as({}, *login);
}

void AccessWorld::work(Client& client) {
  if (!client.caller || random_.one_in(4)) log_in(client);
  if (!client.caller) return;
  BrokerApi& gate = life_->api(client.shard).gate();
  const std::weak_ptr<Client> weak = *std::ranges::find(clients_, &client, &std::shared_ptr<Client>::get);
  const std::string& topic = any_of(kAccessTopics);
  const SteadyTime began = scheduler_.now();
  BatchBuilder batch({});
  batch.add(0, std::nullopt, as_bytes(topic));
  gate.produce(client.caller, {.parts = {{{topic, {}}, PartitionIndex(0), SharedBytes::take(batch.build())}}},
               [=, this](const std::vector<ProducePartResult>& results) {
                 const std::optional<Error>& error = results.at(0).error;
                 if (!weak.expired() && (!error || error->code == Errc::topic_unauthorized))
                   judge(*weak.lock(), Operation::write, topic, began, !error);
               });
  if (!std::exchange(client.fetching, true)) {
    FetchRequest request{.max_wait = Millis(5'000), .parts = {}, .budget = {}};
    request.parts.push_back({{topic, {}}, PartitionIndex(0), client.ends[topic], 1U << 20, {}, {}});
    gate.fetch(client.caller, std::move(request), [=, this](const std::vector<FetchPartResult>& results) {
      const auto reader = weak.lock();
      if (!reader) return;
      reader->fetching = false;
      const FetchPartResult& result = results.at(0);
      if (result.error && result.error->code == Errc::topic_unauthorized)
        judge(*reader, Operation::read, topic, began, false);
      if (result.error) return;
      reader->ends[topic] = result.high_watermark;
      judge(*reader, Operation::read, topic, std::max(began, scheduler_.now() - kRevokedWithin), true);
    });
  }
  if (std::exchange(client.subscribing, true)) return;
  SubscribeRequest request;
  request.patterns.push_back(*TopicPattern::parse(">"));
  request.queue_group = random_.one_in(2) ? "workers" : "";
  request.credit_records = request.credit_bytes = kMostCredit;
  gate.subscribe(client.caller, std::move(request), [weak, this](Result<SubscribeResult> result) {
    const auto reader = weak.lock();
    if (!reader || !result) return;
    for (const SubscribedPartition& partition : result->partitions) reader->joined(partition);
    reader->subscribed_at = scheduler_.now();
    reader->subscription = std::move(result->subscription);
    reader->subscription->start(*reader);
  });
}

void AccessWorld::check_subscription(const Client& client) {
  const SteadyTime since = scheduler_.now() - kRevokedWithin;
  if (!client.subscription || client.subscribed_at > since) return;
  for (const std::string& topic : kAccessTopics) {
    const bool has = std::ranges::any_of(client.topics, [&](const auto& one) { return one.second == topic; });
    if (!may_answer(since, has, [&](const Model& model) { return model.allows(client.user, Operation::read, topic); }))
      history_.violate(fmt::format("the subscription of {} {} {}", client.user, has ? "has" : "lacks", topic));
  }
}

}  // namespace sluice::broker::sim
