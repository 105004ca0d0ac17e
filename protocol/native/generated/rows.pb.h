// Made of protocol/native/rows.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
#include "protocol/native/instances.pb.h"
namespace sluice::native::pb {
class Row final : public ProtoMessage {
 public:
static constexpr int kKeyFieldNumber = 1;
void clear_key() { proto::clear(key_); }
const std::string& key() const { return key_; }
std::string* mutable_key() { return &key_; }
template <class... Value> void set_key(Value&&... value) { proto::assign(key_, std::forward<Value>(value)...); }
static constexpr int kValueFieldNumber = 2;
void clear_value() { proto::clear(value_); }
const std::string& value() const { return value_; }
std::string* mutable_value() { return &value_; }
template <class... Value> void set_value(Value&&... value) { proto::assign(value_, std::forward<Value>(value)...); }
static constexpr int kRemovedFieldNumber = 3;
void clear_removed() { proto::clear(removed_); }
bool removed() const { return removed_; }
void set_removed(bool value) { removed_ = value; }
static constexpr int kRevisionFieldNumber = 4;
void clear_revision() { proto::clear(revision_); }
std::uint64_t revision() const { return revision_; }
void set_revision(std::uint64_t value) { revision_ = value; }
static constexpr int kCreatedFieldNumber = 5;
void clear_created() { proto::clear(created_); }
std::uint64_t created() const { return created_; }
void set_created(std::uint64_t value) { created_ = value; }
static constexpr int kChangedTimeMsFieldNumber = 6;
void clear_changed_time_ms() { proto::clear(changed_time_ms_); }
std::int64_t changed_time_ms() const { return changed_time_ms_; }
void set_changed_time_ms(std::int64_t value) { changed_time_ms_ = value; }
static constexpr int kFlagsFieldNumber = 7;
void clear_flags() { proto::clear(flags_); }
std::uint64_t flags() const { return flags_; }
void set_flags(std::uint64_t value) { flags_ = value; }
static constexpr int kByFieldNumber = 8;
void clear_by() { proto::clear(by_); }
const std::string& by() const { return by_; }
std::string* mutable_by() { return &by_; }
template <class... Value> void set_by(Value&&... value) { proto::assign(by_, std::forward<Value>(value)...); }
static constexpr int kFromFieldNumber = 9;
void clear_from() { proto::clear(from_); }
const std::string& from() const { return from_; }
std::string* mutable_from() { return &from_; }
template <class... Value> void set_from(Value&&... value) { proto::assign(from_, std::forward<Value>(value)...); }
static constexpr int kCommentFieldNumber = 10;
void clear_comment() { proto::clear(comment_); }
const std::string& comment() const { return comment_; }
std::string* mutable_comment() { return &comment_; }
template <class... Value> void set_comment(Value&&... value) { proto::assign(comment_, std::forward<Value>(value)...); }
static constexpr int kInstanceFieldNumber = 11;
void clear_instance() { proto::clear(instance_); }
bool has_instance() const { return instance_.has(); }
const Instance& instance() const { return *instance_; }
Instance* mutable_instance() { return instance_.make(); }
static constexpr int kRouteFieldNumber = 12;
void clear_route() { proto::clear(route_); }
bool has_route() const { return route_.has(); }
const Route& route() const { return *route_; }
Route* mutable_route() { return route_.make(); }
static constexpr int kPolicyFieldNumber = 13;
void clear_policy() { proto::clear(policy_); }
bool has_policy() const { return policy_.has(); }
const CallPolicy& policy() const { return *policy_; }
CallPolicy* mutable_policy() { return policy_.make(); }
static constexpr int kEphemeralFieldNumber = 70;
void clear_ephemeral() { proto::clear(ephemeral_); }
bool ephemeral() const { return ephemeral_; }
void set_ephemeral(bool value) { ephemeral_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string key_{};
std::string value_{};
bool removed_{};
std::uint64_t revision_{};
std::uint64_t created_{};
std::int64_t changed_time_ms_{};
std::uint64_t flags_{};
std::string by_{};
std::string from_{};
std::string comment_{};
proto::Nested<Instance> instance_{};
proto::Nested<Route> route_{};
proto::Nested<CallPolicy> policy_{};
bool ephemeral_{};
};
class ReadRows final : public ProtoMessage {
 public:
static constexpr int kTableFieldNumber = 1;
void clear_table() { proto::clear(table_); }
const std::string& table() const { return table_; }
std::string* mutable_table() { return &table_; }
template <class... Value> void set_table(Value&&... value) { proto::assign(table_, std::forward<Value>(value)...); }
static constexpr int kPrefixesFieldNumber = 2;
void clear_prefixes() { proto::clear(prefixes_); }
int prefixes_size() const { return static_cast<int>(prefixes_.size()); }
const proto::Repeated<std::string>& prefixes() const { return prefixes_; }
proto::Repeated<std::string>* mutable_prefixes() { return &prefixes_; }
const std::string& prefixes(int index) const { return prefixes_[index]; }
std::string* mutable_prefixes(int index) { return &prefixes_[index]; }
std::string* add_prefixes() { return prefixes_.Add(); }
template <class... Value> void add_prefixes(Value&&... value) { proto::assign(*prefixes_.Add(), std::forward<Value>(value)...); }
static constexpr int kRevisionFieldNumber = 3;
void clear_revision() { proto::clear(revision_); }
std::uint64_t revision() const { return revision_; }
void set_revision(std::uint64_t value) { revision_ = value; }
static constexpr int kFollowFieldNumber = 4;
void clear_follow() { proto::clear(follow_); }
bool follow() const { return follow_; }
void set_follow(bool value) { follow_ = value; }
static constexpr int kWithVerifiersFieldNumber = 5;
void clear_with_verifiers() { proto::clear(with_verifiers_); }
bool with_verifiers() const { return with_verifiers_; }
void set_with_verifiers(bool value) { with_verifiers_ = value; }
static constexpr int kNamesFieldNumber = 6;
void clear_names() { proto::clear(names_); }
int names_size() const { return static_cast<int>(names_.size()); }
const proto::Repeated<std::string>& names() const { return names_; }
proto::Repeated<std::string>* mutable_names() { return &names_; }
const std::string& names(int index) const { return names_[index]; }
std::string* mutable_names(int index) { return &names_[index]; }
std::string* add_names() { return names_.Add(); }
template <class... Value> void add_names(Value&&... value) { proto::assign(*names_.Add(), std::forward<Value>(value)...); }
static constexpr int kWithHashesFieldNumber = 7;
void clear_with_hashes() { proto::clear(with_hashes_); }
bool with_hashes() const { return with_hashes_; }
void set_with_hashes(bool value) { with_hashes_ = value; }
static constexpr int kOnlyCurrentFieldNumber = 8;
void clear_only_current() { proto::clear(only_current_); }
bool only_current() const { return only_current_; }
void set_only_current(bool value) { only_current_ = value; }
static constexpr int kOnlyVersionsFieldNumber = 9;
void clear_only_versions() { proto::clear(only_versions_); }
bool only_versions() const { return only_versions_; }
void set_only_versions(bool value) { only_versions_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string table_{};
proto::Repeated<std::string> prefixes_{};
std::uint64_t revision_{};
bool follow_{};
bool with_verifiers_{};
proto::Repeated<std::string> names_{};
bool with_hashes_{};
bool only_current_{};
bool only_versions_{};
};
class Rows final : public ProtoMessage {
 public:
static constexpr int kRowsFieldNumber = 1;
void clear_rows() { proto::clear(rows_); }
int rows_size() const { return static_cast<int>(rows_.size()); }
const proto::Repeated<Row>& rows() const { return rows_; }
proto::Repeated<Row>* mutable_rows() { return &rows_; }
const Row& rows(int index) const { return rows_[index]; }
Row* mutable_rows(int index) { return &rows_[index]; }
Row* add_rows() { return rows_.Add(); }
static constexpr int kWholeFieldNumber = 2;
void clear_whole() { proto::clear(whole_); }
bool whole() const { return whole_; }
void set_whole(bool value) { whole_ = value; }
static constexpr int kSyncedFieldNumber = 3;
void clear_synced() { proto::clear(synced_); }
bool synced() const { return synced_; }
void set_synced(bool value) { synced_ = value; }
static constexpr int kRevisionFieldNumber = 4;
void clear_revision() { proto::clear(revision_); }
std::uint64_t revision() const { return revision_; }
void set_revision(std::uint64_t value) { revision_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Row> rows_{};
bool whole_{};
bool synced_{};
std::uint64_t revision_{};
};
class ReadConfig final : public ProtoMessage {
 public:
static constexpr int kServiceFieldNumber = 1;
void clear_service() { proto::clear(service_); }
const std::string& service() const { return service_; }
std::string* mutable_service() { return &service_; }
template <class... Value> void set_service(Value&&... value) { proto::assign(service_, std::forward<Value>(value)...); }
static constexpr int kProfileFieldNumber = 2;
void clear_profile() { proto::clear(profile_); }
const std::string& profile() const { return profile_; }
std::string* mutable_profile() { return &profile_; }
template <class... Value> void set_profile(Value&&... value) { proto::assign(profile_, std::forward<Value>(value)...); }
static constexpr int kRevisionFieldNumber = 3;
void clear_revision() { proto::clear(revision_); }
std::uint64_t revision() const { return revision_; }
void set_revision(std::uint64_t value) { revision_ = value; }
static constexpr int kFollowFieldNumber = 4;
void clear_follow() { proto::clear(follow_); }
bool follow() const { return follow_; }
void set_follow(bool value) { follow_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string service_{};
std::string profile_{};
std::uint64_t revision_{};
bool follow_{};
};
class Config final : public ProtoMessage {
 public:
class Entry final : public ProtoMessage {
 public:
static constexpr int kNameFieldNumber = 1;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kLayerFieldNumber = 2;
void clear_layer() { proto::clear(layer_); }
std::uint32_t layer() const { return layer_; }
void set_layer(std::uint32_t value) { layer_ = value; }
static constexpr int kRowFieldNumber = 3;
void clear_row() { proto::clear(row_); }
bool has_row() const { return row_.has(); }
const Row& row() const { return *row_; }
Row* mutable_row() { return row_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string name_{};
std::uint32_t layer_{};
proto::Nested<Row> row_{};
};
static constexpr int kEntriesFieldNumber = 1;
void clear_entries() { proto::clear(entries_); }
int entries_size() const { return static_cast<int>(entries_.size()); }
const proto::Repeated<Entry>& entries() const { return entries_; }
proto::Repeated<Entry>* mutable_entries() { return &entries_; }
const Entry& entries(int index) const { return entries_[index]; }
Entry* mutable_entries(int index) { return &entries_[index]; }
Entry* add_entries() { return entries_.Add(); }
static constexpr int kWholeFieldNumber = 2;
void clear_whole() { proto::clear(whole_); }
bool whole() const { return whole_; }
void set_whole(bool value) { whole_ = value; }
static constexpr int kSyncedFieldNumber = 3;
void clear_synced() { proto::clear(synced_); }
bool synced() const { return synced_; }
void set_synced(bool value) { synced_ = value; }
static constexpr int kRevisionFieldNumber = 4;
void clear_revision() { proto::clear(revision_); }
std::uint64_t revision() const { return revision_; }
void set_revision(std::uint64_t value) { revision_ = value; }
static constexpr int kProfileFieldNumber = 5;
void clear_profile() { proto::clear(profile_); }
const std::string& profile() const { return profile_; }
std::string* mutable_profile() { return &profile_; }
template <class... Value> void set_profile(Value&&... value) { proto::assign(profile_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Entry> entries_{};
bool whole_{};
bool synced_{};
std::uint64_t revision_{};
std::string profile_{};
};
class Unfollow final : public ProtoMessage {
 public:
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
};
class CatchUp final : public ProtoMessage {
 public:
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
};
class WriteRows final : public ProtoMessage {
 public:
class Part final : public ProtoMessage {
 public:
static constexpr int kKeyFieldNumber = 1;
void clear_key() { proto::clear(key_); }
const std::string& key() const { return key_; }
std::string* mutable_key() { return &key_; }
template <class... Value> void set_key(Value&&... value) { proto::assign(key_, std::forward<Value>(value)...); }
static constexpr int kValueBytesFieldNumber = 2;
void clear_value_bytes() { proto::clear(value_bytes_); }
bool has_value_bytes() const { return value_bytes_.has_value(); }
std::uint32_t value_bytes() const { return value_bytes_.value_or(std::uint32_t{}); }
void set_value_bytes(std::uint32_t value) { value_bytes_ = value; }
static constexpr int kExpectedRevisionFieldNumber = 3;
void clear_expected_revision() { proto::clear(expected_revision_); }
bool has_expected_revision() const { return expected_revision_.has_value(); }
std::uint64_t expected_revision() const { return expected_revision_.value_or(std::uint64_t{}); }
void set_expected_revision(std::uint64_t value) { expected_revision_ = value; }
static constexpr int kFlagsFieldNumber = 4;
void clear_flags() { proto::clear(flags_); }
std::uint64_t flags() const { return flags_; }
void set_flags(std::uint64_t value) { flags_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string key_{};
std::optional<std::uint32_t> value_bytes_{};
std::optional<std::uint64_t> expected_revision_{};
std::uint64_t flags_{};
};
static constexpr int kTableFieldNumber = 1;
void clear_table() { proto::clear(table_); }
const std::string& table() const { return table_; }
std::string* mutable_table() { return &table_; }
template <class... Value> void set_table(Value&&... value) { proto::assign(table_, std::forward<Value>(value)...); }
static constexpr int kPartsFieldNumber = 2;
void clear_parts() { proto::clear(parts_); }
int parts_size() const { return static_cast<int>(parts_.size()); }
const proto::Repeated<Part>& parts() const { return parts_; }
proto::Repeated<Part>* mutable_parts() { return &parts_; }
const Part& parts(int index) const { return parts_[index]; }
Part* mutable_parts(int index) { return &parts_[index]; }
Part* add_parts() { return parts_.Add(); }
static constexpr int kCommentFieldNumber = 3;
void clear_comment() { proto::clear(comment_); }
const std::string& comment() const { return comment_; }
std::string* mutable_comment() { return &comment_; }
template <class... Value> void set_comment(Value&&... value) { proto::assign(comment_, std::forward<Value>(value)...); }
static constexpr int kValidateOnlyFieldNumber = 4;
void clear_validate_only() { proto::clear(validate_only_); }
bool validate_only() const { return validate_only_; }
void set_validate_only(bool value) { validate_only_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string table_{};
proto::Repeated<Part> parts_{};
std::string comment_{};
bool validate_only_{};
};
class RowsWritten final : public ProtoMessage {
 public:
static constexpr int kRevisionFieldNumber = 1;
void clear_revision() { proto::clear(revision_); }
std::uint64_t revision() const { return revision_; }
void set_revision(std::uint64_t value) { revision_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint64_t revision_{};
};
}
