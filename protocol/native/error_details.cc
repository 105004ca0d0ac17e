#include "protocol/native/error_details.h"

#include <optional>

#include "protocol/base/utf8.h"
#include "protocol/native/error_codes.h"
#include "protocol/native/session.pb.h"

namespace sluice::native {
namespace {

/// Takes the text up to `end` from `rest`, and skips `end`. Without an `end`, both are empty afterwards.
std::string take_until(std::string_view& rest, std::string_view end) {
  const std::size_t at = rest.find(end);
  std::string taken(rest.substr(0, at == rest.npos ? 0 : at));
  rest.remove_prefix(at == rest.npos ? rest.size() : at + end.size());
  return taken;
}

std::optional<base::ErrorDetail> denial_in_old_message(std::string_view rest) {
  base::ErrorDetail detail;
  take_until(rest, " lacks the right '");
  detail.missing_right.operation = take_until(rest, "' on ");
  const std::string what = take_until(rest, ". An administrator grants it with `");
  if (what.empty()) return std::nullopt;
  std::string_view name = what;
  detail.missing_right.resource = what == "the cluster" ? "cluster" : take_until(name, " '");
  if (name.ends_with('\'')) detail.subject = name.substr(0, name.size() - 1);
  rest = rest.substr(0, rest.rfind('`'));
  if (const std::size_t flag = rest.find(" --"); flag != rest.npos && rest.starts_with("sluice auth allow "))
    detail.missing_right.grant = rest.substr(flag + 1);
  return detail;
}

std::optional<base::ErrorDetail> detail_in_old_message(ErrorCode code, std::string_view message) {
  if (code == ErrorCode::unauthorized) return denial_in_old_message(message);
  if (code == ErrorCode::io_error && message.find(" stopped serving ") != message.npos)
    return base::ErrorDetail{base::Cause::damaged_partition};
  for (const std::string_view start : {"row '", "the key '", "the value of '"})
    if (message.starts_with(start)) {
      message.remove_prefix(start.size());
      return base::ErrorDetail{.subject = std::string(message.substr(0, message.rfind('\'')))};
    }
  return std::nullopt;
}

}  // namespace

void fill_detail(pb::Error& into, const base::ErrorDetail& detail) {
  pb::Error::Detail& told = *into.mutable_detail();
  told.set_cause(static_cast<std::uint32_t>(detail.cause));
  told.set_subject(to_utf8(detail.subject));
  told.set_operation(detail.missing_right.operation);
  told.set_resource(detail.missing_right.resource);
  told.set_grant(to_utf8(detail.missing_right.grant));
}

std::shared_ptr<const base::ErrorDetail> detail_of(const pb::Error& told) {
  if (!told.has_detail()) {
    auto old = detail_in_old_message(ErrorCode{told.code()}, told.message());
    return old ? base::shared(std::move(*old)) : nullptr;
  }
  const pb::Error::Detail& detail = told.detail();
  return base::shared(
      {base::Cause{detail.cause()}, detail.subject(), {detail.operation(), detail.resource(), detail.grant()}});
}

}  // namespace sluice::native
