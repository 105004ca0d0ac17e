// The plain socket sender: the lowest cost of a consumer's bytes. It
// sends memory on a socket as fast as possible, and does nothing else.
//
//   bench_sender MEMORY_MIB [FILE...]     prints `sender ready port=N`
//
// MEMORY_MIB is the size of the memory that it sends again and again. A small one stays in
// the processor's cache, like a log's tail. One as large as a consumer's data does not, like
// files in the page cache. A connection sends the number of bytes that it wants (u64, big
// endian), receives them, and may ask again. The program serves one connection at a time.
//
// With files it is the floor of a reader that catches up: it fills the memory from each file in turn, and computes a CRC.
#include <arpa/inet.h>
#include <endian.h>
#include <fcntl.h>
#include <isa-l/crc.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <vector>

namespace {

constexpr std::size_t kSend = 1U << 20;

[[noreturn]] void die(const char* what) {
  std::perror(what);
  std::exit(1);
}

int listen_on_any_port() {
  const int listener = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  if (::bind(listener, reinterpret_cast<sockaddr*>(&address), size) < 0 || ::listen(listener, 8) < 0) die("listen");
  ::getsockname(listener, reinterpret_cast<sockaddr*>(&address), &size);
  std::printf("sender ready port=%d\n", ntohs(address.sin_port));
  std::fflush(stdout);
  return listener;
}

void read_piece(const std::vector<int>& files, std::size_t nth, std::vector<unsigned char>& memory) {
  const auto position = static_cast<off_t>(nth / files.size() * memory.size());
  if (::pread(files[nth % files.size()], memory.data(), memory.size(), position) != std::ssize(memory)) die("pread");
  crc32_iscsi(memory.data(), static_cast<int>(memory.size()), 0);
}

/// Returns false if the connection has ended.
bool serve(int connection, const std::vector<int>& files, std::vector<unsigned char>& memory, std::size_t& at) {
  std::uint64_t wanted = 0;
  if (::recv(connection, &wanted, sizeof wanted, MSG_WAITALL) != sizeof wanted) return false;
  for (std::uint64_t left = be64toh(wanted), pieces = 0; left > 0;) {
    if (at == 0 && !files.empty()) read_piece(files, pieces++, memory);
    const std::size_t size = std::min({kSend, memory.size() - at, static_cast<std::size_t>(left)});
    const ssize_t sent = ::send(connection, memory.data() + at, size, MSG_NOSIGNAL);
    if (sent <= 0) return false;
    left -= static_cast<std::uint64_t>(sent);
    at = (at + static_cast<std::size_t>(sent)) % memory.size();
  }
  return true;
}

}  // namespace

int main(int argc, char** argv) {
  const std::uint64_t mib = argc >= 2 ? std::strtoull(argv[1], nullptr, 10) : 0;
  if (mib == 0) {
    std::fprintf(stderr, "usage: %s MEMORY_MIB [FILE...]\n", argv[0]);
    return 2;
  }
  std::vector<unsigned char> memory(mib << 20, 0x5a);
  std::vector<int> files;
  for (int nth = 2; nth < argc; ++nth)
    if (files.emplace_back(::open(argv[nth], O_RDONLY)) < 0) die(argv[nth]);
  std::size_t at = 0;
  const int listener = listen_on_any_port();
  for (;;) {
    const int connection = ::accept(listener, nullptr, nullptr);
    if (connection < 0) continue;
    const int one = 1;
    ::setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    while (serve(connection, files, memory, at)) continue;
    ::close(connection);
  }
}
