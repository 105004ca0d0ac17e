#include "client/agent/capture/output_capture.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <cerrno>
#include <climits>

#include "client/agent/process/kept_program.h"
#include "client/agent/process/quiet_thread.h"
#include "client/agent/process/streams.h"
#include "client/telemetry/severity.h"

namespace sluice::agent {
namespace {

/// At the end, a reader of our streams that takes nothing for this time loses the rest.
constexpr int kLastReaderPatienceMs = 5'000;
/// Each run of a crash loop leaves a full pipe behind while that reader hangs.
constexpr std::size_t kMostUnsentBytes = 2U << 20;

std::int64_t wall_ns() { return std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count(); }

/// Writes whole lines if it can, because both streams may lead to one pipe. Returns the bytes that have to wait. A stream
/// that has failed takes everything, so the program and its log go on.
std::string_view write_what_fits(int fd, std::string_view bytes, int patience_ms) {
  const bool is_file = lseek(fd, 0, SEEK_CUR) >= 0;
  for (pollfd stream{fd, POLLOUT, 0}; !bytes.empty() && poll(&stream, 1, patience_ms) > 0;) {
    std::string_view piece = is_file ? bytes : bytes.substr(0, PIPE_BUF);
    if (const std::size_t end = piece.rfind('\n'); end != std::string_view::npos && piece.size() < bytes.size())
      piece = piece.substr(0, end + 1);
    if (write_whole(fd, piece) != 0) return {};
    bytes.remove_prefix(piece.size());
  }
  return bytes;
}

}  // namespace

OutputCapture::OutputCapture(Client client, const otlp::Origin& origin)
    : publisher_(std::move(client), origin),
      streams_{{{STDOUT_FILENO, {"stdout", std::bind_front(&LogPublisher::add, &publisher_)}},
                {STDERR_FILENO, {"stderr", std::bind_front(&LogPublisher::add, &publisher_)}}}} {}

OutputCapture::~OutputCapture() {
  if (!thread_.joinable()) return;
  stops_ = true;
  eventfd_write(wake_.fd(), 1);
  thread_.join();
}

Result<void> OutputCapture::start() {
  if (thread_.joinable()) return {};
  wake_.reset(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
  for (Stream& stream : streams_)
    if (wake_.fd() < 0 || !stream.pipe.open()) return cannot_run(errno);
  thread_ = quiet_thread([this] { run(); });
  return {};
}

void OutputCapture::redirect() const {
  for (const Stream& stream : streams_) dup2(stream.pipe.write_end.fd(), stream.own_fd);
}

void OutputCapture::add_last_line(const std::string& text, bool is_error) {
  const std::lock_guard lock(mutex_);
  for (Stream& stream : streams_) {
    read_pipe(stream);
    stream.cutter.finish();
    if (stream.unsent.size() > kMostUnsentBytes) stream.unsent.resize(kMostUnsentBytes);
  }
  publisher_.add({"sluice: " + text, wall_ns(), "", is_error ? telemetry::kError : telemetry::kInfo});
  eventfd_write(wake_.fd(), 1);
}

void OutputCapture::run() {
  while (!stops_) {
    std::array<pollfd, 3> waited{{{}, {}, {wake_.fd(), POLLIN, 0}}};
    for (std::size_t nth = 0; nth < streams_.size(); ++nth) {
      Stream& stream = streams_[nth];
      std::unique_lock lock(mutex_);
      // If this thread was late, the rest of a stack trace is in the pipe already. So it reads first.
      const bool has_read = stream.unsent.empty() && read_pipe(stream);
      if (!has_read && stream.cutter.due() <= std::chrono::steady_clock::now()) stream.cutter.release();
      lock.unlock();
      pass_on(stream, 0);
      lock.lock();
      waited[nth] =
          stream.unsent.empty() ? pollfd{stream.pipe.read_end.fd(), POLLIN, 0} : pollfd{stream.own_fd, POLLOUT, 0};
    }
    poll(waited.data(), waited.size(), wait_ms());
    if (eventfd_t wakes = 0; waited.back().revents != 0) eventfd_read(wake_.fd(), &wakes);
  }
  for (Stream& stream : streams_) {
    read_pipe(stream);
    pass_on(stream, kLastReaderPatienceMs);
  }
}

int OutputCapture::wait_ms() {
  using Time = EntryCutter::Time;
  const std::lock_guard lock(mutex_);
  const Time due =
      std::min(streams_[0].cutter.due().value_or(Time::max()), streams_[1].cutter.due().value_or(Time::max()));
  if (due == Time::max()) return -1;
  return static_cast<int>(
      std::max<std::int64_t>(0, std::chrono::ceil<std::chrono::milliseconds>(due - Time::clock::now()).count()));
}

/// Takes the bytes that are in the pipe now. Returns whether there were some.
bool OutputCapture::read_pipe(Stream& stream) {
  int size = 0;
  if (ioctl(stream.pipe.read_end.fd(), FIONREAD, &size) != 0 || size <= 0) return false;
  std::string bytes(static_cast<std::size_t>(size), '\0');
  bytes.resize(
      static_cast<std::size_t>(std::max<ssize_t>(0, read(stream.pipe.read_end.fd(), bytes.data(), bytes.size()))));
  stream.cutter.add(bytes, std::chrono::steady_clock::now(), wall_ns());
  stream.unsent += bytes;
  return true;
}

/// A terminal can block a write although it has room, so the lock is not held meanwhile.
void OutputCapture::pass_on(Stream& stream, int patience_ms) {
  std::unique_lock lock(mutex_);
  if (stream.unsent.empty()) return;
  const std::string bytes = std::exchange(stream.unsent, {});
  lock.unlock();
  const std::string_view rest = write_what_fits(stream.own_fd, bytes, patience_ms);
  lock.lock();
  stream.unsent.insert(0, rest);
}

}  // namespace sluice::agent
