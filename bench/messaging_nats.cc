// The load's side of a nats-server. It uses nats.c with its defaults, except for SendAsap on the
// connections for requests. Durable topics are JetStream streams in files, which an ordered consumer reads.
#include <fmt/format.h>
#include <nats/nats.h>

#include <charconv>
#include <cstdlib>

#include "bench/messaging.h"
#include "bench/nats_calls.h"

namespace sluice::bench {
namespace {

void on_message(natsConnection*, natsSubscription*, natsMsg* message, void* call) {
  (*static_cast<Messaging::OnMessage*>(call))(body_of(message));
  natsMsg_Destroy(message);
}
void on_request(natsConnection* connection, natsSubscription*, natsMsg* message, void*) {
  wanted(natsConnection_Publish(connection, natsMsg_GetReply(message), natsMsg_GetData(message),
                                natsMsg_GetDataLength(message)),
         "reply");
  natsMsg_Destroy(message);
}

class NatsPublisher final : public Publisher {
 public:
  NatsPublisher(const Target& target, Messaging::Publish how)
      : topic_(target.topic),
        connection_(connect(target, false)),
        js_(how == Messaging::Publish::forget ? nullptr : jetstream(connection_)) {
    if (how == Messaging::Publish::durable_unwaited) {
      fmt::print(stderr, "durable publishing that is not waited for is measured against the floor, not this peer\n");
      std::_Exit(2);
    }
  }
  void publish(std::string_view message) override {
    const int size = static_cast<int>(message.size());
    if (js_) {
      jsPubAck* kept = nullptr;
      wanted(js_Publish(&kept, js_, topic_.c_str(), message.data(), size, nullptr, nullptr), "publish");
      jsPubAck_Destroy(kept);
    } else {
      wanted(natsConnection_Publish(connection_, topic_.c_str(), message.data(), size), "publish");
    }
  }

 private:
  const std::string topic_;
  natsConnection* connection_;
  jsCtx* js_;
};

/// send() uses the idiomatic way for many requests at a time: one subscription to an inbox for all replies.
class NatsCaller final : public Caller {
 public:
  explicit NatsCaller(const Target& target) : subject_(target.topic), connection_(connect(target, true)) {
    natsInbox* inbox = nullptr;
    wanted(natsInbox_Create(&inbox), "inbox");
    inbox_ = std::string(inbox) + ".";
    natsInbox_Destroy(inbox);
  }
  std::string ask(std::string_view body) override {
    natsMsg* reply = nullptr;
    wanted(natsConnection_Request(&reply, connection_, subject_.c_str(), body.data(), static_cast<int>(body.size()),
                                  30'000),
           "request");
    std::string copy(body_of(reply));
    natsMsg_Destroy(reply);
    return copy;
  }
  void on_reply(std::function<void(std::uint32_t, std::string_view)> call) override {
    on_reply_ = std::move(call);
    natsSubscription* subscription = nullptr;
    wanted(natsConnection_Subscribe(&subscription, connection_, (inbox_ + "*").c_str(), &NatsCaller::take, this),
           "inbox");
    wanted(natsConnection_Flush(connection_), "flush");
  }
  void send(std::uint32_t slot, std::string_view body) override {
    const std::string reply_to = inbox_ + std::to_string(slot);
    wanted(natsConnection_PublishRequest(connection_, subject_.c_str(), reply_to.c_str(), body.data(),
                                         static_cast<int>(body.size())),
           "request");
  }

 private:
  static void take(natsConnection*, natsSubscription*, natsMsg* message, void* self) {
    auto* caller = static_cast<NatsCaller*>(self);
    const std::string_view digits = std::string_view(natsMsg_GetSubject(message)).substr(caller->inbox_.size());
    std::uint32_t slot = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), slot);
    caller->on_reply_(slot, body_of(message));
    natsMsg_Destroy(message);
  }
  const std::string subject_;
  natsConnection* connection_;
  std::string inbox_;
  std::function<void(std::uint32_t, std::string_view)> on_reply_;
};

class NatsMessaging final : public Messaging {
 public:
  explicit NatsMessaging(const Target& target) : target_(target) {}

  void make_topic(bool durable) override {
    if (!(durable_ = durable)) return;  // NATS subjects need not be created
    make_stream(target_);
  }
  void subscribe(OnMessage call) override {
    auto* kept = new OnMessage(std::move(call));  // kept until the process ends
    natsConnection* connection = connect(target_, false);
    natsSubscription* subscription = nullptr;
    if (durable_) {
      jsSubOptions options;
      wanted(jsSubOptions_Init(&options), "subscribe");
      options.Ordered = true;
      wanted(js_Subscribe(&subscription, jetstream(connection), target_.topic.c_str(), &on_message, kept, nullptr,
                          &options, nullptr),
             "subscribe");
    } else {
      wanted(natsConnection_Subscribe(&subscription, connection, target_.topic.c_str(), &on_message, kept),
             "subscribe");
    }
    wanted(natsConnection_Flush(connection), "flush");
  }
  std::unique_ptr<Publisher> publisher(Publish how) override { return std::make_unique<NatsPublisher>(target_, how); }
  void serve() override {
    natsConnection* connection = connect(target_, true);
    natsSubscription* subscription = nullptr;
    wanted(natsConnection_Subscribe(&subscription, connection, target_.topic.c_str(), &on_request, nullptr), "serve");
    wanted(natsConnection_Flush(connection), "flush");
  }
  std::unique_ptr<Caller> caller() override { return std::make_unique<NatsCaller>(target_); }

 private:
  const Target target_;
  bool durable_ = false;
};

}  // namespace

std::unique_ptr<Messaging> open_messaging(const Target& target) { return std::make_unique<NatsMessaging>(target); }

}  // namespace sluice::bench
