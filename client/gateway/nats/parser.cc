#include "client/gateway/nats/parser.h"

#include <array>
#include <charconv>

#include "protocol/base/words.h"

namespace sluice::gateway::nats {
namespace {

bool is_blank(char c) { return static_cast<unsigned char>(c) <= ' ' && (c == ' ' || c == '\t' || c == '\r'); }

/// It stops behind one word more than any command has.
struct Words {
  explicit Words(std::string_view line) {
    for (const char *at = line.begin(), *const end = line.end(); at != end && count < all.size();) {
      const char* const first = at;
      while (at != end && !is_blank(*at)) ++at;
      all[count++] = {first, at};
      while (at != end && is_blank(*at)) ++at;
    }
  }
  std::array<std::string_view, 6> all;
  std::size_t count = 0;
};

std::optional<std::uint64_t> number_in(std::string_view word) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(word.begin(), word.end(), number);
  return error == std::errc() && end == word.end() ? std::optional(number) : std::nullopt;
}

Command wrong_command(std::string_view why = kUnknownOperation) { return {Verb::wrong, 0, why}; }

Command parse_publish(Verb verb, const Words& words, std::string_view input, std::size_t line_bytes,
                      std::size_t most_payload_bytes) {
  const std::size_t least_words = verb == Verb::pub ? 3 : 4;
  if (words.count != least_words && words.count != least_words + 1) return wrong_command();
  const auto bytes = number_in(words.all[words.count - 1]);
  const auto header_bytes = verb == Verb::pub ? 0 : number_in(words.all[words.count - 2]);
  if (!bytes || !header_bytes || *header_bytes > *bytes) return wrong_command();
  if (*bytes > most_payload_bytes) return wrong_command("Maximum Payload Violation");
  const std::size_t whole = line_bytes + *bytes + 2;
  if (input.size() < whole) return {Verb::incomplete, whole};
  if (input[whole - 2] != '\r' || input[whole - 1] != '\n') return wrong_command();
  return {.verb = verb,
          .size_bytes = whole,
          .msg = {words.all[1], words.count > least_words ? words.all[2] : std::string_view(),
                  input.substr(line_bytes, *header_bytes),
                  input.substr(line_bytes + *header_bytes, *bytes - *header_bytes)}};
}

}  // namespace

Command parse_command(std::string_view input, std::size_t most_payload_bytes) {
  constexpr std::string_view kConnect = "CONNECT";
  constexpr std::size_t kVerbAndEndBytes = 8;
  const bool is_connect = same_word(input.substr(0, kConnect.size()), kConnect);
  const std::size_t most_bytes = (is_connect ? kMostConnectBytes : kMostLineBytes) + kVerbAndEndBytes;
  const std::size_t end = input.substr(0, most_bytes).find('\n'), bytes = end + 1;
  if (end == std::string_view::npos)
    return input.size() < most_bytes ? Command{Verb::incomplete, input.size() + 1}
                                     : wrong_command("Maximum Control Line Exceeded");
  if (is_connect) return {Verb::connect, bytes, input.substr(kConnect.size(), end - kConnect.size())};

  const Words words(input.substr(0, end));
  const auto is = [&](std::string_view verb) { return same_word(words.all[0], verb); };
  if (is("PUB")) return parse_publish(Verb::pub, words, input, bytes, most_payload_bytes);
  if (is("HPUB")) return parse_publish(Verb::hpub, words, input, bytes, most_payload_bytes);
  if (is("SUB") && (words.count == 3 || words.count == 4))
    return {Verb::sub, bytes, words.all[words.count - 1], {words.all[1]}, words.count == 4 ? words.all[2] : ""};
  if (is("UNSUB") && (words.count == 2 || words.count == 3))
    return {
        .verb = Verb::unsub, .size_bytes = bytes, .text = words.all[1], .count = number_in(words.all[2]).value_or(0)};
  if (is("PING")) return {Verb::ping, bytes};
  if (is("PONG")) return {Verb::pong, bytes};
  if (is("+OK") || is("INFO")) return {Verb::ignored, bytes};
  return wrong_command();
}

}  // namespace sluice::gateway::nats
