#include "broker/core/console/conditions.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "broker/core/console/record_filter.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

template <class Number>
std::optional<long double> whole_text_as(std::string_view text) {
  Number number{};
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  if (read.ec != std::errc() || read.ptr != text.data() + text.size() || !std::isfinite(number)) return std::nullopt;
  return static_cast<long double>(number);
}

class ConditionParser {
 public:
  ConditionParser(std::string_view text, bool ignore_case) : rest_(text), ignore_case_(ignore_case) {}

  Result<void> all(Condition& into) {
    if (auto read = joined(into, false); !read || !skip_spaces()) return read;
    return wrong(rest_.starts_with(')') ? "this bracket was not opened" : kHowToJoin);
  }

 private:
  static constexpr std::string_view kSpaces = " \t\r\n";
  static constexpr std::string_view kHowToJoin =
      "conditions are joined by `and` or `or`. Put an operand with spaces into quotes";
  static constexpr std::size_t kMostBrackets = 8;

  tl::unexpected<Error> wrong(std::string_view why) const {
    return fail(Errc::invalid_argument,
                fmt::format("`where` can't be read {}: {}",
                            rest_.empty() ? "at its end" : fmt::format("before '{}'", rest_.substr(0, 20)), why));
  }
  bool skip_spaces() {
    rest_.remove_prefix(std::min(rest_.find_first_not_of(kSpaces), rest_.size()));
    return !rest_.empty();
  }
  std::string_view take(std::size_t size) {
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  std::string_view word(std::string_view ends) {
    skip_spaces();
    return take(rest_.find_first_of(ends));
  }

  bool takes_word(std::string_view wanted) {
    skip_spaces();
    return same_word(rest_.substr(0, rest_.find_first_of(" \t\r\n(")), wanted) && !take(wanted.size()).empty();
  }

  Result<void> joined(Condition& into, bool by_and) {
    into.needs_all_parts = by_and;
    do {
      Condition& part = into.parts.emplace_back();
      if (auto read = by_and ? single(part) : joined(part, true); !read) return read;
    } while (takes_word(by_and ? "and" : "or"));
    return {};
  }

  Result<void> single(Condition& into) {
    skip_spaces();
    if (rest_.starts_with('(')) return bracketed(into);
    if (++comparisons_ > RecordFilter::kMostConditions)
      return wrong(fmt::format("a search has at most {} conditions", RecordFilter::kMostConditions));
    return field(into).and_then([&] { return comparison(into); });
  }

  Result<void> bracketed(Condition& into) {
    if (++open_brackets_ > kMostBrackets) return wrong(fmt::format("at most {} brackets may be open", kMostBrackets));
    take(1);
    if (auto read = joined(into, false); !read) return read;
    if (!rest_.starts_with(')')) return wrong(rest_.empty() ? "a bracket is not closed" : kHowToJoin);
    take(1);
    --open_brackets_;
    return {};
  }

  /// An operand keeps the brackets that it opens itself, as in `(key ~ ^(a|b))`.
  std::string_view bare_operand() {
    const std::string_view text = rest_.substr(0, rest_.find_first_of(kSpaces));
    for (std::size_t at = 0, own = 0; open_brackets_ > 0 && at < text.size(); ++at) {
      if (text[at] == ')' && own == 0) return take(at);
      if (text[at] == ')') --own;
      if (text[at] == '(') ++own;
      if (text[at] == '\\') ++at;
    }
    return take(text.size());
  }

  Result<void> field(Condition& into) {
    const std::string_view name = word(" \t\r\n=!<>~");
    const std::string_view source = name.substr(0, name.find_first_of(".[")), path = name.substr(source.size());
    if (source == "header" && path.size() > 1) {
      into.source = Condition::Source::header;
      into.header = path.substr(1);
      return {};
    }
    if (source != "key" && source != "value")
      return wrong("a condition begins with key, value, value.FIELD or header.NAME, as in `value.total < 0`");
    into.source = source == "key" ? Condition::Source::key : Condition::Source::value;
    bool is_quoted = false;  // as in value["a.b"]
    for (const char c : path)
      if (c == '"' || c == '\'')
        is_quoted = !is_quoted;
      else if (is_quoted || c != ']')
        into.pointer += !is_quoted && (c == '.' || c == '[') ? "/" : c == '/' ? "~1" : std::string(1, c);
    if (is_quoted) return wrong("a quote is not closed. The name of a field can't have spaces or operators");
    return {};
  }

  Result<void> comparison(Condition& into) {
    skip_spaces();
    const std::string_view sign = take(rest_.find_first_not_of("=!<>~"));
    into.if_less = sign == "<" || sign == "<=" || sign == "!=";
    into.if_equal = sign == "=" || sign == "==" || sign == "<=" || sign == ">=";
    into.if_greater = sign == ">" || sign == ">=" || sign == "!=";
    if (!into.if_less && !into.if_equal && !into.if_greater && sign != "~")
      return wrong("the operators are = != < <= > >= and ~");
    if (auto read = operand(into); !read) return read;
    const bool in_any_case = ignore_case_ && !into.number && into.if_less == into.if_greater;
    if (sign != "~" && !in_any_case) return {};
    into.number.reset();
    into.if_no_match = sign == "!=";
    into.expression =
        search_expression(sign == "~" ? into.operand : "^" + re2::RE2::QuoteMeta(into.operand) + "$", ignore_case_);
    if (!into.expression->ok()) return wrong("this is no regular expression: " + into.expression->error());
    return {};
  }

  Result<void> operand(Condition& into) {
    if (!skip_spaces() || (open_brackets_ > 0 && rest_.starts_with(')')))
      return wrong("the operator needs an operand. Write \"\" for an empty one");
    const char quote = rest_.front();
    if (quote != '"' && quote != '\'') {
      into.operand = bare_operand();
      into.number = number_in(into.operand);
      into.if_null = into.operand == "null" && into.if_equal;
      return {};
    }
    for (take(1); !rest_.starts_with(quote); into.operand += take(1)) {
      if (rest_.empty()) return wrong("a quote is not closed");
      if (rest_.size() > 1 && rest_[0] == '\\' && rest_[1] == quote) take(1);
    }
    take(1);
    return {};
  }

  std::string_view rest_;
  const bool ignore_case_;
  std::size_t comparisons_ = 0, open_brackets_ = 0;
};

}  // namespace

Result<Condition> parse_conditions(std::string_view text, bool ignore_case) {
  Condition all;
  if (auto read = ConditionParser(text, ignore_case).all(all); !read) return fail(read.error());
  return all;
}

std::optional<long double> number_in(std::string_view text) {
  if (const auto number = whole_text_as<std::int64_t>(text)) return number;
  if (const auto number = whole_text_as<std::uint64_t>(text)) return number;
  return whole_text_as<double>(text);
}

std::unique_ptr<re2::RE2> search_expression(const std::string& pattern, bool ignore_case) {
  re2::RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(1 << 20);
  options.set_case_sensitive(!ignore_case);
  if (!is_utf8(pattern)) options.set_encoding(re2::RE2::Options::EncodingLatin1);
  return std::make_unique<re2::RE2>(pattern, options);
}

}  // namespace sluice::broker
