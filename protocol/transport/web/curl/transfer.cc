#include "protocol/transport/web/curl/transfer.h"

#include <fmt/format.h>

#include <cerrno>
#include <system_error>

#include "protocol/base/check.h"
#include "protocol/transport/net/tls.h"

namespace sluice::web {
namespace {

constexpr std::size_t kMostAnswerHeadBytes = 64U << 10;
/// A server may close an idle connection just as a request arrives. Servers wait longer than this.
constexpr long kLongestIdleSeconds = 1;
constexpr long kSecondsForAnAddress = 5;
constexpr long kProxyWantsLogin = 407;

}  // namespace

CurlTransfer::CurlTransfer(Clock& clock, CurlMulti& multi, const FetchRequest& request, const Way& way, FetchDone done)
    : multi_(multi),
      request_(request),
      way_(way),
      done_(std::move(done)),
      easy_(multi.take()),
      ended_([this](CURLcode code) { on_end(code); }),
      report_(clock, [this] { std::exchange(done_, nullptr)(FetchOutcome(std::move(*outcome_))); }) {
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_HEADERFUNCTION, &on_header);
  set(CURLOPT_HEADERDATA, this);
  set(CURLOPT_WRITEFUNCTION, &on_body);
  set(CURLOPT_WRITEDATA, this);
  set(CURLOPT_SSL_CTX_FUNCTION, &on_handshake);
  set(CURLOPT_SSL_CTX_DATA, this);
  for (const CURLoption option : {CURLOPT_CAINFO, CURLOPT_CAPATH, CURLOPT_PROXY_CAINFO, CURLOPT_PROXY_CAPATH})
    set(option, nullptr);
  set_request();
  set_way();
  multi_.start(easy_, ended_);
}

long CurlTransfer::number(CURLINFO which) const {
  long value = 0;
  curl_easy_getinfo(easy_, which, &value);
  return value;
}

void CurlTransfer::append(List& list, const std::string& line) {
  list.reset(curl_slist_append(list.release(), line.c_str()));
  CHECK(list != nullptr, "libcurl has no memory");
}

void CurlTransfer::set_request() {
  const Url& url = request_.url;
  set(CURLOPT_URL, ((url.https ? "https://" : "http://") + url.authority() + url.target).c_str());
  set(CURLOPT_PATH_AS_IS, 1L);
  set(CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
  set(CURLOPT_USERAGENT, "Sluice");
  if (request_.method == "HEAD") {
    set(CURLOPT_NOBODY, 1L);
  } else if (request_.method != "GET") {
    set(CURLOPT_CUSTOMREQUEST, request_.method.c_str());
    set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request_.body.size()));
    set(CURLOPT_POSTFIELDS, request_.body.empty() ? "" : &request_.body.front());
  }
  // For libcurl, `name;` is an empty field, and `name:` removes a field of its own.
  for (const auto [name, value] : request_.fields)
    append(fields_, trimmed(value).empty() ? fmt::format("{};", name) : fmt::format("{}: {}", name, value));
  for (const std::string_view name : {"accept", "content-type", "expect"})
    if (!request_.fields.get(name)) append(fields_, std::string(name) + ":");
  set(CURLOPT_HTTPHEADER, fields_.get());
}

void CurlTransfer::set_way() {
  set(CURLOPT_MAXAGE_CONN, kLongestIdleSeconds);
  if (!way_.is_last) set(CURLOPT_CONNECTTIMEOUT, kSecondsForAnAddress);
  if (!way_.address.empty()) append(connect_to_, "::" + bracketed(way_.address) + ":");
  set(CURLOPT_CONNECT_TO, connect_to_.get());
  // The empty texts keep libcurl from reading the environment.
  set(CURLOPT_NOPROXY, "");
  set(CURLOPT_PROXY, way_.proxy != nullptr ? way_.proxy->url.c_str() : "");
  set(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
  set(CURLOPT_SOCKS5_AUTH, CURLAUTH_BASIC);  // GSS-API would block
  if (way_.proxy != nullptr && !way_.proxy_addresses.empty()) {
    std::string entry = fmt::format("{}:{}:", way_.proxy->place->host, way_.proxy->place->port);
    for (const std::string& address : way_.proxy_addresses) entry += bracketed(address) + ",";
    entry.pop_back();
    append(resolve_, entry);
  }
  set(CURLOPT_RESOLVE,
      resolve_.get());  // also without one, because a reset handle can keep the list of a cancelled transfer
}

// ---- The answer ----

/// A transfer makes at most one connection, and the handshake with a proxy comes first.
CURLcode CurlTransfer::on_handshake(CURL*, void* ssl_context, void* self) {
  auto& transfer = *static_cast<CurlTransfer*>(self);
  const bool is_proxy = ++transfer.handshakes_ == 1 && transfer.way_.proxy_tls;
  const auto& tls = is_proxy ? transfer.way_.proxy_tls : transfer.request_.tls;
  return tls && tls->lend_trust(ssl_context) ? CURLE_OK : CURLE_SSL_CONNECT_ERROR;
}

std::size_t CurlTransfer::on_header(char* data, std::size_t, std::size_t size, void* self) {
  return static_cast<CurlTransfer*>(self)->take_line({data, size}) ? size : 0;
}

std::size_t CurlTransfer::on_body(char* data, std::size_t, std::size_t size, void* self) {
  return static_cast<CurlTransfer*>(self)->take_piece({data, size}) ? size : 0;
}

bool CurlTransfer::take_line(std::string_view line) {
  head_bytes_ += line.size();
  if (head_bytes_ > kMostAnswerHeadBytes) {
    give_up({FetchFailure::Cause::too_large, "the answer's head has more than 64 KiB"});
    return false;
  }
  if (answer_.status >= 200) return true;  // a trailer
  line = line.substr(0, line.find_first_of("\r\n"));
  if (const std::size_t colon = line.find(':'); colon != std::string_view::npos)
    answer_.fields.add(line.substr(0, colon), trimmed(line.substr(colon + 1)));
  if (!line.empty()) return true;
  answer_.status = static_cast<int>(number(CURLINFO_RESPONSE_CODE));
  if (answer_.status == kProxyWantsLogin && way_.proxy != nullptr && !request_.url.https) return false;
  if (answer_.status < 200)
    answer_.fields.clear();
  else if (request_.most_body_bytes == 0)  // the connection stays if the body ends before the report
    finish(Fetched{answer_.status, std::exchange(answer_.fields, {})});
  return true;
}

bool CurlTransfer::take_piece(std::string_view piece) {
  const std::size_t most = request_.most_body_bytes;
  if (most == 0) return true;
  if (piece.size() > most - answer_.body.size()) {
    give_up({FetchFailure::Cause::too_large, fmt::format("the answer has more than {} bytes", most)});
    return false;
  }
  answer_.body += piece;
  return true;
}

void CurlTransfer::on_end(CURLcode code) {
  if (outcome_) return;
  if (code == CURLE_OK && answer_.status >= 200) return finish(std::move(answer_));
  const long tunnel = number(CURLINFO_HTTP_CONNECTCODE);
  was_unreachable_ = code == CURLE_COULDNT_CONNECT || code == CURLE_OPERATION_TIMEDOUT || code == CURLE_PROXY ||
                     (tunnel >= 300 && tunnel != kProxyWantsLogin);
  const std::string fault = way_.proxy != nullptr ? fault_of_proxy(code) : "";
  if (fault.empty()) return give_up(failure_of(code));
  const bool may_want_name = tunnel == 403 && !way_.address.empty() && !IpAddress::parse(request_.url.host);
  give_up({may_want_name ? FetchFailure::Cause::unchecked_name : FetchFailure::Cause::proxy,
           fmt::format("the proxy of {} {}", way_.proxy->variable, fault)});
}

std::string CurlTransfer::fault_of_proxy(CURLcode code) const {
  const long tunnel = number(CURLINFO_HTTP_CONNECTCODE);
  // Tinyproxy answers a wrong password with 401.
  if (tunnel == kProxyWantsLogin || tunnel == 401 || answer_.status == kProxyWantsLogin ||
      number(CURLINFO_PROXY_ERROR) == CURLPX_USER_REJECTED)
    return "needs a valid login. Put USER:PASSWORD@ before its host";
  if (tunnel >= 300) return fmt::format("refuses the tunnel with the status {}", tunnel);
  if (code == CURLE_COULDNT_CONNECT || code == CURLE_COULDNT_RESOLVE_PROXY) return "can't be reached";
  if (code == CURLE_PROXY) return "refuses the tunnel";
  if (way_.proxy_tls && handshakes_ == 1) {
    if (code == CURLE_PEER_FAILED_VERIFICATION) return "has a certificate that this system does not accept";
    if (code == CURLE_SSL_CONNECT_ERROR) return "does not answer with TLS. Most proxies need http:// there";
  }
  return {};
}

/// libcurl's detailed messages can quote a URL, so only its fixed texts are used.
FetchFailure CurlTransfer::failure_of(CURLcode code) const {
  using Why = FetchFailure::Cause;
  const Url& url = request_.url;
  switch (code) {
    case CURLE_COULDNT_CONNECT: {
      const int error = static_cast<int>(number(CURLINFO_OS_ERRNO));
      return {error == ECONNREFUSED ? Why::refused : Why::connection,
              fmt::format("connecting to {}: {}", url.authority(),
                          error != 0 ? std::generic_category().message(error) : "the system gave no socket")};
    }
    case CURLE_OPERATION_TIMEDOUT: return {Why::timed_out, url.authority() + " did not accept a connection in time"};
    case CURLE_PEER_FAILED_VERIFICATION:
      return {Why::certificate, fmt::format("the certificate of {} {}", url.authority(),
                                            request_.tls->objection(number(CURLINFO_SSL_VERIFYRESULT), url.host))};
    case CURLE_SSL_CONNECT_ERROR:
      return {Why::handshake,
              fmt::format("the TLS handshake with {} failed. Check the port, and that the server has TLS 1.2 or 1.3",
                          url.authority())};
    case CURLE_OK:
    case CURLE_UNSUPPORTED_PROTOCOL:
    case CURLE_WEIRD_SERVER_REPLY: return {Why::not_http, "the server's answer is not HTTP"};
    case CURLE_GOT_NOTHING:
    case CURLE_PARTIAL_FILE: return {Why::connection, "the server closed the connection"};
    default: return {Why::connection, fmt::format("the request has failed: {}", curl_easy_strerror(code))};
  }
}

void CurlTransfer::finish(FetchOutcome outcome) {
  if (outcome_) return;
  outcome_ = std::move(outcome);
  report_.set({});
}

}  // namespace sluice::web
