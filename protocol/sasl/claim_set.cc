#include "protocol/sasl/claim_set.h"

#include <algorithm>

namespace sluice::sasl {
namespace {

/// Removes the first piece from `text`, and returns it.
std::string_view take_piece(std::string_view& text, char end) {
  const std::string_view piece = text.substr(0, text.find(end));
  text.remove_prefix(std::min(piece.size() + 1, text.size()));
  return piece;
}

}  // namespace

void ClaimSet::add(std::string_view path, const std::vector<std::string>& values,
                   const std::vector<std::string>& names) {
  if ((values.empty() && names.empty()) || path.find('\0') != std::string_view::npos) return;
  items_.append("p").append(path).push_back('\0');
  for (const std::string& value : values)
    if (value.find('\0') == std::string::npos) items_.append("v").append(value).push_back('\0');
  for (const std::string& name : names)
    if (name.find('\0') == std::string::npos) items_.append("n").append(name).push_back('\0');
}

std::vector<std::string_view> ClaimSet::items_at(std::string_view path, bool with_names) const {
  std::vector<std::string_view> found;
  bool is_wanted = false;
  for (std::string_view rest = items_; !rest.empty();) {
    const std::string_view item = take_piece(rest, '\0');
    if (item.front() == 'p')
      is_wanted = item.substr(1) == path;
    else if (is_wanted && (with_names || item.front() == 'v'))
      found.push_back(item.substr(1));
  }
  return found;
}

std::optional<std::string_view> ClaimSet::text(std::string_view path) const {
  const std::vector<std::string_view> all = values(path);
  return all.size() == 1 ? std::optional(all.front()) : std::nullopt;
}

std::vector<std::string_view> ClaimSet::scopes() const {
  std::vector<std::string_view> words;
  for (const std::string_view path : {"scope", "scp"})
    for (std::string_view rest : values(path))
      while (!rest.empty())
        if (const std::string_view word = take_piece(rest, ' '); !word.empty()) words.push_back(word);
  return words;
}

bool ClaimSet::has(std::string_view path, std::string_view value) const {
  return std::ranges::count(path == "scope" || path == "scp" ? scopes() : items_at(path, true), value) > 0;
}

}  // namespace sluice::sasl
