// The common code of all verbs: the choice of the broker, the timeout, and the output of errors.
#pragma once

#include <sluice/client.h>

#include <atomic>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "client/agent/notes.h"
#include "client/cli/base/broker_choice.h"
#include "client/cli/base/reports.h"
#include "client/cli/base/terminal.h"

namespace sluice::cli {

using agent::kDone, agent::kFailed, agent::kUsage, agent::kInterrupted, agent::kUnauthenticated, agent::kUnauthorized;

struct GlobalOptions {
  std::optional<std::string> broker;   ///< as broker_choice() takes it
  std::optional<std::string> context;  ///< the name of a context
  double timeout_s = 30;
  bool verbose = false;
  bool help = false, version = false;
  bool json = false;                           ///< --json: errors, notes and outcomes are JSON, too
  bool if_missing = false, if_exists = false;  ///< flags of the verbs that create and delete
};

class Session final : public agent::Notes {
 public:
  GlobalOptions options;
  std::string verb_path = "sluice";  ///< the words of the running verb, for advice
  bool lacks_json = false;           ///< the verb has no JSON of its own, so print() is done()
  bool administers = false;          ///< connect() uses the admin socket if no broker is named, and waits for a socket
  bool warns = false;                ///< the library's warnings go to stderr
  /// If it is set, it gets the lines of note() in the place of stderr, on any thread. Set it before connect().
  std::function<void(std::string)> take_note;
  const Terminal terminal = Terminal::look();

  /// Whether the timeout is a valid number of seconds. The other functions require that.
  bool timeout_is_sound() const;
  std::chrono::milliseconds timeout() const;
  /// Connects to the broker. If that fails, it reports the reason and returns nothing.
  /// Without a name, the client is USER@HOST. The histories show that name as the author.
  std::optional<Client> connect(std::string name = {}, std::string cache_dir = {});
  /// The same for a given broker, without a report. With `waits`, the broker has 5 seconds to start.
  Result<Client> connect_to(const BrokerChoice& broker, std::string name, std::string cache_dir, bool waits);
  /// The first of these that is given names the broker: --broker, --context, SLUICE_BROKER, the current context.
  Result<BrokerChoice> choose_broker() const;
  int exit_status(int status) const override {
    return status == kFailed && refused_ != kDone ? refused_.load() : status;
  }

  /// Problems and notes go to stderr.
  int complain(std::string_view attempt, const Error& error) const override;
  int complain(std::string_view problem, std::string_view advice) const override;
  int complain(ErrorCode code, std::string_view problem, std::string_view advice) const override;
  /// The same for wrong usage. Returns kUsage.
  int misused(std::string_view problem, std::string_view advice) const;
  /// Writes data to standard output, and reports a failure. Returns the exit status.
  int print(std::string_view text) const;
  /// Ends a change that has no JSON of its own, and prints `text`. Returns the exit status.
  int done(std::string_view text = {}) const;
  /// Says that --if-missing or --if-exists has left a thing alone. Returns kDone.
  int skipped(std::string_view name) const;
  /// With --json, prints the outcome that done() and skipped() have collected. Returns the exit status.
  int print_outcome() const;
  void note(std::string_view text) const override;
  /// Whether a destructive verb may continue: --yes was given, or the user agrees. If not, it has reported the reason.
  bool may_destroy(bool yes, std::string_view question) const;

 private:
  /// Tries the nodes that the context of `lost` remembers. `fault` says what is wrong with its own address.
  std::optional<Client> connect_to_members(const BrokerChoice& lost, std::string_view fault, std::string name,
                                           std::string cache_dir);

  int write(std::string_view text) const;
  void report(const Complaint& complaint) const;
  VerbOutcome& outcome() const { return outcome_ ? *outcome_ : outcome_.emplace(); }

  std::string broker_text_;
  mutable std::optional<VerbOutcome> outcome_;  ///< only the verb's own thread uses it
  mutable std::atomic<int> refused_ = kDone;    ///< the exit status for the last refusal that was reported
};

/// Reports to people when the connection is lost and when it is back, for verbs that wait for it.
class ConnectionNotes {
 public:
  ConnectionNotes(const Session& session, Client client)
      : session_(session), client_(std::move(client)), disconnects_(client_.statistics().disconnects) {}
  /// Call this from time to time. It asks the library at most a few times a second.
  void look(Progress& progress);

 private:
  const Session& session_;
  const Client client_;
  std::chrono::steady_clock::time_point looked_{};
  std::uint64_t disconnects_;
  bool lost_ = false;
};

}  // namespace sluice::cli
