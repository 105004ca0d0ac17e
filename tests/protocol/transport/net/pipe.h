// Two streams in memory that are joined, and a TlsNode with a fixed identity. A test decides how the bytes are split,
// when they are held back, and where the connection is cut. Thread safety: the loop's thread.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "protocol/transport/net/certificates.h"
#include "protocol/transport/net/event_loop.h"

namespace sluice::broker {

/// One direction.
struct Wire {
  std::string bytes;                     ///< written and not read
  std::size_t most_a_read = SIZE_MAX;    ///< splits
  std::size_t room = SIZE_MAX;           ///< a write ends when no more than this is left in `bytes`
  std::size_t cut_after = SIZE_MAX;      ///< the reader sees the end after so many bytes
  bool held = false;                     ///< delays
  bool ended = false;                    ///< the writer has closed
  std::size_t written = 0, taken = 0;    ///< in total
  std::size_t reader_space = 0;          ///< of the last read
  UniqueFunction<void()> move, drained;  ///< of the reader and of the writer
};

class PipeEnd final : public Stream {
 public:
  PipeEnd(EventLoop& loop, std::shared_ptr<Wire> in, std::shared_ptr<Wire> out)
      : loop_(loop), in_(std::move(in)), out_(std::move(out)) {
    in_->move = [this] { deliver(); };
    out_->drained = [this] {
      if (written_ && out_->bytes.size() <= out_->room) std::exchange(written_, nullptr)({});
    };
  }
  ~PipeEnd() override { close(); }

  /// Lets the reader and the writer of `wire` go on in the next turn.
  static void stir(EventLoop& loop, const std::shared_ptr<Wire>& wire) {
    for (const auto step : {&Wire::move, &Wire::drained})
      loop.defer([wire, step] {
        if (auto& work = (*wire).*step) work();
      });
  }

  void read_some(MutableByteSpan into, UniqueFunction<void(Result<std::size_t>)> done) override {
    CHECK(!read_ && !into.empty());
    into_ = into;
    in_->reader_space = into.size();
    read_ = std::move(done);
    stir(loop_, in_);
  }
  void write(std::vector<SharedBytes> pieces, UniqueFunction<void(Result<void>)> done) override {
    CHECK(!written_);
    for (const SharedBytes& piece : pieces) {
      out_->bytes += as_text(piece);
      out_->written += piece.size();
    }
    written_ = std::move(done);
    stir(loop_, out_);
  }
  bool has_unread() const override { return !in_->held && !in_->bytes.empty(); }
  std::size_t unsent_bytes() const override { return written_ ? out_->bytes.size() : 0; }
  std::size_t untaken_bytes() const override { return out_->bytes.size(); }
  void own_unsent() override {}
  void close() override {
    if (std::exchange(out_->ended, true)) return;
    in_->move = nullptr;
    out_->drained = nullptr;
    stir(loop_, out_);
  }
  const std::string& peer() const override { return peer_; }

 private:
  void deliver() {
    Wire& wire = *in_;
    if (!read_ || wire.held || (wire.bytes.empty() && !wire.ended && wire.taken < wire.cut_after)) return;
    const std::size_t size = std::min({wire.bytes.size(), into_.size(), wire.most_a_read, wire.cut_after - wire.taken});
    std::memcpy(into_.data(), wire.bytes.data(), size);
    wire.bytes.erase(0, size);
    wire.taken += size;
    stir(loop_, in_);
    std::exchange(read_, nullptr)(size);
  }

  EventLoop& loop_;
  const std::shared_ptr<Wire> in_, out_;
  const std::string peer_ = "192.0.2.7:1234";
  MutableByteSpan into_;
  UniqueFunction<void(Result<std::size_t>)> read_;
  UniqueFunction<void(Result<void>)> written_;
};

/// Valid from `from_days` to `until_days`, counted from now.
inline Validity days_from_now(int from_days, int until_days) {
  const auto now = std::chrono::duration_cast<WallTime>(std::chrono::system_clock::now().time_since_epoch());
  return {now + std::chrono::days(from_days), now + std::chrono::days(until_days)};
}

class FixedTlsNode final : public TlsNode {
 public:
  explicit FixedTlsNode(std::size_t most = SIZE_MAX) : TlsNode(most) { issue({"localhost", "127.0.0.1", "::1"}); }
  void issue(const std::vector<std::string>& names, Validity valid = days_from_now(-1, 1)) {
    current = std::make_shared<TlsIdentity>(issue_certificate(authority, names, valid).value());
  }
  Result<std::shared_ptr<const TlsIdentity>> identity() override {
    if (!current) return fail(Errc::not_ready, "it is being made");
    return current;
  }
  std::shared_ptr<const TlsIdentity> identity_for(std::string_view name) override {
    const auto found = by_name.find(name);
    return found == by_name.end() ? nullptr : found->second;
  }
  TlsTrust pin() const { return {TlsTrust::Kind::pin, inspect_identity(authority).value().pin}; }

  const TlsIdentity authority = make_authority(days_from_now(-9, 9)).value();
  std::shared_ptr<const TlsIdentity> current;
  std::map<std::string, std::shared_ptr<const TlsIdentity>, std::less<>> by_name;
};

}  // namespace sluice::broker
