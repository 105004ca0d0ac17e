#include "broker/http/platform/consul_filter.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "protocol/base/words.h"

namespace sluice::broker {

struct ConsulFilter::Term {
  enum class Kind : std::uint8_t { all, any, none, equals, is_empty, contains, matches };
  Kind kind = Kind::all;
  std::vector<Term> parts = {};  ///< of the first three kinds
  bool negated = false;
  std::vector<std::string> path = {};
  std::string value = {};
  std::shared_ptr<const re2::RE2> expression = {};
};

namespace {

using FilterTerm = ConsulFilter::Term;
using FilterPath = std::span<const std::string>;
using TermKind = FilterTerm::Kind;

constexpr std::size_t kMostFilterTerms = 128, kMostFilterExpressions = 16;

/// A field that ends with a dot has others below it. The fields of Consul's mesh are always empty here.
std::string_view fields_of(ConsulShape shape) {
  switch (shape) {
    case ConsulShape::node: return " ID Node Address Datacenter TaggedAddresses. Meta. ";
    case ConsulShape::agent_service:
      return " ID Service Tags Meta. Address Port Weights. TaggedAddresses. EnableTagOverride Datacenter Kind Proxy. "
             "Connect. ";
    case ConsulShape::catalog_service:
      return " ID Node Address Datacenter TaggedAddresses. NodeMeta. ServiceID ServiceName ServiceTags ServiceMeta. "
             "ServiceAddress ServicePort ServiceWeights. ServiceTaggedAddresses. ServiceEnableTagOverride ServiceKind "
             "ServiceProxy. ServiceConnect. ";
    case ConsulShape::service_entry: return " Node. Service. Checks. ";
    case ConsulShape::check: return " Node CheckID Name Status Notes Output ServiceID ServiceName ServiceTags Type ";
  }
  return {};
}

/// Keeps the first error, and reads nothing behind it.
class FilterParser {
 public:
  FilterParser(std::string_view text, ConsulShape shape, const Datacenter& datacenter)
      : size_(text.size()), rest_(text), shape_(shape), datacenter_(datacenter) {}

  Result<FilterTerm> whole() {
    FilterTerm term = chain(TermKind::any);
    if (!rest_.empty()) refuse("expected `and`, `or` or the end");
    if (error_) return fail(Errc::invalid_argument, *error_);
    return term;
  }

 private:
  void refuse(std::string_view why) {
    if (!error_) error_ = fmt::format("the filter is wrong at character {}: {}", size_ - rest_.size() + 1, why);
    rest_ = {};
  }
  void skip_spaces() { rest_.remove_prefix(std::min(rest_.find_first_not_of(" \t\r\n"), rest_.size())); }
  std::string_view next_word() const { return rest_.substr(0, rest_.find_first_of(" \t\r\n()[].=!\"`'")); }
  bool takes(std::string_view token) {
    skip_spaces();
    const bool is_there = token.front() >= 'a' ? next_word() == token : rest_.starts_with(token);
    if (is_there) rest_.remove_prefix(token.size());
    return is_there;
  }
  void expect(std::string_view token) {
    if (!takes(token)) refuse(fmt::format("expected `{}`", token));
  }

  std::string word() {
    skip_spaces();
    std::string text(next_word());
    std::size_t end = text.size();
    if (rest_.starts_with('`') && rest_.find('`', 1) != std::string_view::npos) {
      end = rest_.find('`', 1) + 1;
      text = rest_.substr(1, end - 2);
    } else if (rest_.starts_with('"')) {
      for (end = 1; end < rest_.size() && rest_[end] != '"';) end += rest_[end] == '\\' ? 2 : 1;
      const auto json = nlohmann::json::parse(rest_.substr(0, end + 1), nullptr, false);
      end = json.is_string() ? end + 1 : 0;
      if (json.is_string()) text = json.get<std::string>();
    }
    rest_.remove_prefix(end);
    if (end == 0) refuse("expected a word, or a text in double quotes or backticks");
    return text;
  }
  std::vector<std::string> operand() {
    std::vector<std::string> path{word()};
    for (;;) {
      const bool has_brackets = takes("[");
      if (!has_brackets && !takes(".")) return path;
      path.push_back(word());
      if (has_brackets) expect("]");
    }
  }
  static std::string as_value(FilterPath path) {
    std::string value = path.front();
    for (const std::string& part : path.subspan(1)) value.append(".").append(part);
    return value;
  }
  void check_selector(FilterPath path, ConsulShape shape) {
    const std::string_view fields = fields_of(shape);
    if (fields.find(" " + path[0] + ". ") == std::string_view::npos &&
        (path.size() > 1 || fields.find(" " + path[0] + " ") == std::string_view::npos))
      return refuse(fmt::format("there is no selector {:?}; these exist:{}", as_value(path), fields));
    if (shape == ConsulShape::service_entry && path.size() > 1)
      check_selector(path.subspan(1), path[0] == "Node"      ? ConsulShape::node
                                      : path[0] == "Service" ? ConsulShape::agent_service
                                                             : ConsulShape::check);
  }
  /// A key of metadata with the same name is not that field.
  bool selects(const FilterTerm& term, std::string_view field) const {
    return term.path.back() == field && term.path.size() == (shape_ == ConsulShape::service_entry ? 2U : 1U);
  }
  void compile(FilterTerm& term) {
    if (++expressions_ > kMostFilterExpressions)
      return refuse(fmt::format("it may use `matches` {} times", kMostFilterExpressions));
    re2::RE2::Options options(re2::RE2::Quiet);
    options.set_max_mem(32 << 10);
    options.set_case_sensitive(!selects(term, "Node"));
    term.expression = std::make_shared<const re2::RE2>(term.value, options);
    if (!term.expression->ok()) refuse(term.expression->error());
  }

  FilterTerm comparison() {
    FilterTerm term{.kind = TermKind::equals, .path = operand()};
    term.negated = takes("!=");
    if (term.negated || takes("==")) {
      term.value = as_value(operand());
    } else if (takes("is")) {
      term.kind = TermKind::is_empty;
      term.negated = takes("not");
      expect("empty");
    } else {
      term.negated = takes("not");
      term.kind = takes("matches") ? TermKind::matches : TermKind::contains;
      const bool value_is_first = term.kind == TermKind::contains && !takes("contains");
      if (value_is_first && !takes("in")) refuse("expected ==, !=, is, in, contains or matches");
      term.value = as_value(value_is_first ? std::exchange(term.path, operand()) : operand());
      if (term.kind == TermKind::matches) compile(term);
    }
    check_selector(term.path, shape_);
    if (selects(term, "Node")) term.value = lower_cased(term.value);
    if (selects(term, "Datacenter") && datacenter_.has_name(term.value)) term.value = datacenter_.name;
    return term;
  }
  FilterTerm single() {
    if (++terms_ > kMostFilterTerms) refuse(fmt::format("it may have {} terms", kMostFilterTerms));
    if (takes("not")) return {TermKind::none, {single()}};
    if (!takes("(")) return comparison();
    FilterTerm inner = chain(TermKind::any);
    expect(")");
    return inner;
  }
  FilterTerm chain(TermKind kind) {
    FilterTerm term{kind};
    do {
      term.parts.push_back(kind == TermKind::any ? chain(TermKind::all) : single());
    } while (takes(kind == TermKind::any ? "or" : "and"));
    return term;
  }

  const std::size_t size_;
  std::string_view rest_;
  const ConsulShape shape_;
  const Datacenter& datacenter_;
  std::size_t terms_ = 0, expressions_ = 0;
  std::optional<std::string> error_;
};

/// An absent value is null.
bool compares(const FilterTerm& term, const nlohmann::json& value, MatchBudget& budget) {
  if (value.is_structured() && term.kind == TermKind::is_empty) return value.empty();
  if (value.is_array()) return std::find(value.begin(), value.end(), term.value) != value.end();
  if (value.is_object()) return term.kind == TermKind::contains && value.contains(term.value);
  const std::string text = value.is_string() ? value.get<std::string>() : value.empty() ? "" : value.dump();
  if (term.kind == TermKind::equals)
    return text == term.value || (term.path.back() == "Native" && term.value == "false" && value.is_null());
  if (term.kind == TermKind::is_empty) return text.empty();
  if (term.kind == TermKind::matches)
    return !value.is_null() && budget.pays(term.expression->ProgramSize(), text.size()) &&
           re2::RE2::PartialMatch(text, *term.expression);
  return text.find(term.value) != std::string::npos;
}

bool holds_at(const FilterTerm& term, const nlohmann::json& value, FilterPath path, MatchBudget& budget) {
  if (value.is_array() && (!path.empty() || term.kind == TermKind::matches || term.kind == TermKind::equals))
    return std::any_of(value.begin(), value.end(),
                       [&](const nlohmann::json& one) { return holds_at(term, one, path, budget); });
  if (path.empty()) return compares(term, value, budget) != term.negated;
  const auto member = value.find(path.front());
  return member == value.end() ? holds_at(term, nullptr, {}, budget) : holds_at(term, *member, path.subspan(1), budget);
}

bool term_holds(const FilterTerm& term, const nlohmann::json& item, MatchBudget& budget) {
  const auto holds = [&](const FilterTerm& part) { return term_holds(part, item, budget); };
  switch (term.kind) {
    case TermKind::all: return std::ranges::all_of(term.parts, holds);
    case TermKind::any: return std::ranges::any_of(term.parts, holds);
    case TermKind::none: return std::ranges::none_of(term.parts, holds);
    default: return holds_at(term, item, term.path, budget);
  }
}

}  // namespace

Result<ConsulFilter> ConsulFilter::parse(std::string_view text, ConsulShape shape, const Datacenter& datacenter) {
  ConsulFilter filter;
  if (text.empty()) return filter;
  auto root = FilterParser(text, shape, datacenter).whole();
  if (!root) return fail(root.error());
  filter.root_ = std::make_shared<const Term>(std::move(*root));
  return filter;
}

bool ConsulFilter::passes(std::string_view json, MatchBudget& budget) const {
  // The budget grows with the list, so simple expressions work for any number of instances.
  constexpr std::size_t kStepsAByte = 8;
  budget.add(kStepsAByte * json.size());
  return is_empty() || (!budget.is_spent() && term_holds(*root_, nlohmann::json::parse(json, nullptr, false), budget));
}

}  // namespace sluice::broker
