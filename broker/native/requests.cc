#include "broker/native/requests.h"

#include <fmt/format.h>

#include <utility>
#include <vector>

#include "broker/native/handlers.h"
#include "broker/native/session.h"
#include "protocol/base/utf8.h"
#include "protocol/platform/route_choice.h"

namespace sluice::broker {
namespace {

using native::FrameKind;
using Headers = proto::Repeated<native::pb::Header>;

constexpr std::uint32_t kMostInFlight = 65'536;
constexpr std::int32_t kBadReply = 500;  ///< replaces a reply that can't be read, as in libsluice
/// The most that an INVOKE or a RESPONSE holds besides headers and body.
constexpr std::size_t kOverhead = 256;

std::vector<RequestHeader> take_headers(Headers& told) {
  std::vector<RequestHeader> headers;
  headers.reserve(static_cast<std::size_t>(told.size()));
  for (native::pb::Header& header : told)
    headers.push_back({std::move(*header.mutable_key()), std::move(*header.mutable_value())});
  return headers;
}

/// Clear() keeps the memory of each header of a message. A message
/// that is used again may keep that of a few small headers.
template <class Message>
void send_and_let_go(Message& message, const auto& send) {
  constexpr int kMostKept = 16;
  constexpr std::size_t kMostKeptBytes = 4096;
  send(message);
  if (message.headers_size() > kMostKept || message.ByteSizeLong() > kMostKeptBytes) message = {};
}

void fill_headers(std::vector<RequestHeader>& headers, Headers& to) {
  for (RequestHeader& header : headers) {
    native::pb::Header& told = *to.Add();
    told.set_key(std::move(header.key));
    told.set_value(std::move(header.value));
  }
}

Result<RequestCall> read_call(const native::Frame& frame, native::pb::Request& asked, Millis most_timeout) {
  if (auto subject = native::check_subject(asked.subject()); !subject) return fail(subject.error());
  if (asked.timeout_ms() == 0 || Millis(asked.timeout_ms()) > most_timeout) {
    return fail(Errc::invalid_argument, fmt::format("REQUEST: timeout_ms is {}, and 1 to {} are allowed",
                                                    asked.timeout_ms(), most_timeout.count()));
  }
  if (auto versions = check_versions(asked.versions()); !versions) return fail(versions.error());
  return RequestCall{asked.subject(),
                     Millis(asked.timeout_ms()),
                     take_headers(*asked.mutable_headers()),
                     frame.share(frame.payload),
                     {},
                     asked.versions(),
                     asked.key()};
}

void answer(NativeCall& call, Result<RequestReply> result) {
  const auto connection = call.connection();
  if (!connection) return;
  if (!result) return call.fail(result.error());
  const bool is_tiny = !result->error && result->headers.empty() && result->body.size() <= kOverhead;  // as an error is
  if (!is_tiny && !connection->takes_answer())
    return call.fail(Errc::busy,
                     "the service has replied, but the node dropped the reply because its clients read too slowly");
  native::pb::Response& response = call.context().response;
  response.Clear();
  if (result->error) {
    response.mutable_error()->set_code(result->error->code);
    response.mutable_error()->set_message(std::move(result->error->message));
  }
  fill_headers(result->headers, *response.mutable_headers());
  send_and_let_go(response,
                  [&](const auto& message) { call.reply(FrameKind::response, message, std::span(&result->body, 1)); });
}

}  // namespace

void NativeServices::serve(NativeCallPtr call) {
  const std::uint32_t id = call->frame().id;
  auto asked = call->parse<native::pb::Serve>();
  if (!asked) return;
  if (services_.contains(id)) {
    call->finish();
    return session_.give_up(id, native::ErrorCode::protocol_violation,
                            fmt::format("SERVE: {} is the id of another service", id));
  }
  if (auto subject = native::check_subject(asked->subject()); !subject) return call->fail(subject.error());
  if (asked->max_in_flight() == 0 || asked->max_in_flight() > kMostInFlight) {
    return call->fail(Errc::invalid_argument, fmt::format("SERVE: max_in_flight is {}, and 1 to {} are allowed",
                                                          asked->max_in_flight(), kMostInFlight));
  }
  const std::size_t most = session_.context().settings.max_services;
  if (services_.size() >= most)
    return call->fail(Errc::limit_reached,
                      fmt::format("a connection has at most {} services, a fixed limit: connect again", most));
  if (!responder_) responder_ = call->broker().connect_responder(call->caller(), *this);
  const std::uint64_t serial = next_serial_++;
  services_.emplace(id, serial);
  responder_->serve(id, std::move(*asked->mutable_subject()), asked->max_in_flight(),
                    [this, call = std::move(call), serial](const Result<void>& result) mutable {
                      if (const auto alive = call->connection()) serving(std::move(call), serial, result);
                    });
}

void NativeServices::serving(NativeCallPtr call, std::uint64_t serial, const Result<void>& result) {
  const auto found = services_.find(call->frame().id);
  if (found == services_.end() || found->second != serial) return call->finish();  // UNSERVE came first
  if (result) return call->reply(FrameKind::serving, native::pb::Serving());
  services_.erase(found);
  call->fail(result.error());
}

Result<void> NativeServices::unserve(const native::Frame& frame) {
  if (services_.erase(frame.id) > 0) responder_->unserve(frame.id);
  session_.send(FrameKind::unserved, frame.id, native::pb::Unserved());
  return {};
}

Result<void> NativeServices::reply(const native::Frame& frame) {
  native::pb::Reply& message = session_.context().reply;
  Result<void> parsed = native::parse_header(frame, message);
  // Protobuf reads fields in their order, up to the text that is
  // not UTF-8. If the token was read, only this reply is spoilt.
  if (!parsed && message.token() == 0) return parsed;
  RequestReply reply;
  if (message.has_error())
    reply.error = ServiceError{message.error().code(), to_utf8(message.error().message())};
  else if (!parsed)
    reply.error = ServiceError{kBadReply, "the service's reply has a header whose name is not UTF-8"};
  if (parsed) {
    reply.headers = take_headers(*message.mutable_headers());
    reply.body = frame.share(frame.payload);
    if (frame.bytes.size() > ConnectionMemory::kSmallBuffer)
      reply.charge =
          std::make_shared<ConnectionMemory::Charge>(session_.context().memory->charge(session_, frame.bytes.size()));
  }
  Result<void> taken = fail(Errc::not_found, "REPLY: this connection serves nothing");
  if (responder_) taken = responder_->reply(message.token(), std::move(reply));
  if (!taken) session_.note(taken.error(), {});
  return {};
}

ResponderSink::Takes NativeServices::takes(std::size_t bytes) {
  if (bytes + kOverhead > session_.max_frame_bytes()) return Takes::too_large;
  return session_.takes_answer() ? Takes::yes : session_.is_congested() ? Takes::soon : Takes::not_now;
}

void NativeServices::invoke(Invocation invocation) {
  native::pb::Invoke& message = session_.context().invoke;
  message.Clear();
  message.set_token(invocation.token);
  message.set_timeout_ms(static_cast<std::uint32_t>(invocation.left.count()));
  if (!invocation.caller.empty()) message.set_caller(std::move(invocation.caller));
  fill_headers(invocation.headers, *message.mutable_headers());
  send_and_let_go(message, [&](const auto& filled) {
    session_.send(FrameKind::invoke, invocation.service, filled, std::span(&invocation.body, 1));
  });
  session_.output_changed();
}

void NativeServices::revoked(std::uint32_t service, const Error& why) {
  if (services_.erase(service) == 0) return;
  native::pb::Error told;
  native::fill_error(told, why);
  session_.tell(FrameKind::error, service, told);
}

const ServerStanding* NativeServices::standing(const std::string& service) const {
  return session_.instances().standing(service);
}

void NativeServices::end() {
  services_.clear();
  const auto responder = std::move(responder_);
}

void handle_request(NativeCallPtr call) {
  native::pb::Request& asked = call->context().request;
  if (!call->parse(asked)) return;
  auto request = read_call(call->frame(), asked, call->context().settings.most_timeout);
  if (!request) return call->fail(request.error());
  BrokerApi& broker = call->broker();
  const CallerPtr caller = call->caller();
  // The reply may need the memory that the request holds. The call lives as long as the request is under way.
  if (call->frame().bytes.size() > ConnectionMemory::kSmallBuffer)
    request->delivered = [held = call.get()] { held->let_go_of_frame(); };
  request->is_congested = [held = call.get()] {
    const auto connection = held->connection();
    return connection && connection->is_congested();
  };
  broker.request(caller, std::move(*request),
                 [call = std::move(call)](Result<RequestReply> result) { answer(*call, std::move(result)); });
}

}  // namespace sluice::broker
