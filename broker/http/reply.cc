#include "broker/http/reply.h"

#include <fmt/format.h>

#include "protocol/transport/web/head.h"

namespace sluice::broker {
namespace {

int status_for(Errc code) {
  switch (code) {
    case Errc::malformed:
    case Errc::unsupported:
    case Errc::invalid_argument: return 400;
    case Errc::unauthenticated: return 401;
    case Errc::unauthorized:
    case Errc::topic_unauthorized:
    case Errc::transaction_unauthorized:
    case Errc::group_unauthorized: return 403;
    case Errc::not_found: return 404;
    case Errc::conflict: return 409;
    case Errc::too_large: return 413;
    case Errc::busy:
    case Errc::limit_reached: return 429;  // after a 500, some clients would ask again at once
    case Errc::not_leader:
    case Errc::leadership_lost:
    case Errc::not_ready:
    case Errc::timed_out:
    case Errc::shutting_down: return 503;
    case Errc::no_space: return 507;
    default: return 500;
  }
}

}  // namespace

HttpReply http_error(int status, std::string_view sentence) {
  HttpReply reply;
  reply.status = status;
  reply.text = fmt::format("{}: {}\n", web::status_phrase(status), sentence);
  if (status == 401)
    reply.headers = "WWW-Authenticate: Bearer realm=\"sluice\"\r\nWWW-Authenticate: Basic realm=\"sluice\"\r\n";
  return reply;
}

HttpReply http_error(const Error& error) { return http_error(status_for(error.code), error.message); }

}  // namespace sluice::broker
