#include "protocol/transport/web/curl/multi.h"

#include <openssl/crypto.h>

#include "protocol/base/check.h"
#include "protocol/transport/net/event_loop.h"

namespace sluice::web {
namespace {

constexpr std::size_t kMostSpareHandles = 256;
constexpr long kMostKeptConnections = 8'192;

CURLM* new_multi() {
  // libcurl would install OpenSSL's handler for exit(), which frees what other threads still use.
  static const bool kIsReady =
      OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr) == 1 && curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK;
  return kIsReady ? curl_multi_init() : nullptr;
}

}  // namespace

CurlMulti::CurlMulti(broker::EventLoop& loop)
    : sockets_(loop,
               [this](int fd, bool readable, bool writable) {
                 act(fd, (readable ? CURL_CSELECT_IN : 0) | (writable ? CURL_CSELECT_OUT : 0));
               }),
      timer_(loop, [this] { act(CURL_SOCKET_TIMEOUT, 0); }),
      multi_(new_multi()) {
  if (multi_ == nullptr) return;
  curl_multi_setopt(multi_, CURLMOPT_SOCKETFUNCTION, &on_socket);
  curl_multi_setopt(multi_, CURLMOPT_SOCKETDATA, this);
  curl_multi_setopt(multi_, CURLMOPT_TIMERFUNCTION, &on_timer);
  curl_multi_setopt(multi_, CURLMOPT_TIMERDATA, this);
  // The default follows the number of transfers, so each lull would close connections.
  curl_multi_setopt(multi_, CURLMOPT_MAXCONNECTS, kMostKeptConnections);
}

CurlMulti::~CurlMulti() {
  for (CURL* const easy : spare_) curl_easy_cleanup(easy);
  curl_multi_cleanup(multi_);
}

CURL* CurlMulti::take() {
  if (spare_.empty()) spare_.push_back(curl_easy_init());
  CURL* const easy = spare_.back();
  spare_.pop_back();
  CHECK(easy != nullptr, "libcurl has no memory");
  return easy;
}

void CurlMulti::start(CURL* easy, Ended& ended) {
  curl_easy_setopt(easy, CURLOPT_PRIVATE, &ended);
  const CURLMcode added = curl_multi_add_handle(multi_, easy);
  CHECK(added == CURLM_OK);
}

void CurlMulti::give_back(CURL* easy) {
  curl_multi_remove_handle(multi_, easy);
  if (spare_.size() == kMostSpareHandles) return curl_easy_cleanup(easy);
  curl_easy_reset(easy);
  spare_.push_back(easy);
}

int CurlMulti::on_socket(CURL*, curl_socket_t fd, int wish, void* self, void*) {
  static_cast<CurlMulti*>(self)->sockets_.set(fd, (wish & CURL_POLL_IN) != 0, (wish & CURL_POLL_OUT) != 0);
  return 0;
}

int CurlMulti::on_timer(CURLM*, long wait_ms, void* self) {
  Deadline& timer = static_cast<CurlMulti*>(self)->timer_;
  wait_ms < 0 ? timer.clear() : timer.set(Millis(wait_ms));
  return 0;
}

void CurlMulti::act(curl_socket_t fd, int events) {
  int count = 0;
  curl_multi_socket_action(multi_, fd, events, &count);
  while (const CURLMsg* const message = curl_multi_info_read(multi_, &count)) {
    void* ended = nullptr;
    curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &ended);
    (*static_cast<Ended*>(ended))(CURLcode{message->data.result});
  }
}

}  // namespace sluice::web
