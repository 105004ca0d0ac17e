#include "storage/s3/http_client.h"

#include <openssl/crypto.h>

#include "protocol/transport/net/tls.h"
#include "storage/s3/http_transfer.h"
#include "storage/s3/refusals.h"

namespace sluice::storage::s3 {

Result<std::unique_ptr<HttpClient>> HttpClient::make(const S3Options& options) {
  // libcurl would install OpenSSL's handler for exit(), which frees what other threads still use.
  static const bool kIsReady =
      OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr) == 1 && curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK;
  if (!kIsReady) return fail(Errc::config, "libcurl can't start. Check the system's configuration of OpenSSL");
  const auto system = broker::TlsClient::make({});
  if (!system) return fail(system.error());
  const auto trust =
      options.ca_file.empty() ? system : broker::TlsClient::make({broker::TlsTrust::Kind::file, options.ca_file});
  if (!trust) return fail("archive.ca_file", trust.error());
  return std::make_unique<HttpClient>(options, *trust, *system);
}

HttpClient::HttpClient(const S3Options& options, Trust trust, Trust system_trust)
    : stall_timeout_(options.stall_timeout),
      first_retry_pause_(options.first_retry_pause),
      proxies_(options.variable),
      trust_(std::move(trust)),
      system_trust_(std::move(system_trust)) {}

/// A request that has timed out is not repeated, because its caller has waited long already.
Result<HttpAnswer> HttpClient::send(const HttpRequest& request) {
  constexpr int kMostAttempts = 4;
  Millis pause = first_retry_pause_;
  for (int attempts = 1;; ++attempts, pause *= 3) {
    auto answer = attempt(request);
    const bool may_pass = answer ? is_worth_repeating(*answer) : answer.error().code == Errc::io_error;
    if (!may_pass || attempts == kMostAttempts) return answer;
    std::unique_lock lock(mutex_);
    closing_.wait_for(lock, pause, [this] { return is_closed_.load(); });
  }
}

void HttpClient::close() {
  const std::scoped_lock lock(mutex_);
  is_closed_ = true;
  closing_.notify_all();
}

Result<HttpAnswer> HttpClient::attempt(const HttpRequest& request) {
  if (is_closed_) return fail(Errc::shutting_down, "the store is closed");
  HttpTransfer::Context context{.trust = trust_.get(), .stall_timeout = stall_timeout_, .is_closed = &is_closed_};
  if (request.may_use_proxy) context.proxy = proxies_.choose(request.url);
  if (context.proxy != nullptr) {
    const std::optional<web::Url>& place = context.proxy->place;
    if (!place)
      return fail(Errc::config, context.proxy->variable +
                                    " names no proxy. Write http://HOST:PORT, or the same with https:// or socks5://");
    if (place->https) context.proxy_trust = system_trust_.get();
  }
  Handle handle = take_handle();
  CHECK(handle != nullptr, "libcurl has no memory");
  auto answer = HttpTransfer(handle.get(), request, context).run();
  const std::scoped_lock lock(mutex_);
  // After a refused upload, the server may still wait for the body on that connection.
  if (answer && (answer->is_success() || request.body.empty())) idle_.push_back(std::move(handle));
  return answer;
}

HttpClient::Handle HttpClient::take_handle() {
  const std::scoped_lock lock(mutex_);
  if (idle_.empty()) return {curl_easy_init(), curl_easy_cleanup};
  Handle handle = std::move(idle_.back());
  idle_.pop_back();
  return handle;
}

}  // namespace sluice::storage::s3
