// One blocking attempt of a request on an easy handle of libcurl.
// Invariants: an object's bytes go straight between the caller's memory and libcurl's buffer. All other bodies are bounded.
// Thread safety: one thread. Owner: HttpClient.
#pragma once

#include <curl/curl.h>

#include <atomic>
#include <memory>

#include "storage/s3/answers.h"
#include "storage/s3/http_message.h"

namespace sluice::broker {
class TlsClient;
}
namespace sluice::web {
struct Proxy;
}

namespace sluice::storage::s3 {

class HttpTransfer {
 public:
  struct Context {
    const broker::TlsClient* trust = nullptr;
    const web::Proxy* proxy = nullptr;
    const broker::TlsClient* proxy_trust = nullptr;
    Millis stall_timeout = {};
    const std::atomic<bool>* is_closed = nullptr;
  };

  HttpTransfer(CURL* easy, const HttpRequest& request, Context context)
      : easy_(easy), request_(request), context_(context) {}
  /// The handle keeps its connections.
  ~HttpTransfer() { curl_easy_reset(easy_); }

  /// Errors: as HttpClient::send().
  Result<HttpAnswer> run();

 private:
  template <class Value>
  void set(CURLoption option, Value value) {
    curl_easy_setopt(easy_, option, value);
  }
  long number(CURLINFO which) const;
  std::string header(const char* name) const;
  void add_header(const std::string& line);
  void set_request();
  void set_connection();

  static CURLcode on_handshake(CURL* easy, void* ssl_context, void* self);
  static std::size_t on_read(char* data, std::size_t one, std::size_t size, void* self);
  static int on_seek(void* self, curl_off_t position, int origin);
  static std::size_t on_header(char* data, std::size_t one, std::size_t size, void* self);
  static std::size_t on_body(char* data, std::size_t one, std::size_t size, void* self);
  static int on_progress(void* self, curl_off_t to_receive, curl_off_t received, curl_off_t to_send, curl_off_t sent);
  bool take_piece(std::string_view piece);
  bool is_whole_object() const;
  bool has_asked_range() const;
  Error error_of(CURLcode code) const;

  CURL* const easy_;
  const HttpRequest& request_;
  const Context context_;
  std::unique_ptr<curl_slist, void (*)(curl_slist*)> headers_{nullptr, curl_slist_free_all};
  HttpAnswer answer_;
  std::size_t sent_bytes_ = 0, head_bytes_ = 0;
  std::optional<std::uint64_t> bytes_to_skip_;  ///< it is set by the first piece of an object
  bool has_enough_ = false;
  int handshakes_ = 0;
  curl_off_t moved_bytes_ = 0;
  std::chrono::steady_clock::time_point last_move_ = std::chrono::steady_clock::now();
};

}  // namespace sluice::storage::s3
