#include "protocol/transport/net/tls_records.h"

#include <utility>

namespace sluice::broker {

bool TlsRecords::attach(SSL* ssl) {
  static const BIO_METHOD* const method = [] {
    BIO_METHOD* made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "stream");
    CHECK(made != nullptr);
    BIO_meth_set_read_ex(made, on_read);
    BIO_meth_set_write_ex(made, on_write);
    BIO_meth_set_ctrl(made, [](BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1L : 0L; });
    return made;
  }();
  BIO* const bio = BIO_new(method);
  if (bio == nullptr) return false;
  BIO_set_data(bio, this);
  BIO_set_init(bio, 1);
  SSL_set_bio(ssl, bio, bio);
  return true;
}

int TlsRecords::on_read(BIO* bio, char* into, std::size_t most, std::size_t* done) {
  ByteSpan& input = static_cast<TlsRecords*>(BIO_get_data(bio))->input_;
  BIO_clear_retry_flags(bio);
  *done = std::min(most, input.size());
  if (*done == 0) {
    BIO_set_retry_read(bio);
    return 0;
  }
  std::memcpy(into, input.data(), *done);
  input = input.subspan(*done);
  return 1;
}

int TlsRecords::on_write(BIO* bio, const char* from, std::size_t size, std::size_t* done) {
  TlsRecords& self = *static_cast<TlsRecords*>(BIO_get_data(bio));
  BIO_clear_retry_flags(bio);
  *done = 0;
  if (self.output_size_ + size > kMostOutputBytes) return 0;
  self.reserve(size);
  std::memcpy(self.output_.get() + self.output_size_, from, size);
  self.output_size_ += size;
  *done = size;
  return 1;
}

MutableByteSpan TlsRecords::prepare(std::size_t bytes) {
  CHECK(input_.empty());
  if (bytes <= kSmallBytes) {
    release_input();
    return space_ = small_;
  }
  if (large_size_ < bytes) {
    large_ = std::make_unique_for_overwrite<std::byte[]>(bytes);
    large_size_ = bytes;
  }
  return space_ = {large_.get(), bytes};
}

void TlsRecords::commit(std::size_t bytes) {
  input_ = space_.first(bytes);
  filled_ = bytes == space_.size();
}

void TlsRecords::release_input() {
  if (!input_.empty()) return;
  large_.reset();
  large_size_ = 0;
}

void TlsRecords::reserve(std::size_t bytes) {
  if (output_size_ + bytes <= output_capacity_) return;
  output_capacity_ = std::max(output_size_ + bytes, 2 * output_size_);
  auto larger = std::make_shared_for_overwrite<std::byte[]>(output_capacity_);
  if (output_size_ > 0) std::memcpy(larger.get(), output_.get(), output_size_);
  output_ = std::move(larger);
}

SharedBytes TlsRecords::take_output() {
  const ByteSpan bytes(output_.get(), std::exchange(output_size_, 0));
  output_capacity_ = 0;
  // The buffer holds nothing else, so Stream::own_unsent() has no reason to copy it.
  return {std::move(output_), bytes, bytes.size()};
}

}  // namespace sluice::broker
