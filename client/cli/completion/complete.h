// The completions that a shell offers for the word that is being
// typed, from the table. Pure, except for the requests for names.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "client/cli/base/command.h"

namespace sluice::cli {

struct Candidate {
  std::string text, help;
};

struct Completion {
  std::vector<Candidate> candidates;
  bool files = false;  ///< the shell has to offer files
};

/// The present names of topics, consumer groups, contexts, users, queues, routes or webhooks.
/// `flags` are the typed flags that have values, by name.
struct Names {
  using Flags = std::vector<std::pair<std::string, std::string>>;
  std::function<std::vector<std::string>(const Flags&)> topics, groups, contexts, users = {}, queues = {}, routes = {},
                                                                                  webhooks = {};
  /// The buckets, objects, repositories or images for the typed beginning of a word.
  std::function<std::vector<std::string>(const Flags&, Completes, const std::string&)> stored = {};
};

/// `words` follow the program's name. The last one is being typed and may be empty.
Completion complete(const Command& root, const std::vector<std::string>& words, const Names& names);

}  // namespace sluice::cli
