#include "storage/s3/http_transfer.h"

#include <fmt/format.h>
#include <openssl/x509.h>

#include <system_error>

#include "protocol/transport/net/tls.h"
#include "protocol/transport/web/curl/proxies.h"
#include "storage/s3/signature.h"

namespace sluice::storage::s3 {
namespace {

constexpr std::size_t kMostHeadBytes = 64U << 10;
/// A page of a listing has 1,000 keys of at most 1 KiB.
constexpr std::size_t kMostTextBytes = 8U << 20;
constexpr long kBufferBytes = 512L << 10;
/// AWS closes an idle connection after about 20 s.
constexpr long kLongestIdleSeconds = 15;
/// A transfer that trickles never stalls, so it also has a deadline that follows from this rate.
constexpr std::size_t kLeastBytesPerMs = 16;

}  // namespace

Result<HttpAnswer> HttpTransfer::run() {
  set_request();
  set_connection();
  for (const CURLoption data : {CURLOPT_READDATA, CURLOPT_SEEKDATA, CURLOPT_HEADERDATA, CURLOPT_WRITEDATA,
                                CURLOPT_XFERINFODATA, CURLOPT_SSL_CTX_DATA})
    set(data, this);
  set(CURLOPT_READFUNCTION, &on_read);
  set(CURLOPT_SEEKFUNCTION, &on_seek);
  set(CURLOPT_HEADERFUNCTION, &on_header);
  set(CURLOPT_WRITEFUNCTION, &on_body);
  set(CURLOPT_XFERINFOFUNCTION, &on_progress);
  set(CURLOPT_SSL_CTX_FUNCTION, &on_handshake);
  set(CURLOPT_NOPROGRESS, 0L);
  if (const CURLcode code = curl_easy_perform(easy_); code != CURLE_OK && !has_enough_) return fail(error_of(code));
  answer_.status = number(CURLINFO_RESPONSE_CODE);
  answer_.etag = header("etag");
  answer_.bucket_region = header("x-amz-bucket-region");
  if (answer_.is_success() && !request_.into.empty() && !is_whole_object() && !has_asked_range())
    return fail(Errc::io_error,
                request_.url.authority() +
                    " has sent another range than the requested one. Check the server and any cache before it");
  return std::move(answer_);
}

long HttpTransfer::number(CURLINFO which) const {
  long value = 0;
  curl_easy_getinfo(easy_, which, &value);
  return value;
}

std::string HttpTransfer::header(const char* name) const {
  curl_header* found = nullptr;
  return curl_easy_header(easy_, name, 0, CURLH_HEADER, -1, &found) == CURLHE_OK ? found->value : "";
}

void HttpTransfer::add_header(const std::string& line) {
  headers_.reset(curl_slist_append(headers_.release(), line.c_str()));
  CHECK(headers_ != nullptr, "libcurl has no memory");
}

void HttpTransfer::set_request() {
  const web::Url& url = request_.url;
  set(CURLOPT_URL, ((url.https ? "https://" : "http://") + url.authority() + url.target).c_str());
  set(CURLOPT_PATH_AS_IS, 1L);
  set(CURLOPT_USERAGENT, "Sluice");
  set(CURLOPT_CUSTOMREQUEST, request_.method.c_str());
  if (!request_.body.empty() && request_.method == "PUT") {
    set(CURLOPT_UPLOAD, 1L);
    set(CURLOPT_INFILESIZE_LARGE, static_cast<curl_off_t>(request_.body.size()));
  } else if (request_.method == "PUT" || request_.method == "POST") {  // these don't wait for `100 Continue`
    set(CURLOPT_POST, 1L);
    set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request_.body.size()));
  }
  const bool is_signed = !request_.signer.key_id.empty();
  for (const std::string& line : is_signed ? signed_headers(request_, std::time(nullptr)) : request_.headers)
    add_header(line);
  if (!request_.into.empty())
    add_header(fmt::format("range: bytes={}-{}", request_.position, request_.position + request_.into.size() - 1));
  set(CURLOPT_HTTPHEADER, headers_.get());
}

void HttpTransfer::set_connection() {
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_QUICK_EXIT, 1L);  // otherwise a transfer that gives up waits for the name server
  set(CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
  set(CURLOPT_BUFFERSIZE, kBufferBytes);
  set(CURLOPT_UPLOAD_BUFFERSIZE, kBufferBytes);
  set(CURLOPT_MAXAGE_CONN, kLongestIdleSeconds);
  const long stall_ms = context_.stall_timeout.count();
  set(CURLOPT_CONNECTTIMEOUT_MS, stall_ms);
  set(CURLOPT_TIMEOUT_MS,
      2 * stall_ms + static_cast<long>((request_.body.size() + request_.into.size()) / kLeastBytesPerMs));
  for (const CURLoption option : {CURLOPT_CAINFO, CURLOPT_CAPATH, CURLOPT_PROXY_CAINFO, CURLOPT_PROXY_CAPATH})
    set(option, nullptr);
  // The empty texts keep libcurl from reading the environment.
  set(CURLOPT_NOPROXY, "");
  set(CURLOPT_PROXY, context_.proxy != nullptr ? context_.proxy->url.c_str() : "");
}

/// With a proxy that speaks https, each connection has two handshakes, and the proxy's comes first.
CURLcode HttpTransfer::on_handshake(CURL*, void* ssl_context, void* self) {
  auto& transfer = *static_cast<HttpTransfer*>(self);
  const Context& context = transfer.context_;
  const bool is_proxy =
      context.proxy_trust != nullptr && (++transfer.handshakes_ % 2 == 1 || !transfer.request_.url.https);
  return (is_proxy ? context.proxy_trust : context.trust)->lend_trust(ssl_context) ? CURLE_OK : CURLE_SSL_CONNECT_ERROR;
}

std::size_t HttpTransfer::on_read(char* data, std::size_t, std::size_t size, void* self) {
  auto& transfer = *static_cast<HttpTransfer*>(self);
  const std::size_t copied = as_text(transfer.request_.body).copy(data, size, transfer.sent_bytes_);
  transfer.sent_bytes_ += copied;
  return copied;
}

/// libcurl starts again if a kept connection turns out to be closed.
int HttpTransfer::on_seek(void* self, curl_off_t position, int origin) {
  if (position != 0 || origin != SEEK_SET) return CURL_SEEKFUNC_FAIL;
  static_cast<HttpTransfer*>(self)->sent_bytes_ = 0;
  return CURL_SEEKFUNC_OK;
}

std::size_t HttpTransfer::on_header(char*, std::size_t, std::size_t size, void* self) {
  auto& transfer = *static_cast<HttpTransfer*>(self);
  transfer.head_bytes_ += size;
  return transfer.head_bytes_ <= kMostHeadBytes ? size : 0;
}

std::size_t HttpTransfer::on_body(char* data, std::size_t, std::size_t size, void* self) {
  return static_cast<HttpTransfer*>(self)->take_piece({data, size}) ? size : 0;
}

/// libcurl calls this at least once a second.
int HttpTransfer::on_progress(void* self, curl_off_t, curl_off_t received, curl_off_t, curl_off_t sent) {
  auto& transfer = *static_cast<HttpTransfer*>(self);
  const auto now = std::chrono::steady_clock::now();
  if (std::exchange(transfer.moved_bytes_, received + sent) != received + sent) transfer.last_move_ = now;
  return *transfer.context_.is_closed || now - transfer.last_move_ > transfer.context_.stall_timeout ? 1 : 0;
}

bool HttpTransfer::take_piece(std::string_view piece) {
  if (request_.into.empty() || number(CURLINFO_RESPONSE_CODE) / 100 != 2) {
    answer_.body += piece;
    return answer_.body.size() <= kMostTextBytes;
  }
  if (!bytes_to_skip_) bytes_to_skip_ = is_whole_object() ? request_.position : 0;
  const std::size_t skipped = std::min<std::uint64_t>(*bytes_to_skip_, piece.size());
  *bytes_to_skip_ -= skipped;
  piece.remove_prefix(skipped);
  const MutableByteSpan room = request_.into.subspan(answer_.filled_bytes);
  answer_.filled_bytes += piece.copy(reinterpret_cast<char*>(room.data()), room.size());
  has_enough_ = piece.size() > room.size();
  return !has_enough_;
}

/// A server may ignore a range. The status alone does not show that, because rclone sends a range with 200.
bool HttpTransfer::is_whole_object() const {
  return number(CURLINFO_RESPONSE_CODE) == 200 && header("content-range").empty();
}

bool HttpTransfer::has_asked_range() const {
  const std::string text = header("content-range");
  if (text.ends_with("/0")) return answer_.filled_bytes == 0;  // an empty object has no valid range
  const auto range = parse_content_range(text);
  return range && range->first == request_.position &&
         answer_.filled_bytes == std::min<std::uint64_t>(request_.into.size(), range->object_bytes - range->first);
}

/// libcurl's detailed messages can quote a proxy's login, so only its fixed texts are used.
Error HttpTransfer::error_of(CURLcode code) const {
  if (*context_.is_closed) return {Errc::shutting_down, "the store is closed"};
  const std::string server =
      request_.url.authority() + (context_.proxy != nullptr ? " or the proxy of " + context_.proxy->variable : "");
  const auto error = [&](Errc errc, std::string_view what) {
    return Error{errc, fmt::format("{} {}. Check {}, the server and the network", server, what, request_.setting)};
  };
  if (const long tunnel = number(CURLINFO_HTTP_CONNECTCODE); tunnel >= 300 && context_.proxy != nullptr)
    return {tunnel < 500 ? Errc::config : Errc::io_error,
            fmt::format(
                "the proxy of {} refuses a tunnel to {} with the status {}. Check its login and rules, or set NO_PROXY",
                context_.proxy->variable, request_.url.authority(), tunnel)};
  switch (code) {
    case CURLE_ABORTED_BY_CALLBACK:
    case CURLE_OPERATION_TIMEDOUT: return error(Errc::timed_out, "did not answer in time");
    case CURLE_COULDNT_RESOLVE_PROXY:
    case CURLE_COULDNT_RESOLVE_HOST: return error(Errc::io_error, "has no address at the name service");
    case CURLE_COULDNT_CONNECT:
      return error(Errc::io_error,
                   "can't be reached: " + std::generic_category().message(static_cast<int>(number(CURLINFO_OS_ERRNO))));
    case CURLE_SSL_CONNECT_ERROR:
      return error(Errc::io_error, "has failed the TLS handshake, and may speak plain http");
    case CURLE_WRITE_ERROR: return error(Errc::too_large, "has sent an answer that is too large");
    case CURLE_UNSUPPORTED_PROTOCOL:
    case CURLE_WEIRD_SERVER_REPLY: return error(Errc::config, "does not answer with HTTP");
    case CURLE_PEER_FAILED_VERIFICATION: {
      const long verdict = std::max(number(CURLINFO_SSL_VERIFYRESULT), number(CURLINFO_PROXY_SSL_VERIFYRESULT));
      return {
          Errc::config,
          fmt::format(
              "the certificate of {} is not accepted: {}. Check {}, or name the server's CA in archive.ca_file", server,
              X509_verify_cert_error_string(verdict > X509_V_ERR_UNSPECIFIED ? verdict : X509_V_ERR_HOSTNAME_MISMATCH),
              request_.setting)};
    }
    default: return error(Errc::io_error, fmt::format("has broken the connection ({})", curl_easy_strerror(code)));
  }
}

}  // namespace sluice::storage::s3
