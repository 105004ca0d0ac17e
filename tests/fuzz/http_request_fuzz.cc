// Fuzzes the reader of HTTP requests and their parameters: it accepts or refuses any bytes in any pieces, its memory is
// limited, and the sizes of the pieces do not change an accepted request.
// Input: a byte for the size of the pieces, then the bytes that a client sends.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "broker/http/platform/browser_guard.h"
#include "broker/http/platform/parameters.h"

namespace {

using namespace sluice::broker;

/// Returns the requests up to the first error.
std::vector<HttpRequest> read(std::string_view text, std::size_t piece) {
  HttpRequestReader reader;
  std::vector<HttpRequest> requests;
  for (std::size_t at = 0; at < text.size(); at += piece)
    for (std::string_view bytes = text.substr(at, piece); !bytes.empty();) {
      const auto got = reader.feed(bytes);
      if (!got) return requests;
      if (*got == HttpRequestReader::Got::request) requests.push_back(reader.take());
    }
  return requests;
}

void check(const HttpRequest& request) {
  if (request.method.empty() || !request.path.starts_with('/')) std::abort();
  if (request.minor_version != 0 && request.minor_version != 1) std::abort();
  if (request.path.size() + request.query.size() > 3 * HttpRequestReader::kMostHeadBytes) std::abort();
  if (percent_decoded(request.path).size() > request.path.size()) std::abort();
  if (const auto blocking = blocking_of(request);
      blocking && (blocking->wait.count() <= 0 || blocking->wait > Blocking::kMostWait))
    std::abort();
  static_cast<void>(refusal_of_page(request, {"broker.example"}));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view text(reinterpret_cast<const char*>(data) + 1, size - 1);
  const auto whole = read(text, text.size());
  const auto pieces = read(text, std::size_t{1} + data[0]);
  std::ranges::for_each(whole, check);
  if (whole.size() != pieces.size()) std::abort();
  for (std::size_t nth = 0; nth < whole.size(); ++nth)
    if (whole[nth].path != pieces[nth].path || whole[nth].query != pieces[nth].query) std::abort();
  return 0;
}
