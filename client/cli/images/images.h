// `sluice image`: the parts that its verbs share. The verbs read the bucket `oci` themselves, and need no gateway.
// Owner: the verb.
#pragma once

#include "client/cli/objects/objects.h"
#include "client/images/names.h"
#include "client/images/store.h"

namespace sluice::cli {

/// Waits for a call that takes a callback.
template <class Value, class Call>
Result<Value> outcome_of(const Call& call) {
  const Pending<Value> pending;
  call(pending.finisher());
  return pending.get();
}

Bucket image_bucket(const Client& client);
Result<std::vector<std::string>> load_repository_names(const images::Store& store);
Result<images::Repository> load_repository(const images::Store& store, const std::string& name);

/// The number of registered instances of a repository's service, by version.
using RunningVersions = std::map<std::string, std::size_t>;
Result<RunningVersions> running_versions(const Client& client, std::string_view repository);

// These two report a wrong name.
bool names_repository(const Session& session, std::string_view typed);
/// The reference may be the beginning of a digest.
std::optional<images::ImageName> typed_image(const Session& session, const std::string& typed);
/// Completes the beginning of a digest. Errors: not_found, invalid_argument (several digests begin so).
Result<std::string> whole_reference(const images::Repository& repository, const std::string& reference);
/// `sha256:` and 12 digits
std::string short_digest(std::string_view digest);

/// Reports an error, and returns the exit status.
int complain_of_images(const Session& session, std::string_view attempt, const Error& error);
Argument image_argument(std::string& into);

Command image_list_verb(Session& session);
Command image_describe_verb(Session& session);
Command image_remove_verb(Session& session);
Command image_prune_verb(Session& session);
Command image_collect_verb(Session& session);

}  // namespace sluice::cli
