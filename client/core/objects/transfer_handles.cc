// The public classes Upload and ObjectReader. They run on the calling thread, and pass the work to the loop's thread.
#include "client/core/no_handle.h"
#include "client/core/objects/reader.h"
#include "client/core/objects/upload.h"

namespace sluice_objects {

using namespace sluice;
using namespace sluice::objects;

namespace {

constexpr NoHandle kNoUpload{"Upload", "Bucket::upload()"}, kNoReader{"ObjectReader", "Bucket::read()"};

/// Takes the upload for one call, and adds that call's bytes.
Result<void> enter_upload(Upload::Impl& upload, std::string_view piece) {
  if (auto fits = check_object_size(*upload.bucket, upload.size + piece.size()); !fits) return fits;
  if (upload.busy.exchange(true))
    return make_error(ErrorCode::invalid_argument, "an upload takes one call at a time; wait for each outcome");
  upload.content.add(piece, upload.chunk_bytes);
  upload.size += piece.size();
  return {};
}

/// Most small pieces give the loop's thread nothing to do. Two changes of threads would cost more than their hash.
bool is_only_buffered(const Upload::Impl& upload) {
  return upload.content.chunks.front().size() < upload.chunk_bytes && !upload.writer.wants_call() &&
         !upload.bucket->core->runtime->inherited();
}

template <class T>
Pending<T> call_upload(const UploadPtr& handle, std::string_view piece,
                       UniqueFunction<void(Upload::Impl&, const Done<T>&)> first) {
  if (!handle) return kNoUpload;
  const UploadPtr upload = handle->shared_from_this();
  const Result<void> entered = enter_upload(*upload, piece);
  if constexpr (std::is_void_v<T>) {
    if (entered && !piece.empty() && is_only_buffered(*upload)) {
      upload->busy = false;
      return Pending<void>::done({}, upload->bucket->core->runtime->driver());
    }
  }
  return start_call<T>(upload->bucket->core, [upload, entered, first = std::move(first)](const Done<T>& done) mutable {
    // A refusal ends the upload, so that a program that ignores it can't store an object with a hole.
    if (!entered) return done(upload->writer.fail(entered.error()));
    first(*upload, [upload, done](Result<T> outcome) {
      upload->busy = false;
      done(std::move(outcome));
    });
  });
}

}  // namespace

std::string Upload::id() const { return impl_ ? impl_->id : std::string(); }
std::string Upload::note() const { return impl_ ? impl_->note : std::string(); }
std::uint64_t Upload::size() const { return impl_ ? impl_->size.load() : 0; }

Pending<void> Upload::write(std::string_view piece) const {
  return call_upload<void>(
      impl_, piece, [](Impl& upload, const auto& done) { upload.writer.send(upload.content.chunks, false, done); });
}

Pending<void> Upload::pause() const {
  return call_upload<void>(impl_, {}, [](Impl& upload, const auto& done) { upload.pause(done); });
}

Pending<std::string> Upload::digest() const {
  return call_upload<std::string>(impl_, {}, [](Impl& upload, const auto& done) { upload.digest(done); });
}

Pending<ObjectReader> Upload::read() const {
  return call_upload<ObjectReader>(impl_, {}, [](Impl& upload, const auto& done) { upload.read(as_handle(done)); });
}

Pending<ObjectInfo> Upload::finish(std::string name, PutOptions options) const {
  return call_upload<ObjectInfo>(
      impl_, {}, [name = std::move(name), options = std::move(options)](Impl& upload, const auto& done) mutable {
        upload.finish(std::move(name), std::move(options), done);
      });
}

Pending<void> Upload::abort() const {
  if (!impl_) return kNoUpload;
  return start_call<void>(impl_->bucket->core, [upload = impl_->shared_from_this()](const auto& done) {
    upload->abort(keeping(upload, done));
  });
}

ObjectInfo ObjectReader::info() const { return impl_ ? impl_->object.info() : ObjectInfo(); }

Pending<ObjectPiece> ObjectReader::next() const {
  if (!impl_) return kNoReader;
  const CorePtr core = impl_->bucket->core;
  auto pending = core->pending<ObjectPiece>();
  if (core->runtime->inherited()) return pending;
  pending.when_unwanted([weak = impl_->weak_from_this()](const Result<ObjectPiece>&, bool) {
    if (const auto reader = weak.lock()) reader->has_lost_piece = true;
  });
  core->post([reader = impl_->shared_from_this(), done = pending.finisher()] { reader->next(done); });
  return pending;
}

}  // namespace sluice_objects
