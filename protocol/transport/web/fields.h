// The header fields of an HTTP message, in their order. Names match in any letter case.
//
// Invariants: each name is a token, and no value has a control character other than a tab. So no text can end its line.
// Pure. Owner: protocol/transport/web.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sluice::web {

struct Field {
  std::string_view name, value;
};

/// Whether the text can be a method, or the name of a field (RFC 9110, 5.6.2).
bool is_token(std::string_view text);
bool is_field_value(std::string_view text);
/// Whether the field describes the connection or the framing. Only the server and the client write such fields.
bool is_connection_field(std::string_view name);
/// Removes spaces and tabs at both ends.
std::string_view trimmed(std::string_view text);
/// Removes the first item from a list, and returns it without spaces.
std::string_view take_item(std::string_view& list, char separator = ',');

class Fields {
 public:
  class Iterator {
   public:
    Iterator(const Fields& fields, std::size_t nth) : fields_(&fields), nth_(nth) {}
    Field operator*() const { return (*fields_)[nth_]; }
    void operator++() { ++nth_; }
    bool operator==(const Iterator&) const = default;

   private:
    const Fields* fields_;
    std::size_t nth_;
  };

  Fields() = default;
  Fields(std::initializer_list<Field> fields);

  /// Returns false, and adds nothing, if HTTP can't carry the field.
  bool add(std::string_view name, std::string_view value);
  /// Adds a field that another Fields or a parser has checked.
  void add_checked(Field field);
  void clear();

  /// The value of the first field with this name. All views are valid until the next change.
  std::optional<std::string_view> get(std::string_view name) const;
  std::size_t count(std::string_view name) const;
  /// Whether a field with this name has the word in its list, in any letter case.
  bool lists(std::string_view name, std::string_view word) const;

  Field operator[](std::size_t nth) const {
    const Place& place = places_[nth];
    const char* const name = lines_.data() + place.start;
    return {{name, place.name_size}, {name + place.name_size + 2, place.value_size}};
  }
  std::size_t size() const { return places_.size(); }
  Iterator begin() const { return {*this, 0}; }
  Iterator end() const { return {*this, size()}; }
  /// All fields as lines of HTTP/1.1.
  std::string_view lines() const { return lines_; }

 private:
  struct Place {
    std::uint32_t start, name_size, value_size;
  };
  std::string lines_;
  std::vector<Place> places_;
};

}  // namespace sluice::web
