// A multi handle of libcurl on an event loop. It keeps connections and easy handles for later transfers.
// Thread safety: the loop's thread. Owner: the real Fetcher, together with the fetches that use it.
#pragma once

#include <curl/curl.h>

#include <vector>

#include "protocol/base/deadline.h"
#include "protocol/transport/net/socket_watch.h"

namespace sluice::web {

class CurlMulti {
 public:
  /// It may give its own handle back, but must not destroy the multi handle.
  using Ended = UniqueFunction<void(CURLcode)>;

  explicit CurlMulti(broker::EventLoop& loop);
  ~CurlMulti();

  /// False: the process had no descriptor left.
  bool works() const { return multi_ != nullptr && sockets_.works(); }
  /// Returns an easy handle with the default options.
  CURL* take();
  /// `ended` must live until give_back(). It is not called inside this call.
  void start(CURL* easy, Ended& ended);
  /// Cancels the handle's transfer, if that is still under way. Not inside a callback of libcurl.
  void give_back(CURL* easy);

 private:
  static int on_socket(CURL* easy, curl_socket_t fd, int wish, void* self, void* of_socket);
  static int on_timer(CURLM* multi, long wait_ms, void* self);
  void act(curl_socket_t fd, int events);

  broker::SocketWatch sockets_;
  Deadline timer_;
  CURLM* const multi_;
  std::vector<CURL*> spare_;
};

}  // namespace sluice::web
