#include "broker/service/search/record_filter.h"

#include <fmt/core.h>
#include <re2/re2.h>
#include <simdjson.h>

#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstring>
#include <utility>

#include "protocol/base/utf8.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

constexpr std::string_view
    kTooMuchJson = "the record was not searched, because a path reads at most 2 MiB of JSON. Search it by text",
    kTooManyHeaders = "the record was not searched, because it has more than 100,000 headers",
    kNoMemoryForJson = "the record was not searched, because the node has no memory for its JSON. Search it by text";

enum class Source : std::uint8_t { key, value, header };

struct Condition {
  Source source = Source::key;
  std::string header = {};
  std::string pointer = {};  ///< into the JSON (RFC 6901); empty: the field is all bytes
  bool if_less = false, if_equal = false, if_greater = false;
  std::string operand = {};
  std::optional<long double> number = {};
  bool if_null = false;
  std::unique_ptr<re2::RE2> expression = {};
};

template <class Number>
std::optional<long double> whole_text_as(std::string_view text) {
  Number number{};
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  if (read.ec != std::errc() || read.ptr != text.data() + text.size() || !std::isfinite(number)) return std::nullopt;
  return static_cast<long double>(number);
}

/// Whole numbers of 64 bits stay exact. As doubles, neighbouring ids would be equal.
std::optional<long double> number_in(std::string_view text) {
  if (const auto number = whole_text_as<std::int64_t>(text)) return number;
  if (const auto number = whole_text_as<std::uint64_t>(text)) return number;
  return whole_text_as<double>(text);
}

bool holds(const Condition& condition, std::partial_ordering order) {
  return order < 0 ? condition.if_less : order > 0 ? condition.if_greater : condition.if_equal;
}

/// Ids such as `01234` and `0e12` are text.
bool is_decimal(std::string_view text) {
  return text.find_first_not_of("-.0123456789") == std::string_view::npos &&
         (text.size() < 2 || text[0] != '0' || text[1] == '.');
}

bool holds(const Condition& condition, std::string_view field, bool is_number = false) {
  if (condition.expression) return re2::RE2::PartialMatch({field.data(), field.size()}, *condition.expression);
  const auto number = condition.number && (is_number || is_decimal(field)) ? number_in(field) : std::nullopt;
  // Whole numbers beyond 64 bits are rounded, so their digits decide.
  if (number == condition.number && field.size() >= 20 && field.size() == condition.operand.size() && field[0] != '-')
    return holds(condition, field <=> condition.operand);
  return number && condition.number ? holds(condition, *number <=> *condition.number)
                                    : holds(condition, field <=> condition.operand);
}

bool holds(const Condition& condition, simdjson::dom::element field) {
  std::string_view text;
  std::int64_t whole = 0;
  if (field.get(text) == simdjson::SUCCESS) return holds(condition, text);
  if (condition.number && field.get(whole) == simdjson::SUCCESS)
    return holds(condition, static_cast<long double>(whole) <=> *condition.number);
  return holds(condition, simdjson::minify(field), field.is_number());
}

/// The text as JSON has it if its writer escapes all letters beyond ASCII, as Python does.
std::string with_escaped_letters(std::string_view text, bool in_capitals) {
  std::string escaped;
  const auto add = [&](unsigned unit) {
    escaped += in_capitals ? fmt::format("\\u{:04X}", unit) : fmt::format("\\u{:04x}", unit);
  };
  for (std::size_t at = 0; at < text.size();) {
    const auto first = static_cast<unsigned char>(text[at++]);
    const int length = std::countl_one(first);
    unsigned code = first & (0x7fU >> length);
    for (int nth = 1; nth < length; ++nth) code = code << 6 | (static_cast<unsigned char>(text[at++]) & 0x3fU);
    if (code > 0xffff) add(0xd7c0 + (code >> 10));
    length == 0 ? escaped.push_back(static_cast<char>(code)) : add(code > 0xffff ? 0xdc00 + (code & 0x3ff) : code);
  }
  return escaped;
}

bool has_fields(std::string_view json) {
  const std::size_t first = json.find_first_not_of(" \t\r\n");
  return first != std::string_view::npos && (json[first] == '{' || json[first] == '[');
}

class ConditionParser {
 public:
  explicit ConditionParser(std::string_view text) : rest_(text) {}

  Result<std::vector<Condition>> all() {
    std::vector<Condition> conditions;
    while (skip_spaces()) {
      if (!conditions.empty() && !same_word(word(kSpaces), "and"))
        return wrong("conditions are joined by `and`. Put an operand with spaces into quotes");
      if (conditions.size() == RecordFilter::kMostConditions)
        return wrong(fmt::format("a search has at most {} conditions", RecordFilter::kMostConditions));
      Condition& condition = conditions.emplace_back();
      if (auto read = field(condition).and_then([&] { return comparison(condition); }); !read)
        return fail(read.error());
    }
    return conditions;
  }

 private:
  static constexpr std::string_view kSpaces = " \t\r\n";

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

  Result<void> field(Condition& into) {
    const std::string_view name = word(" \t\r\n=!<>~");
    const std::string_view source = name.substr(0, name.find_first_of(".[")), path = name.substr(source.size());
    if (source == "header" && path.size() > 1) {
      into.source = Source::header;
      into.header = path.substr(1);
      return {};
    }
    if (source != "key" && source != "value")
      return wrong("a condition begins with key, value, value.FIELD or header.NAME, as in `value.total < 0`");
    into.source = source == "key" ? Source::key : Source::value;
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
    if (auto read = operand(into); !read || sign != "~") return read;
    re2::RE2::Options options;
    options.set_log_errors(false);
    options.set_max_mem(1 << 20);
    into.number.reset();
    into.expression = std::make_unique<re2::RE2>(into.operand, options);
    if (!into.expression->ok()) return wrong("this is no regular expression: " + into.expression->error());
    return {};
  }

  Result<void> operand(Condition& into) {
    if (!skip_spaces()) return wrong("the operator needs an operand. Write \"\" for an empty one");
    const char quote = rest_.front();
    if (quote != '"' && quote != '\'') {
      into.operand = word(kSpaces);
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
};

}  // namespace

struct RecordFilter::Conditions {
  std::vector<Condition> all;
  simdjson::dom::parser parser = simdjson::dom::parser();
  simdjson::ondemand::parser lenient_parser = simdjson::ondemand::parser();
  const std::byte* parsed = nullptr;  ///< the bytes of this record that `root` is of
  std::optional<simdjson::dom::element> root = {};
  std::uint64_t without_json = 0;
  std::string_view undecided = {};  ///< why a condition could not look at this record

  /// Such a condition counts as met, so that the others can still exclude the record.
  bool leave_undecided(std::string_view why) {
    undecided = why;
    return true;
  }

  /// Hundreds of live views may wait with their filters, so none keeps the memory for a large record.
  void forget_record() {
    constexpr std::size_t kMostKeptBytes = 16U << 10;
    parsed = nullptr;
    root.reset();
    undecided = {};
    if (parser.capacity() > kMostKeptBytes) parser = simdjson::dom::parser();
    if (lenient_parser.capacity() > kMostKeptBytes) lenient_parser = simdjson::ondemand::parser();
  }

  /// The strict parser refuses a whole document for one number beyond 64 bits, or one NaN. This one reads only the field.
  bool holds_leniently(const Condition& condition, std::string_view json) {
    const simdjson::padded_string padded(has_fields(json) ? json : std::string_view(""));
    if (padded.data() == nullptr) return leave_undecided(kNoMemoryForJson);
    simdjson::ondemand::document document;
    simdjson::ondemand::value field;
    if (const auto error = lenient_parser.iterate(padded).get(document); error != simdjson::SUCCESS) {
      if (error == simdjson::MEMALLOC) return leave_undecided(kNoMemoryForJson);
      ++without_json;
      return false;
    }
    if (document.at_pointer(condition.pointer).get(field) != simdjson::SUCCESS) return false;
    std::string_view text = field.raw_json_token();
    if (text.starts_with('"')) return field.get(text) == simdjson::SUCCESS && holds(condition, text);
    return holds(condition, text.substr(0, text.find_first_of(" \t\r\n")), true);
  }

  bool is_met(const Condition& condition, const RecordView& record) {
    if (condition.source == Source::header && record.header_count > kMostHeaders)
      return leave_undecided(kTooManyHeaders);
    if (condition.source == Source::header)
      return std::ranges::any_of(
          parse_record_headers(record).value_or(std::vector<RecordHeader>()), [&](const RecordHeader& header) {
            return header.key == condition.header && header.value && holds(condition, *header.value);
          });
    const std::optional<ByteSpan>& bytes = condition.source == Source::key ? record.key : record.value;
    if (!bytes) return condition.if_null && condition.pointer.empty();
    if (condition.pointer.empty()) return holds(condition, as_text(*bytes));
    constexpr std::size_t kRegistryFrame = 5;
    const bool has_frame = bytes->size() > kRegistryFrame && bytes->front() == std::byte{0};
    const std::string_view json = as_text(*bytes).substr(has_frame ? kRegistryFrame : 0);
    if (json.size() > kMostJsonBytes) {
      if (has_fields(json)) return leave_undecided(kTooMuchJson);
      ++without_json;
      return false;
    }
    simdjson::dom::element field;
    if (std::exchange(parsed, bytes->data()) != bytes->data())
      root =
          parser.parse(json.data(), json.size()).get(field) == simdjson::SUCCESS ? std::optional(field) : std::nullopt;
    if (!root) return holds_leniently(condition, json);
    return root->at_pointer(condition.pointer).get(field) == simdjson::SUCCESS && holds(condition, field);
  }
};

RecordFilter::RecordFilter() = default;
RecordFilter::RecordFilter(RecordFilter&&) noexcept = default;
RecordFilter& RecordFilter::operator=(RecordFilter&&) noexcept = default;
RecordFilter::~RecordFilter() = default;

Result<RecordFilter> RecordFilter::parse(std::string text, std::string_view where) {
  auto conditions = ConditionParser(where).all();
  if (!conditions) return fail(conditions.error());
  RecordFilter filter;
  if (is_utf8(text)) filter.texts_ = {with_escaped_letters(text, false), with_escaped_letters(text, true)};
  filter.texts_.insert(std::move(text));
  filter.texts_.erase("");
  if (!conditions->empty()) filter.conditions_ = std::make_unique<Conditions>(std::move(*conditions));
  return filter;
}

std::uint64_t RecordFilter::without_json() const { return conditions_ ? conditions_->without_json : 0; }

bool RecordFilter::matches(const RecordView& record) {
  not_searched_ = {};
  const auto has_text = [this](const std::optional<ByteSpan>& bytes) {
    return bytes && std::ranges::any_of(texts_, [&](const std::string& text) {
             return bytes->size() >= text.size() &&
                    ::memmem(bytes->data(), bytes->size(), text.data(), text.size()) != nullptr;
           });
  };
  // The encoded headers also have the bytes of their lengths.
  const auto in_headers = [&] {
    if (record.header_count > kMostHeaders) not_searched_ = kTooManyHeaders;
    return !not_searched_.empty() ||
           std::ranges::any_of(
               parse_record_headers(record).value_or(std::vector<RecordHeader>()), [&](const RecordHeader& header) {
                 return has_text(as_bytes(header.key)) || (header.value && has_text(as_bytes(*header.value)));
               });
  };
  if (!texts_.empty() && !has_text(record.value) && !has_text(record.key) &&
      !(has_text(record.headers) && in_headers()))
    return false;
  if (!conditions_) return not_searched_.empty();
  const bool may_match = std::ranges::all_of(
      conditions_->all, [&](const Condition& condition) { return conditions_->is_met(condition, record); });
  if (!conditions_->undecided.empty()) not_searched_ = conditions_->undecided;
  if (!may_match) not_searched_ = {};
  conditions_->forget_record();
  return may_match && not_searched_.empty();
}

}  // namespace sluice::broker
