#include "protocol/gateway/key_template.h"

#include "protocol/base/utf8.h"
#include "protocol/gateway/names.h"

namespace sluice::gateway {

base::Result<KeyTemplate> KeyTemplate::parse(std::string_view text) {
  constexpr auto kNone = std::string_view::npos;
  const auto wrong =
      fail(Errc::invalid_argument,
           quote(text) + " is no key. Write a text with at most one of {sub}, {claim.NAME}, {query.NAME} and {path}");
  if (!is_printable(text) || text.size() > 1'024) return wrong;
  const std::size_t open = text.find_first_of("{}"), close = text.find_last_of("{}");
  if (open == kNone) return KeyTemplate{.before = std::string(text)};
  if (text[open] != '{' || text[close] != '}' || text.find_first_of("{}", open + 1) != close) return wrong;
  KeyTemplate key{std::string(text.substr(0, open)), std::string(text.substr(close + 1))};
  const std::string_view place = text.substr(open + 1, close - open - 1);
  if (place.find('.') != kNone) key.name = place.substr(place.find('.') + 1);
  if (place == "sub") key.source = Source::subject;
  if (place == "path") key.source = Source::path;
  if (place.starts_with("claim.") && !key.name.empty()) key.source = Source::claim;
  if (place.starts_with("query.") && !key.name.empty()) key.source = Source::query;
  if (key.source == Source::none) return wrong;
  return key;
}

}  // namespace sluice::gateway
