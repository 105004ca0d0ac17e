// Fuzzes the reader of the files of `sluice apply`. The input counts as a file, and as a name and a value of an export.
#include <cstdint>
#include <cstdlib>

#include "client/cli/apply/document.h"
#include "client/cli/apply/yaml_text.h"

namespace {

using namespace sluice::cli;
using namespace sluice::cli::applying;

void read_in_every_way(const Entry& entry) {
  if (entry.findings->mistake_count > 1'000) return;
  entry.defines("thing", entry.joined());
  entry.count(entry.truth() ? 1 : 9);
  for (const Entry& inner : entry.is_list() ? entry.elements() : entry.members()) read_in_every_way(inner);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string file = "shop.yaml", input(reinterpret_cast<const char*>(data), size), name = input.substr(0, 1024);
  ConfigTree tree, exported;
  Findings findings;
  const std::vector<Entry> documents = read_documents(file, input, tree, findings);
  if (documents.empty() == findings.mistakes.empty()) std::abort();
  for (const Entry& document : documents) read_in_every_way(document);

  findings = {};
  const std::string text = section_text("section", {{name, {{name, list_text({input})}}}});
  const Entry field =
      read_documents(file, text, exported, findings).at(0).members().at(0).members().at(0).members().at(0);
  if (field.key != name || field.elements().at(0).node->text != input) std::abort();
  return 0;
}
