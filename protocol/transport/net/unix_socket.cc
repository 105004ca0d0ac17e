#include "protocol/transport/net/unix_socket.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

#include "protocol/transport/net/event_loop_impl.h"
#include "protocol/transport/net/socket_listener.h"
#include "protocol/transport/net/tcp_stream.h"

namespace sluice::broker {
namespace {

constexpr int kUnixBacklog = 128;
constexpr std::size_t kLongestSocketPath = sizeof(sockaddr_un::sun_path) - 1;

/// Closes a descriptor, unless it is released.
class OwnedFd {
 public:
  explicit OwnedFd(int fd) : fd_(fd) {}
  ~OwnedFd() {
    if (fd_ >= 0) ::close(fd_);
  }
  OwnedFd(const OwnedFd&) = delete;
  OwnedFd& operator=(const OwnedFd&) = delete;
  int get() const { return fd_; }
  /// Returns false, with errno set, if `socket` can't take the descriptor.
  template <class Socket>
  bool hand_to(Socket& socket) {
    std::error_code error;
    socket.assign(asio::generic::stream_protocol(AF_UNIX, 0), fd_, error);
    if (!error) fd_ = -1;
    errno = error.value();
    return !error;
  }

 private:
  int fd_;
};

int open_unix_socket() { return ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0); }

/// Calls bind() or connect(). Returns false, with errno set, if that fails.
bool at_path(int (*call)(int, const sockaddr*, socklen_t), int socket, const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  errno = path.empty() ? ENOENT : ENAMETOOLONG;
  if (path.empty() || path.size() > kLongestSocketPath) return false;
  path.copy(address.sun_path, path.size());
  return call(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
}

Result<std::unique_ptr<Stream>> connect_now(EventLoop& loop, const std::string& path) {
  const auto failed = [&] {
    const int error = errno;
    const bool denied = error == EACCES || error == EPERM;
    const Errc code = error == ENOENT || error == ECONNREFUSED                ? Errc::not_found
                      : error == EAGAIN || error == EMFILE || error == ENFILE ? Errc::busy
                      : denied                                                ? Errc::config
                                                                              : Errc::io_error;
    return fail(code, fmt::format("connecting to {}: {}{}", path, std::generic_category().message(error),
                                  denied ? ". Only root and the owner of its directory may use this socket" : ""));
  };
  const bool is_long = path.size() > kLongestSocketPath;
  const OwnedFd file(is_long ? ::open(path.c_str(), O_PATH | O_CLOEXEC) : -1);
  if (is_long && file.get() < 0) return failed();
  OwnedFd fd(open_unix_socket());
  TcpStream::Socket socket(loop.impl().context);
  if (fd.get() < 0 || !at_path(::connect, fd.get(), is_long ? fmt::format("/proc/self/fd/{}", file.get()) : path) ||
      !fd.hand_to(socket))
    return failed();
  return std::make_unique<TcpStream>(loop, std::move(socket), path, false);
}

}  // namespace

Result<std::unique_ptr<Listener>> listen_unix(EventLoop& loop, const std::string& directory, const std::string& name,
                                              UnixPeers peers) {
  const std::string path = directory + "/" + name;
  const auto failed = [&] {
    return fail(Errc::io_error, fmt::format("listening on {}: {}", path, std::generic_category().message(errno)));
  };
  const OwnedFd folder(::open(directory.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  struct stat of_folder{};
  if (folder.get() < 0 || ::fstat(folder.get(), &of_folder) != 0) return failed();
  if (struct stat old{}; ::fstatat(folder.get(), name.c_str(), &old, AT_SYMLINK_NOFOLLOW) == 0) {
    if (!S_ISSOCK(old.st_mode)) return fail(Errc::in_use, fmt::format("{} is no socket; move that file away", path));
    if (::unlinkat(folder.get(), name.c_str(), 0) != 0) return failed();
  }
  OwnedFd fd(open_unix_socket());
  SocketListener::Acceptor acceptor(loop.impl().context);
  // The file gets the mode that the socket has at bind(), so it is never open to others.
  if (fd.get() < 0 || ::fchmod(fd.get(), S_IRUSR | S_IWUSR) != 0 ||
      !at_path(::bind, fd.get(),
               path.size() > kLongestSocketPath ? fmt::format("/proc/self/fd/{}/{}", folder.get(), name) : path) ||
      ::listen(fd.get(), kUnixBacklog) != 0 || !fd.hand_to(acceptor))
    return failed();
  const uid_t owner = of_folder.st_uid;
  auto adopt = [&loop, owner, peers](TcpStream::Socket socket) -> std::unique_ptr<Stream> {
    ucred peer{};
    socklen_t size = sizeof peer;
    if (::getsockopt(socket.native_handle(), SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0) return nullptr;
    // A volume of Kubernetes belongs to root, and the broker writes to it through its group.
    const bool is_owner = peer.uid == 0 || peer.uid == owner || peer.uid == ::geteuid();
    if (!is_owner && peers == UnixPeers::owners) return nullptr;
    return std::make_unique<TcpStream>(loop, std::move(socket), fmt::format("unix:{}", peer.pid), is_owner);
  };
  return std::make_unique<SocketListener>(
      loop, std::move(acceptor),
      SocketListener::Options{.host = path, .adopt = std::move(adopt), .ended = [path] { ::unlink(path.c_str()); }});
}

UniqueFunction<void()> connect_unix(EventLoop& loop, const std::string& path,
                                    UniqueFunction<void(Result<std::unique_ptr<Stream>>)> done) {
  const auto given_up = std::make_shared<bool>(false);
  loop.defer([&loop, path, given_up, done = std::move(done)]() mutable {
    if (!*given_up) done(connect_now(loop, path));
  });
  return [given_up] { *given_up = true; };
}

}  // namespace sluice::broker
