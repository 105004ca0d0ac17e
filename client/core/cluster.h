// The connections to the nodes, and the last known layout of topics. A lost connection is made again after a jittered
// pause. WATCH_LAYOUT keeps the layout up to date.
//
// Invariants: an address has at most one connection or one attempt, and a node at most one ready connection. A caller
// that waits for a connection gets an answer by its deadline. A topic never loses partitions while it has the same id.
// An answer with an older leader epoch changes no leader. All connections in use have one cluster id.
// Thread safety: the loop's thread. Owner: Core.
#pragma once

#include <map>
#include <mutex>
#include <set>

#include "client/core/broker_entry.h"
#include "client/core/connection.h"
#include "client/core/standard_error_log.h"

namespace sluice {

struct TopicLayout {
  std::string name;
  TopicId id;
  bool memory = false, compacted = false;
  std::size_t most_batch = 1'048'588;  ///< max.message.bytes; this is its default
  struct Partition {
    NodeId leader;
    LeaderEpoch epoch{-1};
  };
  std::vector<Partition> partitions;
  /// The partitions for which the last answer has named no leader, in order. `partitions` keeps their last leaders.
  std::vector<std::int32_t> unserved;
};

/// A node's answer that a topic is not there, or cannot be.
struct TopicRefusal {
  Error error;
  std::uint64_t look = 0;   ///< the number of the look that it answers
  bool to_be_made = false;  ///< the node was asked to create the topic
};

using ConnectionPtr = std::shared_ptr<Connection>;
using Connected = UniqueFunction<void(Result<ConnectionPtr>)>;

/// The error for a client of an admin socket that needs another node than the socket's.
std::optional<Error> elsewhere(const Connection& connection, NodeId wanted);

/// Hears of changes to connections and layouts.
struct ClusterObserver {
  virtual ~ClusterObserver() = default;
  /// Leaders moved, topics changed, a connection came, went, or takes more.
  virtual void cluster_changed() = 0;
};

class Cluster final : public Connection::Owner {
 public:
  Cluster(Runtime& runtime, const ClientOptions& options, const BrokerEntries& brokers);
  ~Cluster() override;

  /// A connection to that node, or to any with id 0. Errors: not_connected with what went wrong last, closed,
  /// unauthenticated (only before the first connection).
  void connect(NodeId node, SteadyTime deadline, Connected done);
  /// The same without waiting; null where there is none now, and then one is on its way.
  ConnectionPtr connection(NodeId node);
  /// All connections that are ready.
  std::vector<ConnectionPtr> connections() const;
  /// Asks any node, again while errors are retriable and time is left; after a lost connection only if `repeatable`.
  /// Errors: unsupported, where the node's WELCOME lacks one of `features`; then it was not asked.
  void ask(native::FrameKind kind, std::shared_ptr<ProtoMessage> header, bool repeatable, SteadyTime deadline,
           Answer done, std::uint64_t features = 0) {
    ask({}, {kind, std::move(header), repeatable, deadline, features}, std::move(done));
  }
  struct Question {
    native::FrameKind kind{};
    std::shared_ptr<ProtoMessage> header;
    bool repeatable = false;
    SteadyTime deadline{0};
    std::uint64_t features = 0;
    std::optional<SteadyTime> first_asked = {};
    std::shared_ptr<int> sends = {};  ///< if it is set, it counts how often the question went out
  };
  /// The node that has to answer: the coordinator of a consumer group, or else one node, or else any.
  struct Addressee {
    std::string group = {};
    NodeId node = {};
  };
  void ask(Addressee to, Question question, Answer done);

  /// The nodes that serve, as the last answer has listed them.
  const std::vector<NodeId>& nodes() const { return nodes_; }
  /// The own clock, or the cluster's time if that differs by a minute or more. Any thread may call it.
  std::int64_t wall_ms() const;
  const std::vector<native::pb::Node>& node_addresses() const { return node_addresses_; }
  /// The leader of each Raft group; 0: it has none. Empty: the broker is a single node, or nobody has asked yet.
  const std::vector<NodeId>& group_leaders() const { return group_leaders_; }
  /// Keeps these two up to date from now on.
  void follow_nodes();

  /// The known layout of a topic. If it is null, a node is asked, and creates the topic if `create` and the node's
  /// settings allow it. Observers hear of the answer.
  const TopicLayout* topic(const std::string& name, bool create);
  /// The same without asking.
  const TopicLayout* known_topic(const std::string& name) const;
  /// Why a topic is not there. `create` says whether the caller wants it created: then only a refusal to create it
  /// counts. Refusals are forgotten when all observers have been told, so later callers ask the node again.
  std::optional<TopicRefusal> refusal(const std::string& name, bool create) const;
  /// Why no node was reached, or a connection was lost, the last time that happened.
  const Error& last_error() const { return last_error_; }
  /// Why a node has ended or refused the login, unless one has accepted it since. Observers hear of it.
  const std::optional<Error>& login_refusal() const { return login_refusal_; }
  /// The connection line for the first broker.
  const native::ConnectionLine& first_line() const { return links_.front()->entry->line(); }
  /// The known layout is wrong. Asks a node again.
  void refresh_layout();
  /// How often all topics were looked at, and the number of the look that begins, or is asked for, next.
  std::uint64_t looks() const { return looks_; }
  std::uint64_t next_look() const { return looks_ + (asking_layout_ ? 2 : 1); }
  /// Makes sure that the look with this number takes place.
  void look(std::uint64_t number);

  /// Whether this client lost its connection a moment ago. Then the services of others may have lost theirs too, and
  /// are on their way back to the node.
  bool services_may_return() const;

  /// Of the last connection; empty before the first. Any thread may call this.
  std::string principal() const;

  void observe(ClusterObserver* observer) { observers_.push_back(observer); }
  /// The same for an observer that need not hear of each write.
  void observe_layout(ClusterObserver* observer) { layout_observers_.push_back(observer); }
  void forget(ClusterObserver* observer) {
    std::erase(observers_, observer);
    std::erase(layout_observers_, observer);
  }
  void close();
  bool closed() const { return closed_; }
  ClientStatistics& statistics() { return statistics_; }
  void log(LogLevel level, const std::string& line);

  void welcomed(Connection& connection) override;
  void lost(Connection& connection, Error why) override;
  void going_away(Connection& connection, const std::string& why) override;
  void noticed(const native::pb::Notice& notice) override;
  void window_grew(Connection&) override { tell_observers(false); }
  void cluster_grew() override { follow_nodes(); }
  void login_not_renewed(const std::string& why) override {
    complain(LogLevel::warn, "the login was not renewed: " + why);
  }

 private:
  struct Waiter {
    NodeId node;
    Connected done;
    Clock::TimerId timer = 0;
  };
  struct Attempt;
  struct Link {
    std::string host;
    int port = 0;
    std::shared_ptr<BrokerEntry> entry;  ///< has the login and the trust for this broker
    bool learned = false;                ///< a node has named it, so it follows that node's answers
    bool follows_entry = false;          ///< the address is the entry's, too
    std::optional<Error> refusal;        ///< of the last attempt, if it was about the login or the certificate
    NodeId node;                         ///< 0 until it was welcomed
    ConnectionPtr connection;            ///< that welcomed us
    std::shared_ptr<Attempt> attempt;    ///< to get one
    bool failed = false;                 ///< its last attempt
    Nanos pause{0};
    Clock::TimerId timer = 0;  ///< of the next attempt
    bool is_socket() const { return entry->form() == native::BrokerForm::socket; }
    std::string name() const;
  };
  Link* link_of(NodeId node);
  /// Several links may lead to one node: an address from the program, and the one that the cluster has named.
  bool is_connected_to(NodeId node) const;
  // cluster_dialling.cc
  Nanos step() const;
  void dial(Link& link);
  bool has_other_addresses() const;
  /// Dials every address now, whatever its pause.
  void dial_all();
  /// The time until which an address may still answer that was dialled by `dialled_by`.
  SteadyTime answers_due(SteadyTime dialled_by) const;
  void end_needless_attempts();
  void dial_next_broker();
  void dial_addresses(Link& link, std::vector<std::string> addresses);
  void dial_next_address(Link& link);
  static Error says_nothing(const Link& link);
  void refresh_entry(Link& link);
  void reached(Link& link, std::unique_ptr<broker::Stream> stream);
  void greet(Link& link, std::unique_ptr<broker::Stream> stream);
  void address_failed(Link& link, Error why);
  void attempt_refused(Link& link, const Error& why);
  void attempt_failed(Link& link, Error why);
  bool greeted(Connection& connection, const Error* failed);
  void complain(LogLevel level, const std::string& line);
  void retry_later(Link& link);
  void try_others();
  void serve_waiters();
  NodeId node_after(NodeId node) const;
  bool follows_layout() const { return follows_nodes_ || !topics_.empty(); }
  void take_nodes(const proto::Repeated<native::pb::Node>& nodes);
  void watch(Connection& connection);
  void ask_layout();
  void take_layout(const native::pb::LayoutReply& reply, std::uint64_t look, bool made_missing);
  void tell_observers(bool of_layout = true);
  /// Begins to use a connection that was welcomed.
  void admit(Connection& connection);
  // cluster_identity.cc
  void ask_for_known_topics(Connection& connection);
  void add_candidate(Connection& connection);
  void judge_candidates_at(SteadyTime time);
  void judge_candidates();
  void choose(Connection& connection);
  void turn_down(Connection& connection, std::string_view why);
  // cluster_failover.cc
  /// Acts on the layout that `source` has just sent.
  void judge_nodes(NodeId source);
  void leave_if_it_fails(const ConnectionPtr& connection);
  /// Keeps questions away from a node for a moment, while the others are dialled.
  void shun(NodeId node);
  void ping_source();
  void unless_it_answers(const ConnectionPtr& connection, UniqueFunction<void(Connection&)> then);
  void leave_node_without_controller(NodeId node);
  void ask_another_than(NodeId node);
  void abandon_avoided_question();
  bool wanted() const { return !waiters_.empty() || !observers_.empty() || !layout_observers_.empty(); }

  Runtime& runtime_;
  const ClientOptions& options_;
  ClientStatistics statistics_;
  const Callback<void(LogLevel, std::string_view)> log_ = options_.log;
  StandardErrorLog standard_error_;           ///< used if the program chose no log
  std::vector<std::unique_ptr<Link>> links_;  ///< the bootstrap's first
  std::shared_ptr<BrokerEntry> last_entry_;   ///< of the last connection; nodes that it names get it, too
  std::set<std::string> complaints_;  ///< about logins and files; they are not logged again before complain_again_
  SteadyTime complain_again_{0};
  std::atomic<std::int64_t> wall_at_steady_zero_ms_ = 0;  ///< by the last WELCOME; 0: it has told no time
  mutable std::mutex principal_mutex_;
  std::string principal_;                  ///< guarded by principal_mutex_
  std::optional<std::string> cluster_id_;  ///< of the connections in use
  bool in_cluster_ = false;                ///< that id belongs to several nodes
  std::vector<ConnectionPtr> candidates_;  ///< have another id, and wait for the answers of the other addresses
  SteadyTime candidates_since_{0};
  Clock::TimerId judgement_ = 0;
  std::size_t next_link_ = 0;
  Clock::TimerId next_broker_ = 0;
  std::map<std::uint64_t, Waiter> waiters_;
  std::uint64_t last_waiter_ = 0;
  Error last_error_ = make_error(ErrorCode::not_connected, "no node was reached");
  std::optional<Error> login_refusal_;
  std::map<std::string, std::optional<TopicLayout>, std::less<>> topics_;
  std::map<std::string, TopicRefusal, std::less<>> refusals_;
  std::set<std::string> create_;             ///< missing topics that the next question asks the node to create
  std::vector<ClusterObserver*> observers_;  ///< told in this order: who came first
  std::vector<ClusterObserver*> layout_observers_;
  std::vector<NodeId> nodes_, group_leaders_;
  std::vector<native::pb::Node> node_addresses_;
  std::map<std::string, NodeId> coordinators_;  ///< by consumer group: the node to try first
  NodeId avoided_;                              ///< questions for any node go to it last
  SteadyTime shunned_until_{0};                 ///< until then they do not go to it at all
  bool follows_nodes_ = false, asks_another_ = false, pings_source_ = false;
  std::weak_ptr<Connection> layout_source_;  ///< was asked last
  std::uint64_t layout_round_ = 0;           ///< answers of earlier rounds are ignored
  std::uint64_t looks_ = 0;
  std::set<NodeId> lost_nodes_;  ///< the log has warned of these
  bool lost_one_ = false;        ///< a connection, and none came since
  SteadyTime back_until_{0};     ///< others that lost theirs at the same time may not be back before
  bool others_next_ = false;     ///< the next question is for topics that are not to be made
  bool asking_layout_ = false, layout_stale_ = false, closed_ = false, telling_ = false, tells_of_layout_ = false;
  Connection* watching_ = nullptr;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice
