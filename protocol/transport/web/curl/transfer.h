// One attempt of a request on an easy handle of libcurl.
//
// Invariants: libcurl looks no name up, because cancelling its look-up would wait for the name server. It reads no CAs,
// because it would do that for each connection. Thread safety: the loop's thread. Owner: a fetch.
#pragma once

#include "protocol/transport/web/curl/multi.h"
#include "protocol/transport/web/curl/proxies.h"
#include "protocol/transport/web/fetch.h"

namespace sluice::web {

/// How a transfer reaches its server.
struct Way {
  std::string address = {};  ///< of the server; empty: the proxy looks it up
  bool is_last = true;       ///< the server has no further address
  const Proxy* proxy = nullptr;
  std::vector<std::string> proxy_addresses = {};            ///< if its host is a name
  std::shared_ptr<const broker::TlsClient> proxy_tls = {};  ///< if it speaks https
};

class CurlTransfer {
 public:
  /// `done` is called once, in a turn of its own, and may destroy the transfer. The references must outlive the transfer.
  CurlTransfer(Clock& clock, CurlMulti& multi, const FetchRequest& request, const Way& way, FetchDone done);
  ~CurlTransfer() { multi_.give_back(easy_); }

  /// After a failure: whether no connection to the server came about, so that another address may work.
  bool was_unreachable() const { return was_unreachable_; }

 private:
  using List = std::unique_ptr<curl_slist, void (*)(curl_slist*)>;

  template <class Value>
  void set(CURLoption option, Value value) {
    curl_easy_setopt(easy_, option, value);
  }
  long number(CURLINFO which) const;
  static void append(List& list, const std::string& line);
  void set_request();
  void set_way();

  static CURLcode on_handshake(CURL* easy, void* ssl_context, void* self);
  static std::size_t on_header(char* data, std::size_t one, std::size_t size, void* self);
  static std::size_t on_body(char* data, std::size_t one, std::size_t size, void* self);
  bool take_line(std::string_view line);
  bool take_piece(std::string_view piece);
  void on_end(CURLcode code);
  /// Empty: the proxy has done its part.
  std::string fault_of_proxy(CURLcode code) const;
  FetchFailure failure_of(CURLcode code) const;
  /// Only the first outcome counts.
  void finish(FetchOutcome outcome);
  void give_up(FetchFailure failure) { finish(tl::unexpected(std::move(failure))); }

  CurlMulti& multi_;
  const FetchRequest& request_;
  const Way& way_;
  FetchDone done_;
  CURL* const easy_;
  List fields_{nullptr, curl_slist_free_all}, connect_to_{nullptr, curl_slist_free_all},
      resolve_{nullptr, curl_slist_free_all};
  CurlMulti::Ended ended_;
  Fetched answer_;
  std::size_t head_bytes_ = 0;
  int handshakes_ = 0;
  bool was_unreachable_ = false;
  std::optional<FetchOutcome> outcome_;
  Deadline report_;
};

}  // namespace sluice::web
