// Buckets keep files of any size under names. They are replicated like all other data.
//
//   auto scans = client.objects("scans");
//   auto stored = scans.put("17.pdf", bytes).get();  // name, size, digest, revision
//   auto reader = scans.read("17.pdf").get();        // next() gives the pieces
//
// `sluice object` reads and writes the same buckets.
#pragma once

#include <sluice/client.h>
#include <sluice/objects_types.h>

namespace sluice {
using sluice_objects::Bucket, sluice_objects::BucketInfo, sluice_objects::BucketLimits, sluice_objects::BucketOptions,
    sluice_objects::Buckets, sluice_objects::BucketSpec, sluice_objects::BucketUsage, sluice_objects::CollectOptions,
    sluice_objects::CollectReport, sluice_objects::ObjectInfo, sluice_objects::ObjectPiece, sluice_objects::ObjectQuery,
    sluice_objects::ObjectRange, sluice_objects::ObjectReader, sluice_objects::PutOptions, sluice_objects::Upload,
    sluice_objects::UploadOptions;
}
