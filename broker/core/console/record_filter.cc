#include "broker/core/console/record_filter.h"

#include <fmt/format.h>
#include <re2/re2.h>
#include <simdjson.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <utility>

#include "broker/core/console/conditions.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

constexpr std::string_view
    kTooMuchJson = "the record was not searched, because a path reads at most 2 MiB of JSON. Search it by text",
    kTooManyHeaders = "the record was not searched, because it has more than 100,000 headers",
    kNoMemoryForJson = "the record was not searched, because the node has no memory for its JSON. Search it by text";

bool holds(const Condition& condition, std::partial_ordering order) {
  return order < 0 ? condition.if_less : order > 0 ? condition.if_greater : condition.if_equal;
}

/// Ids such as `01234` and `0e12` are text.
bool is_decimal(std::string_view text) {
  return text.find_first_not_of("-.0123456789") == std::string_view::npos &&
         (text.size() < 2 || text[0] != '0' || text[1] == '.');
}

bool holds(const Condition& condition, std::string_view field, bool is_number = false) {
  if (condition.expression)
    return re2::RE2::PartialMatch({field.data(), field.size()}, *condition.expression) != condition.if_no_match;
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

/// A pattern for the text, in which each letter beyond ASCII may also be an escape of JSON, of either case.
std::string any_case_pattern(std::string_view text) {
  if (!is_utf8(text)) return re2::RE2::QuoteMeta(std::string(text));
  std::string pattern;
  while (!text.empty()) {
    const std::string letter(text.substr(0, utf8_sequence(text)));
    text.remove_prefix(letter.size());
    pattern += "(?:" + re2::RE2::QuoteMeta(letter);
    // The least and the greatest match of a letter are its two cases.
    std::string least, greatest;
    if (letter.size() > 1 && search_expression(letter, true)->PossibleMatchRange(&least, &greatest, 8))
      for (const std::string& form : std::set{letter, least, greatest})
        if (!form.empty() && is_utf8(form)) pattern += "|" + re2::RE2::QuoteMeta(with_escaped_letters(form, false));
    pattern += ")";
  }
  return pattern;
}

bool has_fields(std::string_view json) {
  const std::size_t first = json.find_first_not_of(" \t\r\n");
  return first != std::string_view::npos && (json[first] == '{' || json[first] == '[');
}

}  // namespace

struct RecordFilter::Conditions {
  Condition all;
  simdjson::dom::parser parser = simdjson::dom::parser();
  simdjson::ondemand::parser lenient_parser = simdjson::ondemand::parser();
  const std::byte* parsed = nullptr;  ///< the bytes of this record that `root` is of
  std::optional<simdjson::dom::element> root = {};
  std::uint64_t without_json = 0;
  bool lacks_json = false;          ///< a path could not look into this record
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
    lacks_json = false;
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
      lacks_json = true;
      return false;
    }
    if (document.at_pointer(condition.pointer).get(field) != simdjson::SUCCESS) return false;
    std::string_view text = field.raw_json_token();
    if (text.starts_with('"')) return field.get(text) == simdjson::SUCCESS && holds(condition, text);
    return holds(condition, text.substr(0, text.find_first_of(" \t\r\n")), true);
  }

  /// One part that is certain decides, whatever the undecided ones would say.
  bool are_parts_met(const Condition& joined, const RecordView& record) {
    std::string_view why;
    for (const Condition& part : joined.parts) {
      const bool met = is_met(part, record);
      if (!undecided.empty())
        why = std::exchange(undecided, {});
      else if (met != joined.needs_all_parts)
        return met;
    }
    return why.empty() ? joined.needs_all_parts : leave_undecided(why);
  }

  bool is_met(const Condition& condition, const RecordView& record) {
    if (!condition.parts.empty()) return are_parts_met(condition, record);
    if (condition.source == Condition::Source::header && record.header_count > kMostHeaders)
      return leave_undecided(kTooManyHeaders);
    if (condition.source == Condition::Source::header)
      return std::ranges::any_of(
          parse_record_headers(record).value_or(std::vector<RecordHeader>()), [&](const RecordHeader& header) {
            return header.key == condition.header && header.value && holds(condition, *header.value);
          });
    const std::optional<ByteSpan>& bytes = condition.source == Condition::Source::key ? record.key : record.value;
    if (!bytes) return condition.if_null && condition.pointer.empty();
    if (condition.pointer.empty()) return holds(condition, as_text(*bytes));
    constexpr std::size_t kRegistryFrame = 5;
    const bool has_frame = bytes->size() > kRegistryFrame && bytes->front() == std::byte{0};
    const std::string_view json = as_text(*bytes).substr(has_frame ? kRegistryFrame : 0);
    if (json.size() > kMostJsonBytes) {
      if (has_fields(json)) return leave_undecided(kTooMuchJson);
      lacks_json = true;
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

Result<RecordFilter> RecordFilter::parse(std::string text, std::string_view where, bool ignore_case) {
  constexpr std::size_t kMostInAnyCase = 1024;
  RecordFilter filter;
  if (where.find_first_not_of(" \t\r\n") != std::string_view::npos) {
    auto conditions = parse_conditions(where, ignore_case);
    if (!conditions) return fail(conditions.error());
    filter.conditions_ = std::make_unique<Conditions>(std::move(*conditions));
  }
  if (ignore_case && !text.empty()) {
    if (text.size() <= kMostInAnyCase) filter.any_case_ = search_expression(any_case_pattern(text), true);
    if (!filter.any_case_ || !filter.any_case_->ok())
      return fail(Errc::invalid_argument,
                  fmt::format("a text in any letter case has at most {} bytes; shorten it", kMostInAnyCase));
  }
  if (is_utf8(text)) filter.texts_ = {with_escaped_letters(text, false), with_escaped_letters(text, true)};
  filter.texts_.insert(std::move(text));
  filter.texts_.erase("");
  return filter;
}

std::uint64_t RecordFilter::without_json() const { return conditions_ ? conditions_->without_json : 0; }

bool RecordFilter::matches(const RecordView& record) {
  not_searched_ = {};
  const auto has_text = [this](const std::optional<ByteSpan>& bytes) {
    if (bytes && any_case_) {
      const std::string_view text = as_text(*bytes);
      return re2::RE2::PartialMatch({text.data(), text.size()}, *any_case_);
    }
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
  const bool may_match = conditions_->is_met(conditions_->all, record);
  if (!may_match && conditions_->lacks_json) ++conditions_->without_json;
  if (!conditions_->undecided.empty()) not_searched_ = conditions_->undecided;
  if (!may_match) not_searched_ = {};
  conditions_->forget_record();
  return may_match && not_searched_.empty();
}

}  // namespace sluice::broker
