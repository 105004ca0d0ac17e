#include "client/cli/images/platforms.h"

#include <nlohmann/json.hpp>

namespace sluice::cli {
namespace {

/// The config of an artifact may have any size and form.
constexpr ObjectRange kStartOfDocument{.length = images::kMostManifestBytes, .catch_up = false};

std::string image_member_text(const nlohmann::json& object, const char* name) {
  return object.contains(name) && object[name].is_string() ? object[name].get<std::string>() : "";
}

/// BuildKit gives its attestations the platform unknown/unknown.
void add_image_platform(const nlohmann::json& platform, std::vector<std::string>& into) {
  std::string text = image_member_text(platform, "os");
  if (text.empty() || text == "unknown") return;
  for (const char* name : {"architecture", "variant"})
    if (const std::string part = image_member_text(platform, name); !part.empty()) text += "/" + part;
  into.push_back(std::move(text));
}

}  // namespace

Result<std::vector<std::string>> platforms_of(const Bucket& bucket, const std::string& digest) {
  const auto bytes = bucket.get(digest, kStartOfDocument).get();
  if (!bytes) return bytes.error();
  const auto manifest = nlohmann::json::parse(*bytes, nullptr, false);
  std::vector<std::string> platforms;
  if (manifest.contains("manifests"))
    for (const nlohmann::json& child : manifest["manifests"])
      if (child.contains("platform")) add_image_platform(child["platform"], platforms);
  if (!manifest.contains("config") || manifest["config"].is_null()) return platforms;
  const auto config = bucket.get(image_member_text(manifest["config"], "digest"), kStartOfDocument).get();
  if (!config) return config.error();
  add_image_platform(nlohmann::json::parse(*config, nullptr, false), platforms);
  return platforms;
}

}  // namespace sluice::cli
