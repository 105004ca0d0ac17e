#include "protocol/gateway/allowance.h"

#include <fmt/format.h>

#include <charconv>

#include "protocol/base/utf8.h"
#include "protocol/base/words.h"
#include "protocol/gateway/names.h"
#include "protocol/transport/web/fields.h"

namespace sluice::gateway {
namespace {

/// The spellings of each Period. The first one is stored.
constexpr std::string_view kPeriodWords[][3] = {
    {"s", "sec", "second"}, {"m", "min", "minute"}, {"day", "d", "daily"}, {"month", "mo", "monthly"}};

}  // namespace

base::Result<Allowance> Allowance::parse(Kind kind, std::string_view text) {
  const bool is_limit = kind == Kind::limit;
  Allowance allowance;
  std::string_view rest = text;
  if (const std::size_t sign = text.rfind('='); sign != std::string_view::npos) {
    const std::string_view name = web::trimmed(text.substr(0, sign));
    auto principal = same_word(name, kAll) ? std::string(kAll) : parse_principal(name);
    if (!principal) return fail(principal.error());
    allowance.who = std::move(*principal);
    rest.remove_prefix(sign + 1);
  }
  const std::string_view number = web::take_item(rest, '/');
  const bool is_number = std::from_chars(number.begin(), number.end(), allowance.calls).ptr == number.end() &&
                         allowance.calls > 0 && (!is_limit || allowance.calls <= 1'000'000'000);
  for (const Period period : {is_limit ? Period::second : Period::day, is_limit ? Period::minute : Period::month}) {
    const auto& words = kPeriodWords[static_cast<std::size_t>(period)];
    allowance.period = period;
    if (is_number && find_word(words, web::trimmed(rest)) != std::end(words)) return allowance;
  }
  return fail(Errc::invalid_argument,
              quote(text) + (is_limit ? " is no limit. Write 100/s, 600/m, Role:gold=1000/s or all=5000/s"
                                      : " is no quota. Write 100000/month, 5000/day or Role:gold=1000000/month"));
}

std::string Allowance::text() const {
  return fmt::format("{}{}{}/{}", who, who.empty() ? "" : "=", calls,
                     kPeriodWords[static_cast<std::size_t>(period)][0]);
}

base::Result<std::string> parse_principal(std::string_view text) {
  static constexpr std::string_view kKinds[] = {"User", "Role", "Issuer"};
  std::string_view name = text;
  const auto* const kind =
      find_word(kKinds, text.find(':') == std::string_view::npos ? "User" : web::take_item(name, ':'));
  const std::string_view first = name.substr(0, name.find(':'));
  if (name == "*" || name == "ANONYMOUS")
    return fail(Errc::invalid_argument,
                quote(text) + " names nobody here. Give the users a role and name that, or use --public");
  if (kind == std::end(kKinds) || first.empty() || first.find_first_of(" ,*") != std::string_view::npos ||
      !is_printable(name) || name.size() > 512 || name.ends_with(':') || (first != name && *kind != "User"))
    return fail(Errc::invalid_argument,
                quote(text) + " names no caller. Write one of USER, Role:ROLE, Issuer:ISSUER and User:ISSUER:SUBJECT");
  return fmt::format("{}:{}", *kind, name);
}

}  // namespace sluice::gateway
