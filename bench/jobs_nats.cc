// A stream of JetStream in files, with one durable pull consumer. Each worker fetches one message, and waits for the
// answer to its acknowledgement.
#include <thread>

#include "bench/jobs.h"
#include "bench/nats_calls.h"

namespace sluice::bench {
namespace {

class NatsQueue final : public JobQueue {
 public:
  explicit NatsQueue(const Target& target) : target_(target), publisher_(jetstream(connect(target, true))) {
    make_stream(target);
  }

  void publish(const NewJob& job) override {
    wanted(
        js_PublishAsync(publisher_, target_.topic.c_str(), job.body.data(), static_cast<int>(job.body.size()), nullptr),
        "publish");
  }
  void flush() override { wanted(js_PublishAsyncComplete(publisher_, nullptr), "publish"); }
  void work(OnJob on_job) override {
    natsSubscription* consumer = nullptr;
    wanted(js_PullSubscribe(&consumer, jetstream(connect(target_, true)), target_.topic.c_str(), "workers", nullptr,
                            nullptr, nullptr),
           "consumer");
    std::thread([consumer, on_job = std::move(on_job)] {
      while (true) {
        natsMsgList jobs{};
        wanted(natsSubscription_Fetch(&jobs, consumer, 1, 600'000, nullptr), "fetch");
        on_job(body_of(jobs.Msgs[0]));
        wanted(natsMsg_AckSync(jobs.Msgs[0], nullptr, nullptr), "acknowledge");
        natsMsgList_Destroy(&jobs);
      }
    }).detach();
  }

 private:
  const Target target_;
  jsCtx* publisher_;
};

}  // namespace

std::unique_ptr<JobQueue> open_job_queue(const Target& target) { return std::make_unique<NatsQueue>(target); }

}  // namespace sluice::bench
