#include "client/cli/images/stored_names.h"

#include "client/cli/images/images.h"

namespace sluice::cli {
namespace {

using StoredNames = std::vector<std::string>;

StoredNames bucket_names(const Client& client, std::string_view ending) {
  StoredNames names;
  for (BucketInfo& bucket : client.buckets().list().get().value_or(std::vector<BucketInfo>()))
    names.push_back(bucket.name.append(ending));
  return names;
}

/// A name ends behind its next slash, as those of directories do.
StoredNames object_names(const Client& client, const ObjectPath& typed) {
  StoredNames names;
  const auto objects = client.objects(typed.bucket).list({.prefix = typed.name}).get();
  if (!objects) return names;
  for (const ObjectInfo& object : *objects) {
    const std::size_t end = std::min(object.name.find('/', typed.name.size()), object.name.size()) + 1;
    if (std::string name = typed.bucket + "/" + object.name.substr(0, end); names.empty() || names.back() != name)
      names.push_back(std::move(name));
  }
  return names;
}

StoredNames repository_names(const images::Store& store, std::string_view ending) {
  StoredNames names = load_repository_names(store).value_or(StoredNames());
  for (std::string& name : names) name += ending;
  return names;
}

StoredNames tagged_names(const images::Store& store, const std::string& name) {
  StoredNames names;
  if (const auto repository = load_repository(store, name))
    for (const auto& [tag, row] : repository->tags) names.push_back(images::image_name(name, tag));
  return names;
}

}  // namespace

std::vector<std::string> stored_names(const Client& client, Completes kind, const std::string& typed) {
  if (kind == Completes::buckets) return bucket_names(client, "");
  if (kind == Completes::objects)
    return typed.find('/') == std::string::npos ? bucket_names(client, "/") : object_names(client, ObjectPath(typed));
  const images::Store store(image_bucket(client));
  if (kind == Completes::repositories) return repository_names(store, "");
  const std::size_t colon = typed.find(':');
  return colon == std::string::npos ? repository_names(store, ":") : tagged_names(store, typed.substr(0, colon));
}

}  // namespace sluice::cli
