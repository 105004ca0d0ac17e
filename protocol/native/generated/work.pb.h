// Made of protocol/native/work.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
#include "protocol/native/session.pb.h"
namespace sluice::native::pb {
class Enlist final : public ProtoMessage {
 public:
static constexpr int kQueueFieldNumber = 1;
void clear_queue() { proto::clear(queue_); }
const std::string& queue() const { return queue_; }
std::string* mutable_queue() { return &queue_; }
template <class... Value> void set_queue(Value&&... value) { proto::assign(queue_, std::forward<Value>(value)...); }
static constexpr int kQueueIdFieldNumber = 2;
void clear_queue_id() { proto::clear(queue_id_); }
std::uint64_t queue_id() const { return queue_id_; }
void set_queue_id(std::uint64_t value) { queue_id_ = value; }
static constexpr int kTopicsFieldNumber = 3;
void clear_topics() { proto::clear(topics_); }
int topics_size() const { return static_cast<int>(topics_.size()); }
const proto::Repeated<std::string>& topics() const { return topics_; }
proto::Repeated<std::string>* mutable_topics() { return &topics_; }
const std::string& topics(int index) const { return topics_[index]; }
std::string* mutable_topics(int index) { return &topics_[index]; }
std::string* add_topics() { return topics_.Add(); }
template <class... Value> void add_topics(Value&&... value) { proto::assign(*topics_.Add(), std::forward<Value>(value)...); }
static constexpr int kCreateFieldNumber = 4;
void clear_create() { proto::clear(create_); }
bool create() const { return create_; }
void set_create(bool value) { create_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string queue_{};
std::uint64_t queue_id_{};
proto::Repeated<std::string> topics_{};
bool create_{};
};
class Enlisted final : public ProtoMessage {
 public:
static constexpr int kQueueIdFieldNumber = 1;
void clear_queue_id() { proto::clear(queue_id_); }
std::uint64_t queue_id() const { return queue_id_; }
void set_queue_id(std::uint64_t value) { queue_id_ = value; }
static constexpr int kCreatedFieldNumber = 2;
void clear_created() { proto::clear(created_); }
bool created() const { return created_; }
void set_created(bool value) { created_ = value; }
static constexpr int kHintFieldNumber = 3;
void clear_hint() { proto::clear(hint_); }
const std::string& hint() const { return hint_; }
std::string* mutable_hint() { return &hint_; }
template <class... Value> void set_hint(Value&&... value) { proto::assign(hint_, std::forward<Value>(value)...); }
static constexpr int kRefusedFieldNumber = 4;
void clear_refused() { proto::clear(refused_); }
int refused_size() const { return static_cast<int>(refused_.size()); }
const proto::Repeated<Error>& refused() const { return refused_; }
proto::Repeated<Error>* mutable_refused() { return &refused_; }
const Error& refused(int index) const { return refused_[index]; }
Error* mutable_refused(int index) { return &refused_[index]; }
Error* add_refused() { return refused_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint64_t queue_id_{};
bool created_{};
std::string hint_{};
proto::Repeated<Error> refused_{};
};
class Lease final : public ProtoMessage {
 public:
static constexpr int kTopicIdFieldNumber = 1;
void clear_topic_id() { proto::clear(topic_id_); }
const std::string& topic_id() const { return topic_id_; }
std::string* mutable_topic_id() { return &topic_id_; }
template <class... Value> void set_topic_id(Value&&... value) { proto::assign(topic_id_, std::forward<Value>(value)...); }
static constexpr int kPartitionFieldNumber = 2;
void clear_partition() { proto::clear(partition_); }
std::int32_t partition() const { return partition_; }
void set_partition(std::int32_t value) { partition_ = value; }
static constexpr int kOffsetFieldNumber = 3;
void clear_offset() { proto::clear(offset_); }
std::int64_t offset() const { return offset_; }
void set_offset(std::int64_t value) { offset_ = value; }
static constexpr int kTermFieldNumber = 4;
void clear_term() { proto::clear(term_); }
std::uint64_t term() const { return term_; }
void set_term(std::uint64_t value) { term_ = value; }
static constexpr int kSerialFieldNumber = 5;
void clear_serial() { proto::clear(serial_); }
std::uint64_t serial() const { return serial_; }
void set_serial(std::uint64_t value) { serial_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string topic_id_{};
std::int32_t partition_{};
std::int64_t offset_{};
std::uint64_t term_{};
std::uint64_t serial_{};
};
class HeldLeases final : public ProtoMessage {
 public:
static constexpr int kLeasesFieldNumber = 1;
void clear_leases() { proto::clear(leases_); }
int leases_size() const { return static_cast<int>(leases_.size()); }
const proto::Repeated<Lease>& leases() const { return leases_; }
proto::Repeated<Lease>* mutable_leases() { return &leases_; }
const Lease& leases(int index) const { return leases_[index]; }
Lease* mutable_leases(int index) { return &leases_[index]; }
Lease* add_leases() { return leases_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Lease> leases_{};
};
class Work final : public ProtoMessage {
 public:
class Topic final : public ProtoMessage {
 public:
static constexpr int kTopicIdFieldNumber = 1;
void clear_topic_id() { proto::clear(topic_id_); }
const std::string& topic_id() const { return topic_id_; }
std::string* mutable_topic_id() { return &topic_id_; }
template <class... Value> void set_topic_id(Value&&... value) { proto::assign(topic_id_, std::forward<Value>(value)...); }
static constexpr int kPartitionsFieldNumber = 2;
void clear_partitions() { proto::clear(partitions_); }
int partitions_size() const { return static_cast<int>(partitions_.size()); }
const std::vector<std::int32_t>& partitions() const { return partitions_; }
std::vector<std::int32_t>* mutable_partitions() { return &partitions_; }
std::int32_t partitions(int index) const { return partitions_[static_cast<std::size_t>(index)]; }
void add_partitions(std::int32_t value) { partitions_.push_back(value); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string topic_id_{};
std::vector<std::int32_t> partitions_{};
};
static constexpr int kQueueFieldNumber = 1;
void clear_queue() { proto::clear(queue_); }
const std::string& queue() const { return queue_; }
std::string* mutable_queue() { return &queue_; }
template <class... Value> void set_queue(Value&&... value) { proto::assign(queue_, std::forward<Value>(value)...); }
static constexpr int kQueueIdFieldNumber = 2;
void clear_queue_id() { proto::clear(queue_id_); }
std::uint64_t queue_id() const { return queue_id_; }
void set_queue_id(std::uint64_t value) { queue_id_ = value; }
static constexpr int kWorkerFieldNumber = 3;
void clear_worker() { proto::clear(worker_); }
std::uint64_t worker() const { return worker_; }
void set_worker(std::uint64_t value) { worker_ = value; }
static constexpr int kGenerationFieldNumber = 4;
void clear_generation() { proto::clear(generation_); }
std::uint64_t generation() const { return generation_; }
void set_generation(std::uint64_t value) { generation_ = value; }
static constexpr int kNameFieldNumber = 5;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kTopicsFieldNumber = 6;
void clear_topics() { proto::clear(topics_); }
int topics_size() const { return static_cast<int>(topics_.size()); }
const proto::Repeated<Topic>& topics() const { return topics_; }
proto::Repeated<Topic>* mutable_topics() { return &topics_; }
const Topic& topics(int index) const { return topics_[index]; }
Topic* mutable_topics(int index) { return &topics_[index]; }
Topic* add_topics() { return topics_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string queue_{};
std::uint64_t queue_id_{};
std::uint64_t worker_{};
std::uint64_t generation_{};
std::string name_{};
proto::Repeated<Topic> topics_{};
};
class Working final : public ProtoMessage {
 public:
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
};
class Ready final : public ProtoMessage {
 public:
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
};
class JobOutcome final : public ProtoMessage {
 public:
enum Kind : int { KIND_UNSPECIFIED = 0, KIND_DONE = 1, KIND_RETRY = 2, KIND_REJECT = 3, KIND_POSTPONE = 4, KIND_RENEW = 5 };
static constexpr int kJobFieldNumber = 1;
void clear_job() { proto::clear(job_); }
bool has_job() const { return job_.has(); }
const Lease& job() const { return *job_; }
Lease* mutable_job() { return job_.make(); }
static constexpr int kKindFieldNumber = 2;
void clear_kind() { proto::clear(kind_); }
Kind kind() const { return kind_; }
void set_kind(Kind value) { kind_ = value; }
static constexpr int kReasonFieldNumber = 3;
void clear_reason() { proto::clear(reason_); }
const std::string& reason() const { return reason_; }
std::string* mutable_reason() { return &reason_; }
template <class... Value> void set_reason(Value&&... value) { proto::assign(reason_, std::forward<Value>(value)...); }
static constexpr int kAfterMsFieldNumber = 4;
void clear_after_ms() { proto::clear(after_ms_); }
bool has_after_ms() const { return after_ms_.has_value(); }
std::uint64_t after_ms() const { return after_ms_.value_or(std::uint64_t{}); }
void set_after_ms(std::uint64_t value) { after_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Nested<Lease> job_{};
Kind kind_{};
std::string reason_{};
std::optional<std::uint64_t> after_ms_{};
};
class RefusedOutcome final : public ProtoMessage {
 public:
static constexpr int kIndexFieldNumber = 1;
void clear_index() { proto::clear(index_); }
std::uint32_t index() const { return index_; }
void set_index(std::uint32_t value) { index_ = value; }
static constexpr int kErrorFieldNumber = 2;
void clear_error() { proto::clear(error_); }
bool has_error() const { return error_.has(); }
const Error& error() const { return *error_; }
Error* mutable_error() { return error_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t index_{};
proto::Nested<Error> error_{};
};
class Settle final : public ProtoMessage {
 public:
static constexpr int kSessionFieldNumber = 1;
void clear_session() { proto::clear(session_); }
std::uint32_t session() const { return session_; }
void set_session(std::uint32_t value) { session_ = value; }
static constexpr int kOutcomesFieldNumber = 2;
void clear_outcomes() { proto::clear(outcomes_); }
int outcomes_size() const { return static_cast<int>(outcomes_.size()); }
const proto::Repeated<JobOutcome>& outcomes() const { return outcomes_; }
proto::Repeated<JobOutcome>* mutable_outcomes() { return &outcomes_; }
const JobOutcome& outcomes(int index) const { return outcomes_[index]; }
JobOutcome* mutable_outcomes(int index) { return &outcomes_[index]; }
JobOutcome* add_outcomes() { return outcomes_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t session_{};
proto::Repeated<JobOutcome> outcomes_{};
};
class Settled final : public ProtoMessage {
 public:
static constexpr int kRefusedFieldNumber = 1;
void clear_refused() { proto::clear(refused_); }
int refused_size() const { return static_cast<int>(refused_.size()); }
const proto::Repeated<RefusedOutcome>& refused() const { return refused_; }
proto::Repeated<RefusedOutcome>* mutable_refused() { return &refused_; }
const RefusedOutcome& refused(int index) const { return refused_[index]; }
RefusedOutcome* mutable_refused(int index) { return &refused_[index]; }
RefusedOutcome* add_refused() { return refused_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<RefusedOutcome> refused_{};
};
class Take final : public ProtoMessage {
 public:
static constexpr int kSessionFieldNumber = 1;
void clear_session() { proto::clear(session_); }
std::uint32_t session() const { return session_; }
void set_session(std::uint32_t value) { session_ = value; }
static constexpr int kOutcomesFieldNumber = 2;
void clear_outcomes() { proto::clear(outcomes_); }
int outcomes_size() const { return static_cast<int>(outcomes_.size()); }
const proto::Repeated<JobOutcome>& outcomes() const { return outcomes_; }
proto::Repeated<JobOutcome>* mutable_outcomes() { return &outcomes_; }
const JobOutcome& outcomes(int index) const { return outcomes_[index]; }
JobOutcome* mutable_outcomes(int index) { return &outcomes_[index]; }
JobOutcome* add_outcomes() { return outcomes_.Add(); }
static constexpr int kMostJobsFieldNumber = 3;
void clear_most_jobs() { proto::clear(most_jobs_); }
std::uint32_t most_jobs() const { return most_jobs_; }
void set_most_jobs(std::uint32_t value) { most_jobs_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t session_{};
proto::Repeated<JobOutcome> outcomes_{};
std::uint32_t most_jobs_{};
};
class Jobs final : public ProtoMessage {
 public:
class Range final : public ProtoMessage {
 public:
static constexpr int kFromFieldNumber = 1;
void clear_from() { proto::clear(from_); }
std::int64_t from() const { return from_; }
void set_from(std::int64_t value) { from_ = value; }
static constexpr int kToFieldNumber = 2;
void clear_to() { proto::clear(to_); }
std::int64_t to() const { return to_; }
void set_to(std::int64_t value) { to_ = value; }
static constexpr int kTermFieldNumber = 3;
void clear_term() { proto::clear(term_); }
std::uint64_t term() const { return term_; }
void set_term(std::uint64_t value) { term_ = value; }
static constexpr int kSerialFieldNumber = 4;
void clear_serial() { proto::clear(serial_); }
std::uint64_t serial() const { return serial_; }
void set_serial(std::uint64_t value) { serial_ = value; }
static constexpr int kAttemptFieldNumber = 5;
void clear_attempt() { proto::clear(attempt_); }
std::uint32_t attempt() const { return attempt_; }
void set_attempt(std::uint32_t value) { attempt_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::int64_t from_{};
std::int64_t to_{};
std::uint64_t term_{};
std::uint64_t serial_{};
std::uint32_t attempt_{};
};
class Part final : public ProtoMessage {
 public:
static constexpr int kTopicIdFieldNumber = 1;
void clear_topic_id() { proto::clear(topic_id_); }
const std::string& topic_id() const { return topic_id_; }
std::string* mutable_topic_id() { return &topic_id_; }
template <class... Value> void set_topic_id(Value&&... value) { proto::assign(topic_id_, std::forward<Value>(value)...); }
static constexpr int kPartitionFieldNumber = 2;
void clear_partition() { proto::clear(partition_); }
std::int32_t partition() const { return partition_; }
void set_partition(std::int32_t value) { partition_ = value; }
static constexpr int kBytesFieldNumber = 3;
void clear_bytes() { proto::clear(bytes_); }
std::uint32_t bytes() const { return bytes_; }
void set_bytes(std::uint32_t value) { bytes_ = value; }
static constexpr int kRangesFieldNumber = 4;
void clear_ranges() { proto::clear(ranges_); }
int ranges_size() const { return static_cast<int>(ranges_.size()); }
const proto::Repeated<Range>& ranges() const { return ranges_; }
proto::Repeated<Range>* mutable_ranges() { return &ranges_; }
const Range& ranges(int index) const { return ranges_[index]; }
Range* mutable_ranges(int index) { return &ranges_[index]; }
Range* add_ranges() { return ranges_.Add(); }
static constexpr int kLeaseMsFieldNumber = 5;
void clear_lease_ms() { proto::clear(lease_ms_); }
std::uint32_t lease_ms() const { return lease_ms_; }
void set_lease_ms(std::uint32_t value) { lease_ms_ = value; }
static constexpr int kByKeyFieldNumber = 6;
void clear_by_key() { proto::clear(by_key_); }
bool by_key() const { return by_key_; }
void set_by_key(bool value) { by_key_ = value; }
static constexpr int kErrorFieldNumber = 7;
void clear_error() { proto::clear(error_); }
bool has_error() const { return error_.has(); }
const Error& error() const { return *error_; }
Error* mutable_error() { return error_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string topic_id_{};
std::int32_t partition_{};
std::uint32_t bytes_{};
proto::Repeated<Range> ranges_{};
std::uint32_t lease_ms_{};
bool by_key_{};
proto::Nested<Error> error_{};
};
static constexpr int kRefusedFieldNumber = 1;
void clear_refused() { proto::clear(refused_); }
int refused_size() const { return static_cast<int>(refused_.size()); }
const proto::Repeated<RefusedOutcome>& refused() const { return refused_; }
proto::Repeated<RefusedOutcome>* mutable_refused() { return &refused_; }
const RefusedOutcome& refused(int index) const { return refused_[index]; }
RefusedOutcome* mutable_refused(int index) { return &refused_[index]; }
RefusedOutcome* add_refused() { return refused_.Add(); }
static constexpr int kPartsFieldNumber = 2;
void clear_parts() { proto::clear(parts_); }
int parts_size() const { return static_cast<int>(parts_.size()); }
const proto::Repeated<Part>& parts() const { return parts_; }
proto::Repeated<Part>* mutable_parts() { return &parts_; }
const Part& parts(int index) const { return parts_[index]; }
Part* mutable_parts(int index) { return &parts_[index]; }
Part* add_parts() { return parts_.Add(); }
static constexpr int kMoreFieldNumber = 3;
void clear_more() { proto::clear(more_); }
bool more() const { return more_; }
void set_more(bool value) { more_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<RefusedOutcome> refused_{};
proto::Repeated<Part> parts_{};
bool more_{};
};
class EndWork final : public ProtoMessage {
 public:
static constexpr int kSessionFieldNumber = 1;
void clear_session() { proto::clear(session_); }
std::uint32_t session() const { return session_; }
void set_session(std::uint32_t value) { session_ = value; }
static constexpr int kComesBackFieldNumber = 2;
void clear_comes_back() { proto::clear(comes_back_); }
bool comes_back() const { return comes_back_; }
void set_comes_back(bool value) { comes_back_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t session_{};
bool comes_back_{};
};
}
