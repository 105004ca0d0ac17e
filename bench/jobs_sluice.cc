// A queue of Sluice, through libsluice with its defaults. The topic must exist.
#include <sluice/worker.h>

#include <vector>

#include "bench/jobs.h"
#include "bench/sluice_calls.h"

namespace sluice::bench {
namespace {

void check_confirmed(const Result<void>& confirmed) {
  if (!confirmed) end(confirmed.error());
}

class SluiceQueue final : public JobQueue {
 public:
  explicit SluiceQueue(const Target& target)
      : target_(target), clients_{connect(target)}, producer_(clients_[0].producer()) {}

  void publish(const NewJob& job) override {
    Message message{.value = job.body, .due_ms = job.due_ms};
    if (!job.key.empty()) message.key = job.key;
    check_confirmed(producer_.send(target_.topic, message));
  }
  void flush() override { check_confirmed(producer_.flush().get()); }
  void work(OnJob on_job) override {
    auto handler = [on_job = std::move(on_job)](const Job& job) {
      on_job(job.record().value.value_or(""));
      job.done(&check_confirmed);
    };
    const Client& client = clients_.emplace_back(connect(target_));
    wanted(client.work({.topics = {target_.topic}, .queue = target_.topic}, std::move(handler)).get());
  }

 private:
  const Target target_;
  std::vector<Client> clients_;
  Producer producer_;
};

}  // namespace

std::unique_ptr<JobQueue> open_job_queue(const Target& target) { return std::make_unique<SluiceQueue>(target); }

}  // namespace sluice::bench
