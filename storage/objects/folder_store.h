// An ObjectStore in a folder, which several machines may share. Each object is a file with the object's name.
// A crash can leave a file NAME-partial, which listings show like an object.
#pragma once

#include <memory>
#include <string>

#include "storage/objects/object_store.h"

namespace sluice::storage {

/// The store never makes `folder` itself, because a missing one may be on a disk that is not mounted.
std::unique_ptr<ObjectStore> make_folder_store(std::string folder);

}  // namespace sluice::storage
