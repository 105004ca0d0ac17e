// The library against a guarded broker: logins, TLS, rotated secrets, and rights that are missing or taken away.
#include <sluice/auth.h>
#include <sluice/config.h>
#include <sluice/discovery.h>

#include <condition_variable>
#include <fstream>
#include <future>

#include "broker/core/access/auth_view.h"
#include "protocol/sasl/crypto.h"
#include "tests/client/client_fixture.h"

namespace sluice::client {
namespace {

using namespace std::chrono_literals;
using broker::Rule;

/// Lines that other threads add.
class HeardLines {
 public:
  void add(std::string_view line) {
    const std::lock_guard lock(mutex_);
    text_.append(line).append("\n");
    changed_.notify_all();
  }
  bool await(std::string_view part) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, 30s, [&] { return text_.find(part) != std::string::npos; });
  }
  std::string text() {
    const std::lock_guard lock(mutex_);
    return text_;
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::string text_;
};

template <class T>
ErrorCode failure_of(const Result<T>& result) {
  return result ? ErrorCode{} : result.error().code;
}

Rule may(const std::string& user, Operation operation, Resource resource, const std::string& name) {
  return {"User:" + user, resource, name, false, operation};
}

class GuardedBroker : public ::testing::Test {
 protected:
  static std::string secret_of(const std::string& word) { return word + std::string(32, 'x'); }
  static ConfigWrite secret_row(const std::string& user, const std::string& word) {
    return {broker::secret_key(user, 0),
            broker::encode_row(broker::Secret{.sha256 = sasl::digest(sasl::Hash::sha256, secret_of(word))})};
  }
  void write(std::vector<ConfigWrite> rows) { need(owner_.admin().write_auth(std::move(rows)).get()); }
  void allow(const Rule& rule) { write({{broker::rule_key(rule), broker::encode_row(rule)}}); }
  void take_back(const Rule& rule) { write({{broker::rule_key(rule)}}); }
  void add_user(const std::string& name, const std::vector<Rule>& rules = {}) {
    write({{broker::user_key(name), broker::encode_row(broker::User())}, secret_row(name, name)});
    for (const Rule& rule : rules) allow(rule);
  }
  std::string line(const std::string& user, const std::string& word) {
    return "sluice://" + user + ":" + secret_of(word) + "@" + broker_.address() + "?ca=" + pin_;
  }
  Client user(const std::string& name, const std::vector<Rule>& rules = {}) {
    add_user(name, rules);
    return broker_.client({}, line(name, name));
  }
  void topics(std::initializer_list<const char*> names) {
    for (const char* name : names) need(owner_.admin().create_topic({.name = name, .partitions = 1}).get());
  }
  /// The timeout is so long that a client which waits for it fails the test.
  static Result<Client> connect(std::vector<std::string> brokers) {
    return Client::connect({.brokers = std::move(brokers), .timeout = 1h, .log = [](LogLevel, std::string_view) {}})
        .get();
  }
  static ErrorCode end_of(const Subscriber& subscriber) {
    for (int turn = 0; turn < 30; ++turn)
      if (const auto batch = subscriber.poll(1s); !batch) return batch.error().code;
    return {};
  }

  HeardLines heard_;
  LiveBroker broker_{LiveBroker::Bounds{.guarded = true}};
  Client owner_ = broker_.client({}, broker_.directory());
  const std::string pin_ = need(owner_.admin().auth_status(true).get()).certificate.ca_pin;
};

TEST_F(GuardedBroker, AClientKnowsWhoItIs) {
  EXPECT_EQ(owner_.principal(), "User:local");
  EXPECT_EQ(user("anna").principal(), "User:anna");
  const std::string login = "sluice://anna:" + secret_of("anna") + "@" + broker_.address();
  EXPECT_EQ(need(connect({login})).principal(), "User:anna");
  EXPECT_EQ(need(connect({login + "?ca=file:" + broker_.directory() + "/tls/ca.pem"})).principal(), "User:anna");
  const std::string elsewhere = "sluice://anna:" + secret_of("anna") + "@127.0.0.1:1?ca=" + pin_;
  EXPECT_EQ(need(connect({broker_.address(), elsewhere})).principal(), "User:anna")
      << "an address uses the line beside it";
}

TEST_F(GuardedBroker, ARefusalIsReportedAtOnce) {
  add_user("anna");
  const std::string login = "sluice://anna:" + secret_of("anna") + "@" + broker_.address();
  for (const std::string& named : {broker_.address(), line("anna", "wrong"), line("ben", "anna"), login + "?tls=on",
                                   login + "?ca=sha256:" + std::string(64, '0')}) {
    const auto client = connect({named});
    ASSERT_EQ(failure_of(client), ErrorCode::unauthenticated) << named;
    EXPECT_EQ(client.error().text().find("xxxx"), std::string::npos) << client.error().text();
  }
  EXPECT_EQ(failure_of(connect({"file:" + broker_.directory() + "/missing"})), ErrorCode::invalid_argument);
  EXPECT_EQ(failure_of(connect({broker_.directory(), broker_.address()})), ErrorCode::invalid_argument);
}

TEST_F(GuardedBroker, ErrorsHaveTheirCauseSubjectAndMissingRightAsFields) {
  const Error denial = user("anna").admin().write_config({{"a --b", "1"}}).get().error();
  ASSERT_NE(denial.missing_right(), nullptr) << denial.text();
  EXPECT_EQ(denial.subject(), "a --b");
  EXPECT_EQ(denial.missing_right()->resource, "config");
  EXPECT_EQ(denial.missing_right()->grant, "--write-keys 'a --b'");
  EXPECT_TRUE(denial.with_grant("--monitor").message.ends_with("`sluice auth allow anna --monitor`"));

  const Error twice = owner_.admin().write_config({{"a", "1"}, {"b", "1"}, {"b", "2"}}).get().error();
  EXPECT_EQ(twice.subject(), "b");
  EXPECT_EQ(twice.missing_right(), nullptr);

  const std::string login = "sluice://anna:" + secret_of("anna") + "@" + broker_.address();
  EXPECT_EQ(connect({login + "?tls=on"}).error().cause(), ErrorCause::unknown_ca);
  EXPECT_EQ(connect({login + "?ca=sha256:" + std::string(64, '0')}).error().cause(), ErrorCause::other_ca);
  EXPECT_EQ(connect({line("anna", "wrong")}).error().cause(), ErrorCause::none);
}

TEST_F(GuardedBroker, TheClientOfTheSocketStaysOnIt) {
  topics({"a"});
  const Producer producer = owner_.producer();
  need(producer.publish("a", {.value = "1"}).get());
  broker_.stop();
  broker_.start();
  EXPECT_EQ(need(producer.publish("a", {.value = "2"}).get()).offset, 1);
  EXPECT_EQ(owner_.principal(), "User:local");
}

TEST_F(GuardedBroker, ARotatedFileIsPickedUpAndNoRecordIsLost) {
  topics({"a"});
  add_user("shop", {may("shop", Operation::write, Resource::topic, "a")});
  const std::string path = broker_.directory() + "/line";
  std::ofstream(path) << line("shop", "shop") << "\n";
  const Client client = broker_.client(
      {.reconnect_most = 100ms, .log = [this](LogLevel, std::string_view text) { heard_.add(text); }}, "file:" + path);
  const Producer producer = client.producer();
  need(producer.publish("a", {.value = "1"}).get());
  write({secret_row("shop", "new")});
  broker_.stop();
  auto waiting = producer.publish("a", {.value = "2"});
  broker_.start();
  ASSERT_TRUE(heard_.await("the client keeps trying")) << heard_.text();
  std::ofstream(path) << line("shop", "new") << "\n";
  need(waiting.get());
  Subscriber reader = need(owner_.subscribe({.topics = {"a"}, .from = Position::start()}).get());
  EXPECT_EQ(read(reader, 2), (std::vector<std::string>{"1", "2"}));
  EXPECT_EQ(heard_.text().find("xxxx"), std::string::npos) << heard_.text();
}

TEST_F(GuardedBroker, AProducerFailsOnlyTheDeniedRecords) {
  topics({"mine", "seen", "hidden"});
  const Client client = user("shop", {may("shop", Operation::describe, Resource::topic, "seen")});
  const Producer producer = client.producer({.delivery_timeout = 1h});
  const auto publish = [&](const char* topic) { return failure_of(producer.publish(topic, {.value = "v"}).get()); };
  EXPECT_EQ(publish("seen"), ErrorCode::unauthorized) << "it gets no producer id";
  allow(may("shop", Operation::write, Resource::topic, "mine"));
  for (int round = 0; round < 3; ++round) {
    EXPECT_EQ(publish("hidden"), ErrorCode::unauthorized);
    EXPECT_EQ(publish("seen"), ErrorCode::unauthorized);
    EXPECT_EQ(publish("mine"), ErrorCode{});
  }
  const Rule late = may("shop", Operation::write, Resource::topic, "seen");
  for (const std::int64_t offset : {0, 1}) {
    allow(late);
    EXPECT_EQ(need(producer.publish("seen", {.value = "v"}).get()).offset, offset);
    take_back(late);
    EXPECT_EQ(publish("seen"), ErrorCode::unauthorized);
  }
}

TEST_F(GuardedBroker, ASubscriberLosesOneTopicAndEndsWithTheLast) {
  topics({"a", "b", "c"});
  const Rule a = may("web", Operation::read, Resource::topic, "a"),
             b = may("web", Operation::read, Resource::topic, "b");
  const Client client = user("web", {a, b});
  EXPECT_EQ(failure_of(client.subscribe({.topics = {"a", "c"}}, 1h).get()), ErrorCode::unauthorized);
  SubscribeOptions options{.topics = {"a", "b"}, .from = Position::start()};
  options.on_notice = [this](const SubscriptionNotice& told) {
    if (told.why) heard_.add(told.partition.topic + " " + std::string(error_name(told.why->code)));
  };
  Subscriber subscriber = need(client.subscribe(options).get());
  take_back(a);
  ASSERT_TRUE(heard_.await("a unauthorized")) << heard_.text();
  broker_.stop();
  broker_.start();
  for (const char* topic : {"a", "b"}) need(owner_.producer().publish(topic, {.value = topic}).get());
  EXPECT_EQ(read(subscriber, 1), std::vector<std::string>{"b"});
  take_back(b);
  EXPECT_EQ(end_of(subscriber), ErrorCode::unauthorized);
}

TEST_F(GuardedBroker, ASubscriberLosesATopicWhileItIsAway) {
  topics({"a", "b"});
  const Rule a = may("web", Operation::read, Resource::topic, "a");
  const Client client = user("web", {a, may("web", Operation::read, Resource::topic, "b")});
  SubscribeOptions options{.topics = {"a", "b"}, .from = Position::start()};
  options.on_notice = [this](const SubscriptionNotice& told) {
    if (told.kind == SubscriptionNotice::Kind::suspended) heard_.add("away");
  };
  Subscriber subscriber = need(client.subscribe(options).get());
  write({{broker::user_key("web"), broker::encode_row(broker::User{.enabled = false})}});
  ASSERT_TRUE(heard_.await("away"));
  take_back(a);
  for (const char* topic : {"a", "b"}) need(owner_.producer().publish(topic, {.value = topic}).get());
  write({{broker::user_key("web"), broker::encode_row(broker::User())}});
  EXPECT_EQ(read(subscriber, 1), std::vector<std::string>{"b"});
}

TEST_F(GuardedBroker, AServiceContinuesWhenItsUserIsEnabledAgain) {
  add_user("prices", {may("prices", Operation::serve, Resource::service, "price")});
  const Client server =
      broker_.client({.reconnect_most = 100ms, .log = [this](LogLevel, std::string_view text) { heard_.add(text); }},
                     line("prices", "prices"));
  const Responder service =
      need(server.serve({.subject = "price"}, [](Invocation asked) { asked.reply("2.40"); }).get());
  write({{broker::user_key("prices"), broker::encode_row(broker::User{.enabled = false})}});
  ASSERT_TRUE(heard_.await("the client keeps trying")) << heard_.text();
  write({{broker::user_key("prices"), broker::encode_row(broker::User())}});
  allow(may("prices", Operation::call, Resource::service, "price"));
  EXPECT_EQ(need(server.request({.subject = "price"}).get()).body, "2.40");
}

TEST_F(GuardedBroker, AMemberOfAGroupEndsWithoutARight) {
  topics({"a"});
  const Rule topic = may("web", Operation::read, Resource::topic, "a"),
             group = may("web", Operation::read, Resource::group, "g");
  const Client client = user("web", {topic});
  const auto join = [&] { return client.subscribe({.topics = {"a"}, .group = "g"}, 1h).get(); };
  EXPECT_EQ(failure_of(join()), ErrorCode::unauthorized);
  allow(group);
  for (const Rule& rule : {topic, group}) {
    const Subscriber member = need(join());
    need(owner_.producer().publish("a", {.value = "1"}).get());
    ASSERT_FALSE(need(member.poll(60s)).empty());  // its subscription is open
    take_back(rule);
    EXPECT_EQ(end_of(member), ErrorCode::unauthorized) << rule.name;
    allow(rule);
  }
}

TEST_F(GuardedBroker, AServiceKnowsItsCallerAndHearsOfItsEnd) {
  const Rule serve = may("prices", Operation::serve, Resource::service, "price");
  const Client server = user("prices"), caller = user("shop");
  const auto echo = [](Invocation invocation) { invocation.reply(invocation.caller()); };
  EXPECT_EQ(failure_of(server.serve({.subject = "price.of"}, echo, 1h).get()), ErrorCode::unauthorized);
  allow(serve);
  const auto ended = [this](const Error& why) { heard_.add(error_name(why.code)); };
  const Responder service = need(server.serve({.subject = "price.of", .on_end = ended}, echo).get());
  EXPECT_EQ(failure_of(caller.request({.subject = "price.of"}, 1h).get()), ErrorCode::unauthorized);
  allow(may("shop", Operation::call, Resource::service, "price"));
  EXPECT_EQ(need(caller.request({.subject = "price.of"}).get()).body, "User:shop");
  take_back(serve);
  EXPECT_TRUE(heard_.await("unauthorized"));
}

TEST_F(GuardedBroker, ThePlatformIsDeniedWithoutWaiting) {
  const Client client = user("web");
  EXPECT_EQ(failure_of(client.config("orders", {}, 1h).get()), ErrorCode::unauthorized);
  EXPECT_EQ(failure_of(client.register_service({.name = "orders", .port = 80}, 1h).get()), ErrorCode::unauthorized);
  EXPECT_EQ(failure_of(client.admin().read_auth({}, 1h).get()), ErrorCode::unauthorized);
  need(owner_.admin().register_instance({.name = "orders", .port = 80, .host = "orders.example"}).get());
  EXPECT_FALSE(client.service("orders").pick());
}

TEST_F(GuardedBroker, AConfigEndsWhenItsRightGoes) {
  const Rule keys{"User:web", Resource::config, "config/", true, Operation::read};
  add_user("web", {keys});
  const Client client =
      broker_.client({.log = [this](LogLevel, std::string_view text) { heard_.add(text); }}, line("web", "web"));
  need(owner_.admin().write_config({{"config/web/pool", "4"}}).get());
  const Config config = need(client.config("web").get());
  take_back(keys);
  ASSERT_TRUE(heard_.await("not followed any more")) << heard_.text();
  EXPECT_TRUE(config.stale());
  EXPECT_EQ(need(config.get<int>("pool")), 4);
}

TEST_F(GuardedBroker, ATokenIsKeptAndLogsIn) {
  const Client client = user("shop", {may("shop", Operation::call, Resource::service, "price")});
  const std::string token = need(client.token().get());
  EXPECT_EQ(need(client.token().get()), token);
  EXPECT_NE(need(client.token("price").get()), token);
  EXPECT_EQ(failure_of(client.token("other").get()), ErrorCode::unauthorized);
  EXPECT_EQ(failure_of(owner_.token().get()), ErrorCode::unauthenticated);
  EXPECT_EQ(need(connect({"sluice://:" + token + "@" + broker_.address() + "?ca=" + pin_})).principal(), "User:shop");
}

TEST_F(ClientTest, WithoutALoginTheCallerIsAnonymous) {
  EXPECT_EQ(client_.principal(), "User:ANONYMOUS");
  const Responder service =
      need(client_.serve({.subject = "who"}, [](Invocation asked) { asked.reply(asked.caller()); }).get());
  EXPECT_EQ(need(client_.request({.subject = "who"}).get()).body, "User:ANONYMOUS");
}

TEST_F(GuardedBroker, AGatewayFollowsTheUsersOnceItHasTheRight) {
  const Client gateway = user("edge");
  add_user("anna");
  const KeyFollower follower =
      gateway.admin().follow_auth([this, view = std::make_shared<broker::AuthView>()](const KeyChanges& changes) {
        for (const ConfigEntry& entry : changes.changed) view->apply(entry.key, entry.value);
        const bool knows = view->secret_with_hash(sasl::digest(sasl::Hash::sha256, secret_of("anna"))) != nullptr;
        heard_.add(knows ? "known" : "hidden");
      });
  for (int nth = 0; nth < 100'000 && !follower.failure(); ++nth) need(gateway.admin().ping().get());
  EXPECT_EQ(follower.failure().value_or(Error()).code, ErrorCode::unauthorized);
  EXPECT_EQ(failure_of(gateway.admin().refresh_issuer("corp").get()), ErrorCode::unauthorized);
  allow(may("edge", Operation::cluster_action, Resource::cluster, std::string(broker::kClusterName)));
  EXPECT_TRUE(heard_.await("known"));
  EXPECT_FALSE(follower.failure());
  EXPECT_EQ(failure_of(gateway.admin().refresh_issuer("corp").get()), ErrorCode::not_found);
  write({{"role/admin/anna", "{}"}});
  EXPECT_TRUE(heard_.await("known\nhidden"));
  need(follower.close().get());
}

TEST_F(GuardedBroker, AWebhookKeepsItsPreviousSecret) {
  const auto secrets_of = [this](const std::string& value) {
    need(owner_.admin().write_config({{"sluice-gateway/webhook/w", value}}).get());
    return need(owner_.admin().webhook_secrets("sluice-gateway/webhook/w").get());
  };
  const auto first = secrets_of(R"({"salt":"a"})"), second = secrets_of(R"({"salt":"b","previous_salt":"a"})");
  EXPECT_EQ(first, std::vector{second.at(1)});
  EXPECT_NE(second.at(0), second.at(1));
}

}  // namespace
}  // namespace sluice::client
