// Streams standard input into an object, and then the object to standard output. Its memory does not grow with the size.
//
//   objects BUCKET NAME [BROKER] < FILE > COPY
#include <sluice/sluice.h>

#include <iostream>
#include <string>

static sluice::Result<sluice::ObjectInfo> store(const sluice::Upload& upload, const std::string& name) {
  std::string buffer(512 << 10, '\0');
  while (std::cin.read(buffer.data(), std::ssize(buffer)).gcount() > 0) {
    const auto written = upload.write({buffer.data(), static_cast<std::size_t>(std::cin.gcount())}).get();
    if (!written) return written.error();
  }
  return upload.finish(name).get();  // readers see the object only now
}

static sluice::Result<void> print(const sluice::ObjectReader& reader) {
  while (true) {
    const auto piece = reader.next().get();
    if (!piece) return piece.error();
    std::cout << piece->bytes;
    if (piece->last) return {};
  }
}

int main(int argc, char** argv) {
  if (argc < 3) return std::cerr << "usage: objects BUCKET NAME [BROKER] < FILE > COPY\n", 2;
  auto client = (argc > 3 ? sluice::Client::connect({.brokers = {argv[3]}}) : sluice::Client::connect()).get();
  if (!client) return std::cerr << client.error() << '\n', 1;

  const sluice::Bucket bucket = client->objects(argv[1]);
  const auto upload = bucket.upload().get();  // creates the bucket if it is missing
  if (!upload) return std::cerr << upload.error() << '\n', 1;
  const auto stored = store(*upload, argv[2]);
  if (!stored) {
    (void)upload->abort().get();  // otherwise its bytes stay for a day
    return std::cerr << stored.error() << '\n', 1;
  }
  std::cerr << stored->size << " bytes, " << stored->digest << '\n';

  const auto printed = bucket.read(argv[2], {.revision = stored->revision}).get().and_then(print);
  if (!printed) return std::cerr << printed.error() << '\n', 1;
}
