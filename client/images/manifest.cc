#include "client/images/manifest.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "client/images/fault.h"
#include "client/images/names.h"
#include "protocol/base/words.h"

namespace sluice::images {

namespace {

using Json = nlohmann::json;

constexpr std::string_view kDockerManifest = "application/vnd.docker.distribution.manifest.v2+json",
                           kDockerList = "application/vnd.docker.distribution.manifest.list.v2+json";
constexpr std::size_t kDeepestJson = 64, kMostJsonValues = 100'000, kLongestMediaType = 255;

bool is_index_type(std::string_view type) { return type == kOciIndex || type == kDockerList; }
bool is_manifest_type(std::string_view type) {
  return is_index_type(type) || type == kOciManifest || type == kDockerManifest;
}

Error invalid_manifest(std::string_view why) {
  return fault(Fault::manifest_invalid, fmt::format("the manifest is invalid: {}", why));
}

Error oversized_manifest(std::size_t limit, std::string_view things) {
  return fault(Fault::manifest_too_large,
               fmt::format("the manifest has more than {} {}. Move its bulk into blobs, or split it with an index",
                           limit, things));
}

/// A parsed value takes about 100 bytes, however short its text is. So this runs before the parser.
Result<void> check_json_bounds(std::string_view text) {
  if (text.size() > kMostManifestBytes) return oversized_manifest(kMostManifestBytes >> 20, "MiB");
  std::size_t depth = 0, values = 0;
  bool in_string = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '\0') return invalid_manifest("it has a zero byte");  // the parser would take it for the end
    if (c == '\\') ++at;
    if (c == '"') in_string = !in_string;
    if (in_string) continue;
    const bool opens = c == '{' || c == '[';
    if (opens && ++depth > kDeepestJson)
      return invalid_manifest(fmt::format("it has more than {} levels", kDeepestJson));
    if ((c == '}' || c == ']') && depth > 0) --depth;
    if ((opens || c == ',') && ++values > kMostJsonValues) return oversized_manifest(kMostJsonValues, "values");
  }
  return {};
}

/// A missing member counts as null.
const Json& member(const Json& object, const char* name) {
  static const Json none;
  const auto found = object.find(name);
  return found == object.end() ? none : *found;
}

/// Keeps the first fault, and reads on with empty values.
class ManifestReader {
 public:
  explicit ManifestReader(const Json& root) : root_(root) {}

  Result<Manifest> read(std::string_view content_type) {
    if (member(root_, "schemaVersion") != 2) refuse("schemaVersion must be 2");
    check_spelling();
    read_type(content_type);
    manifest_.artifact_type = media_type(root_, "artifactType");
    is_index_type(manifest_.media_type) ? read_index() : read_image();
    if (has("subject")) manifest_.subject = digest(member(root_, "subject"), "subject");
    if (has("annotations")) read_annotations(member(root_, "annotations"));
    if (fault_) return *fault_;
    std::size_t references = 0;
    for (auto* digests : {&manifest_.blobs, &manifest_.foreign_blobs, &manifest_.children}) {
      std::sort(digests->begin(), digests->end());
      digests->erase(std::unique(digests->begin(), digests->end()), digests->end());
      references += digests->size();
    }
    if (references > kMostReferences) return oversized_manifest(kMostReferences, "references");
    return std::move(manifest_);
  }

 private:
  bool has(const char* name) const { return !member(root_, name).is_null(); }
  void refuse(std::string_view why) {
    if (!fault_) fault_ = invalid_manifest(why);
  }

  /// Clients in Go read `Layers` as `layers`. Such an image would work until its blobs are collected.
  void check_spelling() {
    for (auto at = root_.begin(); at != root_.end(); ++at)
      for (const char* name : {"config", "layers", "manifests"})
        if (at.key() != name && same_word(at.key(), name)) refuse(fmt::format("{} must be in lower case", at.key()));
  }

  /// A general Content-Type, such as curl's, leaves the choice to the document.
  void read_type(std::string_view content_type) {
    const std::string header = lower_cased(content_type.substr(0, content_type.find_first_of("; \t")));
    std::string& type = manifest_.media_type;
    type = media_type(root_, "mediaType");
    if (header.starts_with("application/vnd.")) {
      if (!type.empty() && type != header)
        refuse(fmt::format("its mediaType is '{}', but the Content-Type is {}", type, quoted_name(header)));
      type = header;
    }
    if (type.empty()) type = has("manifests") ? kOciIndex : kOciManifest;
    if (!is_manifest_type(type))
      refuse(fmt::format("the type {} is not supported. Use OCI's types, or Docker's schema 2", quoted_name(type)));
    // Otherwise one digest could stand for two images (CVE-2021-41190).
    if (is_index_type(type) ? has("config") || has("layers") : has("manifests"))
      refuse("only an index has manifests, and only an image has config and layers");
  }

  void read_image() {
    const Json& config = member(root_, "config");
    manifest_.blobs.push_back(digest(config, "config"));
    if (manifest_.artifact_type.empty()) manifest_.artifact_type = media_type(config, "mediaType");
    const Json& layers = list("layers");
    for (std::size_t nth = 0; !fault_ && nth < layers.size(); ++nth) {
      const Json& urls = member(layers[nth], "urls");
      (urls.is_array() && !urls.empty() ? manifest_.foreign_blobs : manifest_.blobs)
          .push_back(digest(layers[nth], fmt::format("layers[{}]", nth)));
    }
  }

  /// The index of a BuildKit cache lists blobs.
  void read_index() {
    const Json& entries = list("manifests");
    for (std::size_t nth = 0; !fault_ && nth < entries.size(); ++nth) {
      const std::string type = media_type(entries[nth], "mediaType");
      (type.empty() || is_manifest_type(type) ? manifest_.children : manifest_.blobs)
          .push_back(digest(entries[nth], fmt::format("manifests[{}]", nth)));
    }
  }

  void read_annotations(const Json& annotations) {
    const auto is_text = [](const Json& value) { return value.is_string(); };
    if (!annotations.is_object() || !std::all_of(annotations.begin(), annotations.end(), is_text))
      return refuse("annotations must be an object of strings");
    if (!annotations.empty()) manifest_.annotations = annotations.dump();
  }

  const Json& list(const char* name) {
    if (has(name) && !member(root_, name).is_array()) refuse(fmt::format("{} must be an array", name));
    return member(root_, name);
  }

  /// The result needs no escapes in rows, headers and JSON.
  std::string media_type(const Json& object, const char* name) {
    const Json& value = member(object, name);
    const auto* const text = value.get_ptr<const std::string*>();
    const auto is_plain = [](char c) { return c > ' ' && c <= '~' && c != '"' && c != '\\'; };
    if (text != nullptr && text->size() <= kLongestMediaType && std::ranges::all_of(*text, is_plain)) return *text;
    if (!value.is_null())
      refuse(fmt::format("each {} must have up to {} ASCII characters, without spaces or quotes", name,
                         kLongestMediaType));
    return {};
  }

  std::string digest(const Json& descriptor, std::string_view place) {
    const auto* const text = member(descriptor, "digest").get_ptr<const std::string*>();
    if (text == nullptr || !member(descriptor, "size").is_number_unsigned()) {
      refuse(fmt::format("{} must be a descriptor with a digest and a size", place));
      return {};
    }
    if (const auto sound = check_digest(*text); !sound) refuse(fmt::format("in {}, {}", place, sound.error().message));
    manifest_.sizes.emplace(*text, member(descriptor, "size").get<std::uint64_t>());
    return *text;
  }

  const Json& root_;
  Manifest manifest_;
  std::optional<Error> fault_;
};

}  // namespace

Result<Manifest> parse_manifest(std::string_view bytes, std::string_view content_type) {
  if (auto bounded = check_json_bounds(bytes); !bounded) return bounded.error();
  const Json root = Json::parse(bytes, nullptr, false);
  if (!root.is_object()) return invalid_manifest("it is not a JSON object in UTF-8");
  return ManifestReader(root).read(content_type);
}

}  // namespace sluice::images
