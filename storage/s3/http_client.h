// Sends blocking requests over kept connections, and repeats those that fail for a passing reason.
// Invariants: it follows no redirect. It keeps one handle of libcurl for each thread that has called at the same time.
// Thread safety: any thread. Owner: the store.
#pragma once

#include <atomic>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <vector>

#include "protocol/transport/web/curl/proxies.h"
#include "storage/s3/http_message.h"
#include "storage/s3/s3_store.h"

namespace sluice::broker {
class TlsClient;
}

namespace sluice::storage::s3 {

class HttpClient {
 public:
  using Trust = std::shared_ptr<const broker::TlsClient>;

  /// Errors: config.
  static Result<std::unique_ptr<HttpClient>> make(const S3Options& options);
  HttpClient(const S3Options& options, Trust trust, Trust system_trust);

  /// An answer may have any status. Errors: io_error, timed_out, too_large, config, shutting_down.
  Result<HttpAnswer> send(const HttpRequest& request);
  /// Ends present requests within about a second, and refuses later ones.
  void close();

 private:
  using Handle = std::unique_ptr<void, void (*)(void*)>;

  Result<HttpAnswer> attempt(const HttpRequest& request);
  Handle take_handle();

  const Millis stall_timeout_, first_retry_pause_;
  const web::Proxies proxies_;
  const Trust trust_, system_trust_;
  std::atomic<bool> is_closed_ = false;
  std::mutex mutex_;  ///< guards `idle_`, and the change of `is_closed_`
  std::condition_variable closing_;
  std::vector<Handle> idle_;
};

}  // namespace sluice::storage::s3
