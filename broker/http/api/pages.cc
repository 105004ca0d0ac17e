#include "broker/http/api/pages.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <iterator>

#include "protocol/base/compression.h"

namespace sluice::broker {
namespace {

/// Users' text must never run as a part of the page, which can read the login.
constexpr std::string_view kPagePolicy =
    "Content-Security-Policy: default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src "
    "'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types "
    "'none'\r\n"
    "Referrer-Policy: same-origin\r\n";

std::string media_type_of(std::string_view name) {
  using Type = std::pair<std::string_view, std::string_view>;
  for (const auto& [ending, type] :
       {Type{".html", "text/html; charset=utf-8"}, Type{".js", "text/javascript; charset=utf-8"},
        Type{".css", "text/css; charset=utf-8"}, Type{".svg", "image/svg+xml"}, Type{".json", "application/json"}})
    if (name.ends_with(ending)) return std::string(type);
  return "text/plain; charset=utf-8";
}

HttpReply no_such_file() { return http_error(404, "the console has no such file; it begins at /ui/"); }

HttpReply file_reply(const std::string& directory, std::string_view name) {
  if (name.starts_with('.') || name.find_first_not_of("abcdefghijklmnopqrstuvwxyz.") != std::string_view::npos)
    return no_such_file();
  std::ifstream file(fmt::format("{}/{}", directory, name), std::ios::binary);
  if (!file) return no_such_file();
  HttpReply reply;
  reply.content_type = media_type_of(name);
  reply.text.assign(std::istreambuf_iterator(file), {});
  reply.headers = "Cache-Control: no-store\r\n";
  return reply;
}

}  // namespace

HttpReply embedded_reply(const HttpRequest& request, const EmbeddedFiles& files, std::string_view name) {
  constexpr std::size_t kMostFileBytes = 4U << 20;
  const auto file = std::ranges::find(files.files, name, &EmbeddedFile::name);
  if (file == files.files.end()) return no_such_file();
  HttpReply reply;
  reply.content_type = media_type_of(name);
  reply.headers = fmt::format("ETag: W/\"{}\"\r\nCache-Control: no-cache\r\nVary: Accept-Encoding\r\n", files.build);
  if (request.header("If-None-Match").value_or("").find(files.build) != std::string_view::npos) {
    reply.status = 304;
  } else if (request.header("Accept-Encoding").value_or("").find("gzip") != std::string_view::npos) {
    reply.headers += "Content-Encoding: gzip\r\n";
    reply.pieces = {SharedBytes(nullptr, std::as_bytes(file->gzip), 0)};
  } else {
    std::vector<std::byte> plain;
    CHECK(decompress(Codec::gzip, std::as_bytes(file->gzip), kMostFileBytes, plain), "the build has packed it");
    reply.text = as_text(plain);
  }
  return reply;
}

HttpReply Pages::get(const HttpRequest& request, std::string_view name) const {
  if (directory_.empty() && embedded_.files.empty())
    return http_error(404,
                      "this sluiced was built without the console's pages, because npm was missing or SLUICE_CONSOLE "
                      "is OFF. Run ./dev setup, and build again. /api/v1/ works without them");
  if (name.empty()) name = "index.html";
  HttpReply reply = directory_.empty() ? embedded_reply(request, embedded_, name) : file_reply(directory_, name);
  reply.headers += kPagePolicy;
  return reply;
}

}  // namespace sluice::broker
