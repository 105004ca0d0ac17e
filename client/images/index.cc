#include "client/images/index.h"

#include <sluice/objects.h>

namespace sluice::images {

namespace {

void read_rest(const ObjectReader& reader, const Done<void>& done) {
  reader.next().then([reader, done](Result<ObjectPiece> piece) {
    if (!piece) return done(piece.error());
    piece->last ? done({}) : read_rest(reader, done);
  });
}

}  // namespace

void read_through(const Bucket& bucket, const std::string& digest, const Done<void>& done) {
  bucket.read(digest, {.catch_up = false, .check_digest = false}).then([done](Result<ObjectReader> reader) {
    reader ? read_rest(*reader, done) : done(reader.error());
  });
}

void catch_up(const Bucket& bucket, Done<ViewedIndex> done) {
  const auto failed = [done](const Error& why) {
    why.code == ErrorCode::unknown_topic ? done(ViewedIndex(KeyValue())) : done(why);
  };
  bucket.index().then([bucket, done, failed](Result<KeyValue> view) {
    if (!view) return failed(view.error());
    view->catch_up().then([bucket, done, failed, rows = *view](Result<void> current) {
      current ? done(ViewedIndex(rows)) : failed(current.error());
    });
  });
}

bool may_try_again(const Error& error, Attempts& attempts) {
  // Each conflict is the success of another write. So a call needs as many attempts as it has rivals.
  constexpr int kMostConflicts = 1'000, kMostOutages = 2;
  if (error.code == ErrorCode::conflict) return ++attempts.conflicts <= kMostConflicts;
  return error.code == ErrorCode::outcome_unknown && ++attempts.outages <= kMostOutages;
}

}  // namespace sluice::images
