#include "broker/app/issuer_documents.h"

#include <fmt/format.h>

#include <utility>

#include "protocol/transport/net/tls.h"
#include "protocol/transport/web/curl/curl_fetcher.h"

namespace sluice::broker {
namespace {

/// Reading the system's CAs takes tens of milliseconds, so fetches share them for this time.
constexpr Nanos kSystemTrustLasts = std::chrono::minutes(5);

Result<std::string> document_in(web::FetchOutcome answer) {
  if (!answer) return fail(Errc::io_error, std::move(answer.error().message));
  if (answer->status == 200) return std::move(answer->body);
  const bool needs_login = answer->status == 401 || answer->status == 403;
  return fail(Errc::io_error, fmt::format("the answer has the status {}{}", answer->status,
                                          answer->status / 100 == 3 ? ", and the broker follows no redirect"
                                          : needs_login             ? "; if it needs a login, give the keys with --keys"
                                                                    : ""));
}

class IssuerDocuments {
 public:
  explicit IssuerDocuments(EventLoop& loop) : loop_(loop) {}

  web::FetchHandle operator()(const std::string& url, const std::string& ca_pem,
                              UniqueFunction<void(Result<std::string>)> done) {
    auto request = request_for(url, ca_pem);
    if (!request) {
      done(fail(request.error()));
      return nullptr;
    }
    if (!fetcher_) fetcher_ = web::make_curl_fetcher(loop_);
    return fetcher_->fetch(std::move(*request), [done = std::move(done)](web::FetchOutcome answer) mutable {
      done(document_in(std::move(answer)));
    });
  }

 private:
  Result<web::FetchRequest> request_for(const std::string& text, const std::string& ca_pem) {
    auto url = web::parse_url(text);
    if (!url) return fail(url.error());
    web::FetchRequest request{.url = std::move(*url), .most_body_bytes = sasl::kMostDocumentBytes};
    if (!request.url.https) return request;
    if (ca_pem.empty() && loop_.steady() >= system_until_) {
      system_ = TlsClient::make({TlsTrust::Kind::system});
      system_until_ = loop_.steady() + kSystemTrustLasts;
    }
    const auto tls = ca_pem.empty() ? system_ : TlsClient::make({TlsTrust::Kind::pem, ca_pem});
    if (!tls) return fail(tls.error());
    request.tls = *tls;
    return request;
  }

  EventLoop& loop_;
  std::unique_ptr<web::Fetcher> fetcher_;
  Result<std::shared_ptr<TlsClient>> system_;
  SteadyTime system_until_{0};
};

}  // namespace

FetchDocument fetch_documents_on(EventLoop& loop) { return IssuerDocuments(loop); }

}  // namespace sluice::broker
