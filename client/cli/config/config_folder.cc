#include "client/cli/config/config_folder.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <span>
#include <tuple>
#include <utility>

#include "client/cli/base/errors.h"
#include "protocol/base/words.h"

namespace sluice::cli {
namespace {

using FilePath = std::filesystem::path;

constexpr std::size_t kMostFolderEntries = 100'000;
/// In Spring a later ending wins.
constexpr std::array<std::string_view, 3> kSpringEndings = {".yaml", ".yml", ".properties"};
constexpr const char* kUsualProfiles[] = {"default", "local",      "dev",    "development", "test",      "testing",
                                          "ci",      "qa",         "uat",    "stage",       "staging",   "preprod",
                                          "prod",    "production", "docker", "k8s",         "kubernetes"};

std::size_t ending_rank(const FilePath& path) {
  return static_cast<std::size_t>(find_word(kSpringEndings, path.extension().string()) - kSpringEndings.begin());
}
bool is_spring_file(const FilePath& path) { return ending_rank(path) < kSpringEndings.size(); }

constexpr std::string_view kProjectResources = "src/main/resources";

/// The projects below a folder, and the files outside their sources that may have settings.
struct FolderSurvey {
  std::set<FilePath> projects, files;
};

Result<FolderSurvey> survey_folder(const FilePath& root) {
  FolderSurvey found;
  std::error_code error, ignored;
  std::size_t entries = 0;
  if (std::filesystem::is_directory(root / kProjectResources, ignored)) found.projects.insert(root);
  for (std::filesystem::recursive_directory_iterator
           at(root, std::filesystem::directory_options::skip_permission_denied, error),
       end;
       !error && at != end; at.increment(error)) {
    if (++entries > kMostFolderEntries) return invalid_argument("it has more than 100,000 files");
    const FilePath& path = at->path();
    const std::string name = path.filename();
    const bool is_of_build = (name == "src" || name == "target" || name == "build") &&
                             std::filesystem::is_directory(path.parent_path() / kProjectResources, ignored);
    if (name.starts_with('.') || name == "node_modules" || is_of_build)
      at.disable_recursion_pending();
    else if (std::filesystem::is_directory(path / kProjectResources, ignored))
      found.projects.insert(path);
    else if (is_spring_file(path) || profile_of_file(path, ""))
      found.files.insert(path);
  }
  if (error) return invalid_argument(fmt::format("cannot read {}: {}", root.string(), error.message()));
  return found;
}

class FolderListing {
 public:
  explicit FolderListing(const std::optional<std::set<std::string>>& profiles)
      : guesses_(!profiles),
        profiles_(profiles.value_or(std::set<std::string>(std::begin(kUsualProfiles), std::end(kUsualProfiles)))) {}

  Result<void> collect(const FilePath& folder, const std::string& owner, int depth) {
    std::error_code error, ignored;
    for (std::filesystem::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
      const std::string name = at->path().filename();
      if (++entries_ > kMostFolderEntries) return invalid_argument("it has more than 100,000 files");
      if (name.starts_with('.')) continue;
      if (!at->is_directory(ignored) && !at->is_other(ignored)) {
        add_file(at->path(), owner, depth);
      } else if (at->is_directory(ignored) &&
                 (name == "config" ? depth == 0 || folder.filename() != "config" : owner.empty())) {
        const std::size_t first = files_.size();
        if (auto listed = collect(at->path(), name == "config" ? owner : name, depth + 1); !listed) return listed;
        if (name != "config")
          for (File& file : std::span(files_).subspan(first)) file.source.named_by = at->path();
      } else {
        left_out_.insert(at->path());
      }
    }
    if (error) return invalid_argument(fmt::format("cannot read {}: {}", folder.string(), error.message()));
    return {};
  }

  Result<void> collect_project(const FilePath& project, const std::string& service) {
    std::error_code ignored;
    const std::string owner =
        service.empty() ? std::filesystem::canonical(project, ignored).filename().string() : service;
    const std::size_t first = files_.size();
    if (auto listed = collect(project / kProjectResources, owner, 0); !listed) return listed;
    if (service.empty()) {
      for (File& file : std::span(files_).subspan(first)) {
        file.source.named_by = project;
        file.source.of_project = true;
      }
    } else if (first != 0 && files_.size() > first) {
      return invalid_argument("it has several projects; import one of them, or leave out --service");
    }
    return {};
  }

  Result<ConfigFolder> finish(bool has_owner) {
    std::map<std::string, bool> has_profiles;  // by service
    for (File& file : files_) {
      if (!file.placed) split_name(file.source);
      has_profiles[file.source.service] |= !file.source.profile.empty();
    }
    std::ranges::sort(files_, {}, [](const File& file) {
      const ConfigSource& one = file.source;
      return std::tuple(one.service, one.profile, file.depth, !profile_of_file(one.path, ""), ending_rank(one.path),
                        one.path);
    });
    ConfigFolder folder{{}, {left_out_.begin(), left_out_.end()}};
    for (const File& file : files_) {
      const ConfigSource& one = folder.sources.emplace_back(file.source);
      if (file.placed && !has_owner && profiles_.contains(one.service))
        return invalid_argument(
            fmt::format("the folder of {} may stand for a service or for the profile {}; import it alone, with "
                        "--service or --profile",
                        one.path, one.service));
      if (file.placed || !guesses_ || has_profiles.at(one.service)) continue;
      for (std::size_t dash = one.service.find('-'); dash != std::string::npos; dash = one.service.find('-', dash + 1))
        if (has_profiles.contains(one.service.substr(0, dash)))
          return invalid_argument(fmt::format(
              "{} may be for the service {}, or for {} with the profile {}; name all profiles with --profiles A,B",
              one.path, one.service, one.service.substr(0, dash), one.service.substr(dash + 1)));
    }
    return folder;
  }

 private:
  struct File {
    ConfigSource source;
    int depth = 0;
    bool placed = false;  ///< otherwise the service is still the whole name, which may end with a profile
  };

  void add_file(const FilePath& path, const std::string& owner, int depth) {
    if (const auto profile = profile_of_file(path, owner)) {
      files_.push_back({{path, owner, *profile}, depth, true});
      if (!profile->empty()) profiles_.insert(*profile);
    } else if (owner.empty() && is_spring_file(path)) {
      files_.push_back({{path, path.stem()}, depth});
    } else {
      left_out_.insert(path);
    }
  }

  /// The longest known profile counts.
  void split_name(ConfigSource& source) const {
    const std::string stem = source.service;
    std::size_t dash = stem.find('-', 1);
    while (dash != std::string::npos && !profiles_.contains(stem.substr(dash + 1))) dash = stem.find('-', dash + 1);
    if (dash != std::string::npos) source = {source.path, stem.substr(0, dash), stem.substr(dash + 1)};
  }

  const bool guesses_;
  std::set<std::string> profiles_, left_out_;
  std::vector<File> files_;
  std::size_t entries_ = 0;
};

}  // namespace

std::optional<std::string> profile_of_file(const std::string& path, const std::string& service) {
  const std::string stem = FilePath(path).stem();
  const auto behind = [&](std::size_t bytes) { return stem.substr(std::min(bytes + 1, stem.size())); };
  if (constexpr std::string_view kDotnet = "appsettings";
      same_word(FilePath(path).extension().string(), ".json") && same_word(stem.substr(0, stem.find('.')), kDotnet))
    return behind(kDotnet.size());
  for (const std::string& base : {service, std::string("application")})
    if (!base.empty() && is_spring_file(path) && (stem == base || stem.starts_with(base + "-")))
      return behind(base.size());
  return std::nullopt;
}

Result<ConfigFolder> list_config_folder(const std::string& path, const std::string& service,
                                        const std::optional<std::set<std::string>>& profiles) {
  FolderListing listing(profiles);
  auto survey = survey_folder(path);
  if (!survey) return survey.error();
  for (const FilePath& project : survey->projects)
    if (const auto listed = listing.collect_project(project, service); !listed) return listed.error();
  if (survey->projects.empty())
    if (const auto listed = listing.collect(path, service, 0); !listed) return listed.error();
  auto folder = listing.finish(!service.empty() || !survey->projects.empty());
  if (!folder) return folder;
  for (const ConfigSource& source : folder->sources) survey->files.erase(source.path);
  std::erase_if(folder->left_out, [&](const std::string& one) { return survey->files.contains(one); });
  for (const FilePath& file : survey->files) {
    if (service.empty() && survey->projects.empty() && is_spring_file(file) && profile_of_file(file, ""))
      return invalid_argument(
          fmt::format("the folders of {} may stand for services, profiles or groups; import the inner folders and the "
                      "files beside them one by one, with --service or --profile where needed",
                      file.string()));
    folder->unplaced.push_back(file);
  }
  return folder;
}

}  // namespace sluice::cli
