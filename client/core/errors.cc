// See sluice/error.h and errors.h.
#include "client/core/errors.h"

#include <cstdio>
#include <cstdlib>

#include "protocol/native/error_details.h"
#include "protocol/native/session.pb.h"

namespace sluice {
namespace {

std::shared_ptr<const ErrorDetail> public_detail(const base::ErrorDetail* detail) {
  if (detail == nullptr) return nullptr;
  const base::MissingRight& right = detail->missing_right;
  return std::make_shared<const ErrorDetail>(ErrorDetail{
      static_cast<ErrorCause>(detail->cause), detail->subject, {right.operation, right.resource, right.grant}});
}

}  // namespace

void sluice_detail::end_program(const Error* held) {
  const std::string what = held ? "the value of a Result was used, which holds an error: " + held->text()
                                : std::string("error() was called on a Result that holds none");
  std::fprintf(stderr, "sluice: %s\n", what.c_str());
  std::abort();
}

std::string_view error_name(ErrorCode code) {
  switch (code) {
    case ErrorCode::not_connected: return "not_connected";
    case ErrorCode::connection_lost: return "connection_lost";
    case ErrorCode::closed: return "closed";
    case ErrorCode::buffer_full: return "buffer_full";
    case ErrorCode::dropped: return "dropped";
    case ErrorCode::outcome_unknown: return "outcome_unknown";
    case ErrorCode::would_deadlock: return "would_deadlock";
    case ErrorCode::decode_failed: return "decode_failed";
    case ErrorCode::service_error: return "service_error";
    case ErrorCode::encode_failed: return "encode_failed";
    case ErrorCode::cancelled: return "cancelled";
    case ErrorCode::aborted: return "aborted";
    default: return native::error_name(native::ErrorCode{static_cast<std::uint32_t>(code)});
  }
}

ErrorCause Error::cause() const { return detail ? detail->cause : ErrorCause::none; }

std::string_view Error::subject() const { return detail ? std::string_view(detail->subject) : ""; }

const MissingRight* Error::missing_right() const {
  return detail && !detail->missing_right.operation.empty() ? &detail->missing_right : nullptr;
}

Error Error::with_message(std::string other) const { return {code, std::move(other), retriable, service_code, detail}; }

Error Error::with_detail(ErrorDetail other) const {
  return {code, message, retriable, service_code, std::make_shared<const ErrorDetail>(std::move(other))};
}

Error Error::with_grant(std::string_view flags) const {
  if (!detail || detail->missing_right.grant.empty()) return *this;
  ErrorDetail other = *detail;
  other.missing_right.grant = flags;
  // The words after the old flags explain those, so they go too.
  const std::size_t at = message.rfind(detail->missing_right.grant + '`');
  return with_message(at == std::string::npos ? message : message.substr(0, at).append(flags) + '`')
      .with_detail(std::move(other));
}

std::string_view Error::advice() const {
  // Buckets share their codes with topics and disks, but not the remedies.
  if (cause() == ErrorCause::bucket) return "";
  if (cause() == ErrorCause::unknown_partition) return "choose another partition; the first one is 0";
  switch (code) {
    case ErrorCode::not_connected:
      return "check that the broker runs, and its native address (port 4150, unless --native-listen says otherwise)";
    case ErrorCode::connection_lost: return "it may have happened: look, or ask again if twice is harmless";
    case ErrorCode::closed: return "make a new one";
    case ErrorCode::buffer_full: return "wait for room(), publish less, or choose WhenFull::block";
    case ErrorCode::dropped: return "publish less, or make the buffer larger";
    case ErrorCode::outcome_unknown: return "read it back, or publish again if twice is harmless";
    case ErrorCode::would_deadlock: return "use then() or co_await in callbacks";
    case ErrorCode::decode_failed: return "check who writes this topic or key";
    case ErrorCode::encode_failed: return "complete the value";
    case ErrorCode::cancelled: return "ask again if it is still wanted";
    case ErrorCode::aborted: return retriable ? "try again in a new transaction" : "correct the cause, and try again";
    case ErrorCode::fenced: return "stop, or call Client::transactions() to take the id back";
    case ErrorCode::unknown_transaction: return "check the id: `sluice transaction list` shows the open transactions";
    case ErrorCode::invalid_transaction_timeout:
      return "choose a timeout up to the broker's transactions.max_timeout_ms";
    case ErrorCode::service_error: return "see the service's own code and message";
    case ErrorCode::unknown_topic: return "create the topic, or check its name";
    case ErrorCode::topic_exists: return "use it as it is";
    case ErrorCode::invalid_topic: return "choose another name";
    case ErrorCode::invalid_partitions: return "choose another number of partitions";
    case ErrorCode::invalid_replication: return "choose a number of replicas that the cluster has nodes for";
    case ErrorCode::invalid_setting: return "choose a setting and a value that the topic takes";
    case ErrorCode::too_large:
      return "send less at once; for records, you can raise the topic's max.message.bytes or the broker's "
             "kafka.max_request_bytes; `sluice object put` and Client::objects() store files of any size";
    case ErrorCode::unsupported_version: return "use a client and a broker of versions that know each other";
    case ErrorCode::invalid_producer_epoch: return "stop: another producer took this one's place";
    case ErrorCode::invalid_timestamp: return "mend the clock";
    case ErrorCode::no_space: return "free space on the broker's disk; service resumes by itself";
    case ErrorCode::limit_reached: return "have fewer of them; if a setting limits them, the message names it";
    case ErrorCode::timed_out: return "try again, with a longer timeout if the broker is busy";
    case ErrorCode::no_responders: return "start a service for this subject";
    case ErrorCode::responders_busy: return "try again a little later, or start more services";
    case ErrorCode::responder_gone: return "ask again only if twice is harmless";
    case ErrorCode::unknown_group: return "check its name: `sluice group list` shows all groups";
    case ErrorCode::group_not_empty: return "end its members first";
    case ErrorCode::group_full: return "have fewer members";
    case ErrorCode::fenced_instance: return "stop: another process took this instance's place";
    case ErrorCode::unreleased_instance:
      return "end the other process with this instance, or wait for its session to end";
    case ErrorCode::unknown_queue: return "check its name: `sluice queue list` shows all queues";
    case ErrorCode::queue_exists: return "use it as it is, or change it with `sluice queue set`";
    case ErrorCode::name_taken: return "choose another name, because queues and consumer groups share their names";
    case ErrorCode::lease_lost: return "stop working on the job, which may run again";
    case ErrorCode::unauthenticated:
      return "connect with a valid connection line; `sluice auth user create` or `rotate` prints one";
    case ErrorCode::unauthorized: return "ask an administrator for the right";
    case ErrorCode::conflict: return "somebody else has changed it: read it again, and decide anew";
    case ErrorCode::internal: return "see the broker's log";
    case ErrorCode::invalid_argument: return "";
    default: return retriable ? "try again a little later" : "";
  }
}

std::string Error::text() const {
  return message + " (" + std::string(error_name(code)) + (advice().empty() ? ")" : "): ") + std::string(advice());
}

Error inherited_error() {
  return make_error(ErrorCode::closed, "this process is a child of the one that connected, and has to connect anew");
}

Error to_public(const base::Error& error) {
  const native::ErrorCode code = native::to_native(error.code);
  return {static_cast<ErrorCode>(code), error.message, native::is_retriable(code), 0,
          public_detail(error.detail.get())};
}

Error to_public(const native::pb::Error& told) {
  return {static_cast<ErrorCode>(told.code()), told.message(), told.retriable(), 0,
          public_detail(native::detail_of(told).get())};
}

}  // namespace sluice
