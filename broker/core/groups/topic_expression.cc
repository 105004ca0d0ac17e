#include "broker/core/groups/topic_expression.h"

#include <fmt/format.h>
#include <re2/re2.h>

namespace sluice::broker {

Result<TopicExpression> TopicExpression::parse(const std::string& text) {
  constexpr std::size_t kMostText = 4'096;
  constexpr std::int64_t kMostMemory = 1 << 20;
  if (text.size() > kMostText)
    return fail(Errc::invalid_pattern,
                fmt::format("a regular expression has {} bytes, and {} are allowed", text.size(), kMostText));
  re2::RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(kMostMemory);
  auto expression = std::make_shared<const re2::RE2>(text, options);
  if (!expression->ok()) return fail(Errc::invalid_pattern, "no regular expression: " + expression->error());
  return TopicExpression(std::move(expression));
}

bool TopicExpression::matches(std::string_view topic) const {
  return re2::RE2::FullMatch({topic.data(), topic.size()}, *expression_);  // RE2 has a view type of its own
}

}  // namespace sluice::broker
