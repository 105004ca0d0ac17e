// The bytes of any message must decode to a message with the same bytes. The test uses arbitrary values in every
// version of every API. A failure prints rapidcheck's seed.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <deque>
#include <functional>

#include "protocol/kafka/codec.h"
#include "protocol/kafka/messages.h"
#include "tests/protocol/kafka/flatten.h"
#include "tests/protocol/kafka/members.h"

namespace sluice::kafka::test {
namespace {

/// Fills a message with arbitrary values. It owns the data that the message's views point to.
class Filler {
 public:
  template <class T>
  void fill(T& v) {
    if constexpr (std::is_same_v<T, bool>) {
      v = *rc::gen::arbitrary<bool>();
    } else if constexpr (std::is_arithmetic_v<T>) {
      v = pick(rc::gen::arbitrary<T>());
    } else if constexpr (std::is_enum_v<T>) {
      v = static_cast<T>(pick(rc::gen::arbitrary<std::underlying_type_t<T>>()));
    } else if constexpr (kIsStrongId<T>) {
      v = T(pick(rc::gen::arbitrary<typename T::rep>()));
    } else if constexpr (std::is_same_v<T, TopicId>) {
      for (std::uint8_t& b : v.bytes) b = pick(rc::gen::arbitrary<std::uint8_t>());
    } else if constexpr (std::is_same_v<T, std::string_view> || std::is_same_v<T, std::string>) {
      v = text();
    } else if constexpr (std::is_same_v<T, ByteSpan>) {
      v = as_bytes(text());
    } else if constexpr (std::is_same_v<T, Records>) {
      for (int left = pick(rc::gen::inRange(0, 4)); left > 0; --left) {
        v.pieces.push_back(SharedBytes::copy_of(as_bytes(text())));
      }
    } else if constexpr (kIsOptional<T>) {
      v.reset();
      if (*rc::gen::arbitrary<bool>()) fill(v.emplace());
    } else if constexpr (kIsVector<T>) {
      for (int left = pick(rc::gen::inRange(0, 3)); left > 0; --left) fill(v.emplace_back());
    } else {
      for_each_member(v, [&](std::string_view, auto& member) { this->fill(member); });
    }
  }

 private:
  /// Uses the full size from the first case on. By default, rapidcheck would begin with empty messages.
  template <class T>
  static T pick(const rc::Gen<T>& gen) {
    return *rc::gen::resize(rc::kNominalSize, gen);
  }
  const std::string& text() {
    // The size of a compact length changes at 127.
    const int size = pick(rc::gen::oneOf(rc::gen::inRange(0, 12), rc::gen::inRange(120, 135)));
    return texts_.emplace_back(static_cast<std::size_t>(size), *rc::gen::inRange('a', 'z'));
  }
  std::deque<std::string> texts_;
};

template <class Message>
void check_round_trip(std::int16_t version) {
  Filler filler;
  Message message;
  filler.fill(message);
  const std::vector<std::byte> once = flatten(encode_body(version, message).pieces);
  const Result<Message> read = decode<Message>(ByteSpan(once).subspan(sizeof(std::int32_t)), version);
  if (!read) RC_FAIL(read.error().message);
  RC_ASSERT(flatten(encode_body(version, *read).pieces) == once);
}

template <class Message>
void check_all_versions(const ApiInfo& api, std::string_view kind) {
  for (std::int16_t version = api.min; version <= api.max; ++version) {
    const std::string name = fmt::format("{} v{} {}", api.name, version, kind);
    // One type for all messages: rapidcheck's own templates take long to compile.
    const std::function<void()> property = [&] { check_round_trip<Message>(version); };
    EXPECT_TRUE(rc::check(name, property)) << name;
  }
}

TEST(RoundTrip, OfEveryMessageHoldsForAnyValues) {
  for (const ApiInfo& api : kApis) {
    visit_messages(api.key, [&](auto messages) {
      using Api = decltype(messages);
      check_all_versions<typename Api::Request>(api, "request");
      check_all_versions<typename Api::Response>(api, "response");
    });
  }
}

}  // namespace
}  // namespace sluice::kafka::test
