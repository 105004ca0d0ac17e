#include "protocol/sasl/gs2_header.h"

namespace sluice::sasl {

Result<Gs2Header> parse_gs2_header(std::string_view message) {
  if (message.starts_with("p=")) return fail(Errc::unsupported, "channel binding is not supported; turn it off");
  const std::size_t end = message.find(',', 2);
  if (!(message.starts_with("n,") || message.starts_with("y,")) || end == std::string_view::npos)
    return fail(Errc::malformed, "the first message does not begin with a header such as \"n,,\"");
  Gs2Header header{.text = message.substr(0, end + 1), .authzid = {}};
  const std::string_view field = message.substr(2, end - 2);
  if (field.empty() || field == "a=") return header;
  if (!field.starts_with("a=")) return fail(Errc::malformed, "the header's second field does not begin with \"a=\"");
  auto authzid = decode_sasl_name(field.substr(2));
  if (!authzid) return fail(authzid.error());
  header.authzid = std::move(*authzid);
  return header;
}

Result<std::string> decode_sasl_name(std::string_view text) {
  if (text.empty()) return fail(Errc::malformed, "the user name is empty");
  std::string name;
  while (!text.empty()) {
    if (text.starts_with("=2C") || text.starts_with("=3D")) {
      name += text[1] == '2' ? ',' : '=';
      text.remove_prefix(3);
      continue;
    }
    if (text[0] == '=' || text[0] == '\0') return fail(Errc::malformed, "a name contains NUL or an unescaped \"=\"");
    name += text[0];
    text.remove_prefix(1);
  }
  return name;
}

}  // namespace sluice::sasl
