// The load's side of Sluice, which uses libsluice with its defaults.
#include <fmt/format.h>
#include <sluice/client.h>

#include <cstdlib>
#include <mutex>
#include <vector>

#include "bench/messaging.h"
#include "bench/sluice_calls.h"

namespace sluice::bench {
namespace {

class SluicePublisher final : public Publisher {
 public:
  SluicePublisher(const Target& target, Messaging::Publish how)
      : topic_(target.topic), how_(how), client_(connect(target)) {
    ProducerOptions options;
    if (how == Messaging::Publish::forget) options.acks = Acks::none;
    if (how == Messaging::Publish::durable_unwaited)
      options.on_delivery = [](const DeliveryReport& report) {
        if (report.error) end(*report.error);
      };
    producer_ = client_.producer(std::move(options));
  }
  void publish(std::string_view message) override {
    if (how_ == Messaging::Publish::durable) {
      wanted(producer_.publish(topic_, {.value = message}).get());
    } else if (auto sent = producer_.send(topic_, {.value = message}); !sent) {
      end(sent.error());
    }
  }

 private:
  const std::string topic_;
  const Messaging::Publish how_;
  Client client_;
  Producer producer_;
};

class SluiceCaller final : public Caller {
 public:
  explicit SluiceCaller(const Target& target) : subject_(target.topic), client_(connect(target)) {}
  std::string ask(std::string_view body) override {
    return wanted(client_.request({.subject = subject_, .body = std::string(body)}).get()).body;
  }
  void on_reply(std::function<void(std::uint32_t, std::string_view)> call) override { on_reply_ = std::move(call); }
  void send(std::uint32_t slot, std::string_view body) override {
    client_.request({.subject = subject_, .body = std::string(body)}).then([this, slot](Result<Reply> reply) {
      on_reply_(slot, wanted(std::move(reply)).body);
    });
  }

 private:
  const std::string subject_;
  Client client_;
  std::function<void(std::uint32_t, std::string_view)> on_reply_;
};

class SluiceMessaging final : public Messaging {
 public:
  explicit SluiceMessaging(const Target& target) : target_(target) {}

  void make_topic(bool durable) override {
    Client client = connect(target_);
    TopicSpec spec{.name = target_.topic};
    if (!durable) spec.settings.push_back({"storage", "memory"});
    wanted(client.admin().create_topic(std::move(spec)).get());
  }
  void subscribe(OnMessage on_message) override {
    Client client = connect(target_);
    SubscribeOptions options;
    options.topics = {target_.topic};
    options.from = Position::start();
    options.on_batch = [on_message = std::move(on_message)](Batch batch) {
      for (const Record& record : batch) on_message(*record.value);
    };
    subscribers_.push_back(wanted(client.subscribe(std::move(options)).get()));
    clients_.push_back(std::move(client));
  }
  std::unique_ptr<Publisher> publisher(Publish how) override { return std::make_unique<SluicePublisher>(target_, how); }
  void serve() override {
    Client client = connect(target_);
    responders_.push_back(wanted(client
                                     .serve({.subject = target_.topic},
                                            [](Invocation invocation) {
                                              const std::string body(invocation.body());
                                              invocation.reply(body);
                                            })
                                     .get()));
    clients_.push_back(std::move(client));
  }
  std::unique_ptr<Caller> caller() override { return std::make_unique<SluiceCaller>(target_); }

 private:
  const Target target_;
  std::vector<Client> clients_;
  std::vector<Subscriber> subscribers_;
  std::vector<Responder> responders_;
};

}  // namespace

std::unique_ptr<Messaging> open_messaging(const Target& target) { return std::make_unique<SluiceMessaging>(target); }

}  // namespace sluice::bench
