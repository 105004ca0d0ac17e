// A broker in this process, and two clients of the bucket `b`. A chunk has 4 bytes, and a reservation 3 chunks.
#pragma once

#include <gtest/gtest.h>
#include <sluice/key_value.h>
#include <sluice/objects.h>
#include <sluice/testing.h>

#include <thread>

#include "protocol/platform/bucket_names.h"
#include "protocol/platform/object_row.h"

namespace sluice {

using namespace std::chrono_literals;

class BucketTest : public ::testing::Test {
 protected:
  static constexpr std::string_view kText = "abcdefghijklmnopqrstuvwxyz";
  static constexpr const char* kTextDigest = "sha256:71c480df93d6ae2f1efad1447c66c9525e316218cf51fc8d9ed832f2daf18b73";
  static constexpr const char *kData = "objects.b.data", *kIndex = "objects.b.index";
  static constexpr CollectOptions kNow{.upload_idle = 0ms, .trash_wait = 0ms};

  Client connect() {
    return *broker_.connect({.reconnect_least = 1ms, .log = [](auto, auto) {}});
  }
  static Bucket open(const Client& client, BucketOptions options = {}) {
    options.chunk_bytes = 4;
    options.reserved_chunks = 3;
    return client.objects("b", options);
  }
  static std::string_view outcome(const auto& pending) {
    const auto result = pending.get();
    return result ? "done" : error_name(result.error().code);
  }
  static void must(const auto& pending) { pending.get().value(); }
  static bool eventually(const std::function<bool()>& holds) {
    for (const auto end = std::chrono::steady_clock::now() + 120s; !holds(); std::this_thread::sleep_for(20ms))
      if (std::chrono::steady_clock::now() > end) return false;
    return true;
  }

  /// Returns the bytes, or the name of the error.
  std::string content(const std::string& name, ObjectRange range = {}) {
    const auto bytes = other_.get(name, range).get();
    return bytes ? *bytes : std::string(error_name(bytes.error().code));
  }
  /// Returns the remaining bytes, and behind them the name of an error.
  static std::string rest_of(const ObjectReader& reader) {
    for (std::string bytes;;) {
      const auto piece = reader.next().get();
      bytes += piece ? piece->bytes : error_name(piece.error().code);
      if (!piece || piece->last) return bytes;
    }
  }
  Upload paused(std::string_view bytes) {
    Upload upload = *bucket_.upload({.note = "a note=1"}).get();
    must(upload.write(bytes));
    must(upload.pause());
    return upload;
  }

  KeyValue index() {
    KeyValue view = *bucket_.index().get();
    must(view.catch_up());
    return view;
  }
  ObjectRow row(const std::string& key) { return *decode_object_row(index().get(key)->value); }
  void edit_row(const std::string& key, const std::function<void(ObjectRow&)>& edit) {
    ObjectRow changed = row(key);
    edit(changed);
    must(index().put(key, encode_object_row(changed)));
  }
  void age(const std::string& key, std::chrono::milliseconds by) {
    edit_row(key, [by](ObjectRow& changed) { changed.time_ms -= by.count(); });
  }
  void publish(std::int32_t partition, const std::string& key, std::optional<std::string_view> value) {
    must(client_.producer().publish(kData, {.key = key, .value = value, .partition = partition}));
  }
  /// Counts the chunks without a tombstone.
  std::size_t chunks() { return client_.key_value(kData).get()->entries().size(); }

  testing::Broker broker_;
  Client client_ = connect(), second_ = connect();
  Admin admin_ = client_.admin();
  Buckets buckets_ = client_.buckets();
  Bucket bucket_ = open(client_), other_ = open(second_);
};

}  // namespace sluice
