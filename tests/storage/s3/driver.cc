// Lets tests in Python call an S3 store (tests/process/harness/s3_driver.py).
//
//   s3_driver URL ENDPOINT REGION CA_FILE CREDENTIALS STALL_MS
//
// A call is the line `ID VERB NAME POSITION SIZE BYTES`, and a result is the line `ID ERRC|ok BYTES`. So many bytes follow
// each. Every call has its own thread. The result of opening the store has the id 0.
#include <fmt/format.h>

#include <future>
#include <iostream>
#include <list>
#include <mutex>

#include "storage/s3/s3_store.h"

namespace {

using sluice::storage::ObjectStore, sluice::storage::Result;

struct Call {
  int id = 0;
  std::string verb, name, content;
  std::uint64_t position = 0, size = 0;
};

Result<std::string> perform(ObjectStore& store, const Call& call) {
  std::string text(call.size, '\0');
  if (call.verb == "put") return store.put(call.name, sluice::as_bytes(call.content)).map([&] { return text; });
  if (call.verb == "remove") return store.remove(call.name).map([&] { return text; });
  if (call.verb == "get")
    return store.get(call.name, call.position, std::as_writable_bytes(std::span(text))).map([&](std::size_t size) {
      return text.substr(0, size);
    });
  if (call.verb == "list")
    return store.list(call.name).map([&](const auto& objects) {
      for (const auto& object : objects) text += fmt::format("{} {}\n", object.name, object.size_bytes);
      return text;
    });
  if (call.verb == "folders")
    return store.folders().map([&](const auto& names) {
      for (const std::string& name : names) text += name + "\n";
      return text;
    });
  CHECK(call.verb == "close");
  store.close();
  return text;
}

void report(int id, const Result<std::string>& result) {
  static std::mutex mutex;
  const std::scoped_lock lock(mutex);
  const std::string& text = result ? *result : result.error().message;
  std::cout << id << ' ' << (result ? "ok" : sluice::errc_name(result.error().code)) << ' ' << text.size() << '\n'
            << text << std::flush;
}

}  // namespace

int main(int count, char** words) {
  CHECK(count == 7);
  std::cin.tie(nullptr);
  const auto store =
      sluice::storage::open_s3_store({words[1], words[2], words[3], words[4], words[5],
                                      sluice::Millis(std::strtol(words[6], nullptr, 10)), sluice::Millis(1)});
  report(0, store.map([](const auto&) { return std::string(); }));
  if (!store) return 0;
  std::list<std::future<void>> running;
  Call call;
  for (std::size_t bytes = 0; std::cin >> call.id >> call.verb >> call.name >> call.position >> call.size >> bytes;) {
    call.content.resize(bytes);
    std::cin.get();
    std::cin.read(call.content.data(), static_cast<std::streamsize>(bytes));
    running.remove_if([](const auto& one) { return one.wait_for(sluice::Millis(0)) == std::future_status::ready; });
    running.push_back(std::async(std::launch::async, [&store, call] { report(call.id, perform(**store, call)); }));
  }
  (*store)->close();
}
