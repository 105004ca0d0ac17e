// Makes the handles of Client::objects() and Client::buckets(). Thread safety: every thread.
#pragma once

#include <sluice/objects.h>

#include "client/core/core.h"

namespace sluice {

Bucket make_bucket(const std::shared_ptr<Core>& core, std::string name, const BucketOptions& options);
Buckets make_buckets(const std::shared_ptr<Core>& core);

}  // namespace sluice
