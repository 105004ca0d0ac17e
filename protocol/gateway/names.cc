#include "protocol/gateway/names.h"

#include <fmt/format.h>

#include "protocol/base/utf8.h"
#include "protocol/base/words.h"
#include "protocol/platform/reserved_topics.h"

namespace sluice::gateway {
namespace {

bool is_name(std::string_view text, std::string_view signs, std::size_t most) {
  return !text.empty() && text.size() <= most && std::ranges::all_of(text, [&](char c) {
    return (c >= '0' && c <= '9') || (lower_case(c) >= 'a' && lower_case(c) <= 'z') ||
           signs.find(c) != std::string_view::npos;
  });
}

bool is_of_gateways(std::string_view name) { return same_word(name.substr(0, kDefaultName.size()), kDefaultName); }

}  // namespace

bool is_own_topic(std::string_view name) {
  if (name.starts_with('_'))
    return name.starts_with("__") || find_word(kReservedTopics, name) != std::end(kReservedTopics);
  return name.starts_with("otlp_") || name.starts_with("objects.") || is_of_gateways(name);
}

base::Result<void> check_set_name(std::string_view name) {
  if (name == kDefaultName || (name.starts_with("sluice-gateway-") && !name.ends_with('-') && is_name(name, "-_", 63) &&
                               lower_cased(name) == name))
    return {};
  return fail(Errc::invalid_argument,
              fmt::format("{} can't name a set of gateways. Use sluice-gateway or a name such as "
                          "sluice-gateway-partners, with up to 63 small letters, digits, '-' and '_'",
                          quote(name)));
}

base::Result<void> check_item_name(std::string_view what, std::string_view name) {
  if (is_name(name, "-_.", 63) && is_name(name.substr(0, 1), "", 1)) return {};
  return fail(
      Errc::invalid_argument,
      fmt::format(
          "{} can't name a {}. Use up to 63 letters, digits, '-', '_' and '.', and begin with a letter or a digit",
          quote(name), what));
}

base::Result<void> check_target_name(std::string_view what, std::string_view name) {
  if (!is_name(name, "-_.", 249))
    return fail(Errc::invalid_argument,
                fmt::format("{} is not the name of one {}. Use letters, digits, '-', '_' and '.'", quote(name), what));
  if (what == "topic" ? is_own_topic(name) : is_of_gateways(name))
    return fail(Errc::invalid_argument,
                fmt::format("the {0} {1} belongs to Sluice itself, so a gateway does not open it. Choose another {0}",
                            what, quote(name)));
  return {};
}

std::string quote(std::string_view text) {
  constexpr std::size_t kMostBytes = 120;
  std::string shown = to_utf8(text.substr(0, kMostBytes));
  std::ranges::replace_if(shown, [](unsigned char c) { return c < ' ' || c == 0x7f; }, '?');
  return "'" + shown + (text.size() > kMostBytes ? "...'" : "'");
}

}  // namespace sluice::gateway
