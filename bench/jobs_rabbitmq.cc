// A quorum queue of RabbitMQ, through rabbitmq-c. AMQP has no answer to an acknowledgement. With a prefetch of 1, the
// next delivery confirms it.
#if __has_include(<rabbitmq-c/tcp_socket.h>)
#include <rabbitmq-c/tcp_socket.h>
#else
#include <amqp_tcp_socket.h>
#endif

#include <thread>

#include "bench/jobs.h"

namespace sluice::bench {
namespace {

constexpr amqp_channel_t kChannel = 1;

void wanted(bool succeeded, std::string_view call) {
  if (!succeeded) void_run(fmt::format("RabbitMQ has refused {}", call));
}
void wanted(const amqp_rpc_reply_t& reply, std::string_view call) {
  wanted(reply.reply_type == AMQP_RESPONSE_NORMAL, call);
}

amqp_connection_state_t connect(const Target& target) {
  amqp_connection_state_t connection = amqp_new_connection();
  wanted(amqp_socket_open(amqp_tcp_socket_new(connection), "127.0.0.1", static_cast<int>(target.port)) == 0,
         "the connection");
  wanted(amqp_login(connection, "/", 0, AMQP_DEFAULT_FRAME_SIZE, 0, AMQP_SASL_METHOD_PLAIN, "guest", "guest"),
         "the login");
  wanted(amqp_channel_open(connection, kChannel) != nullptr, "channel.open");
  return connection;
}

class QuorumQueue final : public JobQueue {
 public:
  explicit QuorumQueue(const Target& target) : target_(target), publisher_(connect(target)) {
    amqp_table_entry_t type{amqp_cstring_bytes("x-queue-type"),
                            {AMQP_FIELD_KIND_UTF8, {.bytes = amqp_cstring_bytes("quorum")}}};
    wanted(amqp_queue_declare(publisher_, kChannel, name(), 0, /*durable=*/1, 0, 0, {1, &type}) != nullptr,
           "queue.declare");
    wanted(amqp_confirm_select(publisher_, kChannel) != nullptr, "confirm.select");
  }

  void publish(const NewJob& job) override {
    std::string body(job.body);
    wanted(amqp_basic_publish(publisher_, kChannel, amqp_empty_bytes, name(), 0, 0, nullptr,
                              {body.size(), body.data()}) == 0,
           "basic.publish");
    ++published_;
  }
  void flush() override {
    while (confirmed_ < published_) {
      amqp_method_t confirm{};
      wanted(amqp_simple_wait_method(publisher_, kChannel, AMQP_BASIC_ACK_METHOD, &confirm) == 0, "a message");
      confirmed_ = static_cast<amqp_basic_ack_t*>(confirm.decoded)->delivery_tag;
      amqp_maybe_release_buffers(publisher_);
    }
  }
  void work(OnJob on_job) override {
    amqp_connection_state_t connection = connect(target_);
    wanted(amqp_basic_qos(connection, kChannel, 0, /*prefetch_count=*/1, 0) != nullptr, "basic.qos");
    wanted(amqp_basic_consume(connection, kChannel, name(), amqp_empty_bytes, 0, 0, 0, amqp_empty_table) != nullptr,
           "basic.consume");
    std::thread([connection, on_job = std::move(on_job)] {
      while (true) {
        amqp_envelope_t job{};
        wanted(amqp_consume_message(connection, &job, nullptr, 0), "a delivery");
        on_job({static_cast<const char*>(job.message.body.bytes), job.message.body.len});
        wanted(amqp_basic_ack(connection, kChannel, job.delivery_tag, 0) == 0, "basic.ack");
        amqp_destroy_envelope(&job);
        amqp_maybe_release_buffers(connection);
      }
    }).detach();
  }

 private:
  amqp_bytes_t name() const { return amqp_cstring_bytes(target_.topic.c_str()); }

  const Target target_;
  amqp_connection_state_t publisher_;
  std::uint64_t published_ = 0, confirmed_ = 0;
};

}  // namespace

std::unique_ptr<JobQueue> open_job_queue(const Target& target) { return std::make_unique<QuorumQueue>(target); }

}  // namespace sluice::bench
