// The metrics of buckets. Each node reports all of them.
#include "broker/http/families/family.h"

namespace sluice::broker::metrics {
namespace {

MetricFamily bucket_used_bytes(const FamilySource& source) {
  MetricFamily family{"sluice_bucket_used_bytes", "Size of a bucket's data, with its garbage.", kGauge, {}};
  for (const BucketFigures& bucket : source.node.buckets)
    if (bucket.bytes) add_sample(family, {{"bucket", bucket.name}}, static_cast<double>(*bucket.bytes));
  return family;
}

MetricFamily bucket_max_bytes(const FamilySource& source) {
  MetricFamily family{"sluice_bucket_max_bytes", "Size beyond which a bucket refuses uploads.", kGauge, {}};
  for (const BucketFigures& bucket : source.node.buckets)
    add_sample(family, {{"bucket", bucket.name}}, static_cast<double>(bucket.max_bytes));
  return family;
}

}  // namespace

void list_bucket_families(Families& all) { all.insert(all.end(), {bucket_used_bytes, bucket_max_bytes}); }

}  // namespace sluice::broker::metrics
