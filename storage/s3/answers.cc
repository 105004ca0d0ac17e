#include "storage/s3/answers.h"

#include <charconv>
#include <ctime>
#include <nlohmann/json.hpp>
#include <pugixml.hpp>

#include "storage/s3/bucket.h"

namespace sluice::storage::s3 {
namespace {

std::optional<std::uint64_t> whole_number(std::string_view text) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
  return error == std::errc() && end == text.end() ? std::optional(number) : std::nullopt;
}

/// The document is empty unless all of the text is sound, so a cut listing never counts.
pugi::xml_document document_of(std::string_view xml) {
  pugi::xml_document document;
  if (!document.load_buffer(xml.data(), xml.size(), pugi::parse_default, pugi::encoding_utf8)) document.reset();
  return document;
}

std::optional<Credentials> if_complete(Credentials credentials) {
  if (!credentials.are_usable() || !credentials.expiration) return std::nullopt;
  return credentials;
}

}  // namespace

std::optional<ListingPage> parse_listing(std::string_view xml) {
  const pugi::xml_document document = document_of(xml);
  const pugi::xml_node result = document.child("ListBucketResult");
  if (result.empty()) return std::nullopt;
  ListingPage page;
  for (const pugi::xml_node object : result.children("Contents")) {
    const auto size = whole_number(object.child_value("Size"));
    if (!size || object.child("Key").empty()) return std::nullopt;
    page.objects.push_back({object.child_value("Key"), *size});
  }
  for (const pugi::xml_node folder : result.children("CommonPrefixes"))
    page.folders.emplace_back(folder.child_value("Prefix"));
  if (result.child("IsTruncated").text().as_bool()) {
    page.next_token = result.child_value("NextContinuationToken");
    if (page.next_token.empty()) return std::nullopt;
  }
  return page;
}

Refusal parse_refusal(std::string_view xml) {
  const pugi::xml_document document = document_of(xml);
  pugi::xml_node error = document.child("Error");
  if (error.empty()) error = document.child("ErrorResponse").child("Error");
  const auto name_in = [&](const char* element) {
    return is_plain_name(error.child_value(element)) ? error.child_value(element) : "";
  };
  return {name_in("Code"), name_in("Region")};
}

std::optional<Credentials> parse_sts_credentials(std::string_view xml) {
  const pugi::xml_document document = document_of(xml);
  const pugi::xml_node found =
      document.document_element().child("AssumeRoleWithWebIdentityResult").child("Credentials");
  return if_complete({found.child_value("AccessKeyId"), found.child_value("SecretAccessKey"),
                      found.child_value("SessionToken"), parse_timestamp(found.child_value("Expiration"))});
}

std::optional<Credentials> parse_json_credentials(std::string_view json) {
  const auto object = nlohmann::json::parse(json, nullptr, false);
  const auto text = [&](const char* name) {
    const auto found = object.find(name);
    return found != object.end() && found->is_string() ? found->get<std::string>() : std::string();
  };
  return if_complete(
      {text("AccessKeyId"), text("SecretAccessKey"), text("Token"), parse_timestamp(text("Expiration"))});
}

std::optional<WallTime> parse_timestamp(std::string_view text) {
  std::string whole(text);
  if (const std::size_t dot = whole.find('.'); dot != std::string::npos)
    whole.erase(dot, whole.find_first_not_of("0123456789", dot + 1) - dot);
  std::tm parts{};
  const char* const end = strptime(whole.c_str(), "%Y-%m-%dT%H:%M:%S%z", &parts);
  if (end != whole.c_str() + whole.size()) return std::nullopt;
  const long zone_s = parts.tm_gmtoff;  // timegm() clears it
  return std::chrono::seconds(timegm(&parts) - zone_s);
}

std::optional<ContentRange> parse_content_range(std::string_view text) {
  constexpr std::string_view kUnit = "bytes ";
  if (!text.starts_with(kUnit)) return std::nullopt;
  text.remove_prefix(kUnit.size());
  const auto first = whole_number(text.substr(0, text.find('-'))), size = whole_number(text.substr(text.find('/') + 1));
  if (!first || !size || *first >= *size) return std::nullopt;
  return ContentRange{*first, *size};
}

}  // namespace sluice::storage::s3
