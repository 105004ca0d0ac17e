// Finds the files of `-f`, and hands their sections to the kinds.
#include <fmt/format.h>

#include <filesystem>
#include <utility>

#include "client/cli/apply/kinds.h"
#include "client/cli/apply/report.h"
#include "client/cli/base/whole_file.h"
#include "protocol/base/words.h"

namespace sluice::cli::applying {
namespace {

class FileReader {
 public:
  FileReader(ApplyFiles& files, Findings& findings) : files_(files), findings_(findings) {
    for (const Kind& kind : kKinds) {
      files_.sections[kind.section] = kind.make();
      known_keys_.append(", ").append(kind.section);
    }
  }

  void read_path(const std::string& path) {
    std::error_code error;
    if (path == "-" || !std::filesystem::is_directory(path, error)) return read_file(path);
    Names found;
    using Walk = std::filesystem::recursive_directory_iterator;
    for (Walk at(path, std::filesystem::directory_options::follow_directory_symlink, error); !error && at != Walk();
         at.increment(error)) {
      const std::string ending = lower_cased(at->path().extension().string());
      if (at->path().filename().string().starts_with('.'))
        at.disable_recursion_pending();
      else if (ending == ".yaml" || ending == ".yml" || ending == ".json")
        found.insert(at->path().string());
    }
    if (error)
      return findings_.add(
          {path}, fmt::format("the directory can't be read: {}; check it and those below it", error.message()));
    if (found.empty()) findings_.add({path}, "the directory has no .yaml, .yml or .json file; name another one");
    for (const std::string& file : found) read_file(file);
  }

  void finish() {
    if (is_whole_ && !first_.file.empty() && files_.owner.empty())
      findings_.add(first_, "the owner is missing; add a line such as `owner: shop`");
    if (findings_.mistakes.empty() && !has_section_)
      findings_.add(
          first_,
          "the file is empty except for its owner, and would revoke everything; add `topics: {}` if that is meant");
    files_.things = findings_.things;
  }

 private:
  void read_file(const std::string& path) {
    std::error_code error;
    const auto real = std::filesystem::canonical(path, error);
    if (bytes_ > Findings::kMostBytes || !seen_.insert(error ? path : real.string()).second) return;
    const std::string name = path == "-" ? "standard input" : path;
    const auto bytes = read_whole_file(path, Findings::kMostBytes);
    bytes_ += bytes ? bytes->size() : 0;
    ConfigTree tree;
    std::vector<Entry> documents;
    if (!bytes)
      findings_.add({name}, fmt::format("the file can't be read: {}; check the path behind -f", bytes.error().message));
    else if (bytes_ > Findings::kMostBytes)
      findings_.add({name}, "the files may have 16 MiB together; give a part to another owner");
    else
      documents = read_documents(name, without_byte_order_mark(*bytes), tree, findings_);
    is_whole_ = is_whole_ && !documents.empty();
    if (const auto folder = std::filesystem::path(path).parent_path(); std::exchange(folder_, folder) != folder)
      last_owner_.clear();
    for (const Entry& document : documents) {
      if (first_.file.empty()) first_ = document.place();
      for (const Entry& entry : document.members())
        if (!entry.key.starts_with("x-")) entry.key == "owner" ? read_owner(entry) : read_section(entry);
      if (findings_.for_sandbox && !last_owner_.empty())
        for (const auto& [id, place] : findings_.things) files_.owner_by_thing.try_emplace(id, last_owner_);
    }
  }

  void read_owner(const Entry& entry) {
    const std::string& owner = entry.node->text;
    if (entry.passes(check_owner(owner)) && !files_.owner.empty() && owner != files_.owner && !findings_.for_sandbox)
      entry.wrong(fmt::format("an earlier file has the owner '{}'; run one command for each owner", files_.owner));
    if (files_.owner.empty()) files_.owner = owner;
    last_owner_ = owner;
  }

  void read_section(const Entry& entry) {
    const auto* const section = find_in(files_.sections, section_called(entry.key));
    if (section == nullptr) return entry.unknown(known_keys_);
    has_section_ = true;
    if (entry.is_null()) entry.wrong("the section is empty; indent its lines, or write {} if it has none");
    for (const Entry& thing : entry.members()) (*section)->read(thing);
  }

  ApplyFiles& files_;
  Findings& findings_;
  std::string known_keys_ = "owner";
  /// A file without an owner has the last one in its folder, or else the next one.
  std::string last_owner_;
  std::filesystem::path folder_;
  Names seen_;
  Place first_;
  std::size_t bytes_ = 0;
  bool is_whole_ = true, has_section_ = false;
};

}  // namespace
}  // namespace sluice::cli::applying

namespace sluice::cli {

std::shared_ptr<const ApplyFiles> read_apply_files(const Session& session, const std::vector<std::string>& paths,
                                                   bool for_sandbox) {
  auto files = std::make_shared<ApplyFiles>();
  applying::Findings findings;
  findings.for_sandbox = for_sandbox;
  applying::FileReader reader(*files, findings);
  for (const std::string& path : paths) reader.read_path(path);
  reader.finish();
  applying::report_warnings(session, findings);
  if (findings.mistakes.empty()) return files;
  applying::report_mistakes(session, findings);
  return nullptr;
}

}  // namespace sluice::cli
