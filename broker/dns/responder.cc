#include "broker/dns/responder.h"

#include <stdbool.h>  // NOLINT(modernize-deprecated-headers): without it, ldns defines `bool` itself
// It has to come second.
#include <ldns/ldns.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <set>

#include "broker/core/registry/networks.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kHeaderBytes = 12, kPlainUdpBytes = 512, kMostUdpBytes = 8192, kMostTcpBytes = 65'535;
constexpr std::size_t kLeastRecordBytes = 16;
constexpr std::size_t kMostNamesAnAnswer = 256, kMostWaitingBytes = 16U << 20;

using Packet = std::unique_ptr<ldns_pkt, decltype([](ldns_pkt* packet) { ldns_pkt_free(packet); })>;

/// The content of a response.
struct Response {
  const ldns_pkt* query = nullptr;
  const ldns_rr* question = nullptr;  ///< nullptr: the query does not have exactly one
  ldns_pkt_rcode code = LDNS_RCODE_NOERROR;
  DnsWish wish = {};
  ZoneEntry entry = {};
  std::map<std::string, AliasEnd> aliases = {};  ///< for the targets that have only names
  HostResolver::Found hosts = {};                ///< the addresses of their foreign names

  ldns_rr_type type() const { return question == nullptr ? LDNS_RR_TYPE_NULL : ldns_rr_get_type(question); }
  bool has_unknown_edns() const { return ldns_pkt_edns_version(query) != 0; }
};

ldns_rdf* dns_name(const std::string& text) { return ldns_dname_new_frm_str(text.c_str()); }
ldns_rdf* dns_number(std::uint16_t value) { return ldns_native2rdf_int16(LDNS_RDF_TYPE_INT16, value); }
ldns_rdf* dns_seconds(std::uint32_t value) { return ldns_native2rdf_int32(LDNS_RDF_TYPE_PERIOD, value); }

/// The packet takes the owner and the fields.
void add_record(ldns_pkt& packet, ldns_pkt_section section, ldns_rdf* owner, ldns_rr_type type,
                std::initializer_list<ldns_rdf*> fields) {
  ldns_rr* const record = ldns_rr_new();
  ldns_rr_set_owner(record, owner);
  ldns_rr_set_type(record, type);
  ldns_rr_set_ttl(record, 0);
  for (ldns_rdf* const field : fields) ldns_rr_push_rdf(record, field);
  ldns_pkt_push_rr(&packet, section, record);
}

void add_address(ldns_pkt& packet, ldns_pkt_section section, ldns_rdf* owner, const std::string& address) {
  const bool is_v4 = address.size() == 4;
  add_record(packet, section, owner, is_v4 ? LDNS_RR_TYPE_A : LDNS_RR_TYPE_AAAA,
             {ldns_rdf_new_frm_data(is_v4 ? LDNS_RDF_TYPE_A : LDNS_RDF_TYPE_AAAA, address.size(), address.data())});
}

void add_soa(ldns_pkt& packet, ldns_pkt_section section, const std::string& domain) {
  add_record(packet, section, dns_name(domain + "."), LDNS_RR_TYPE_SOA,
             {dns_name("ns." + domain + "."), dns_name("hostmaster." + domain + "."),
              ldns_native2rdf_int32(LDNS_RDF_TYPE_INT32, 1), dns_seconds(3600), dns_seconds(600), dns_seconds(86'400),
              dns_seconds(0)});
}

/// Forwarders such as dnsmasq pass an answer on as it is, and their clients do not follow a CNAME.
void add_addresses_of_name(ldns_pkt& packet, ldns_pkt_section section, const Response& response,
                           const DnsTarget& target) {
  const auto alias = response.aliases.find(target.name);
  if (alias == response.aliases.end()) return;
  for (const DnsTarget& own : alias->second.addresses)
    add_address(packet, section, dns_name(name_of(target, {})), own.address);
  const auto found = response.hosts.find(alias->second.foreign_name);
  if (found == response.hosts.end()) return;
  for (const std::string& text : found->second)
    if (const std::string address = address_bytes(text);
        section == LDNS_SECTION_ADDITIONAL || response.wish.takes(address))
      add_address(packet, section, dns_name(name_of(target, {})), address);
}

void add_answers(ldns_pkt& packet, const Response& response, std::size_t count) {
  const auto asked = [&] { return ldns_rdf_clone(ldns_rr_owner(response.question)); };
  std::set<std::string_view> addresses, names;
  for (const DnsTarget& target : std::span(response.entry.picked.targets).first(count)) {
    if (response.type() == LDNS_RR_TYPE_SRV) {
      const std::string name = name_of(target, response.entry.domain);
      add_record(packet, LDNS_SECTION_ANSWER, asked(), LDNS_RR_TYPE_SRV,
                 {dns_number(1), dns_number(target.weight), dns_number(target.port), dns_name(name)});
      if (!target.address.empty() && addresses.insert(target.address).second)
        add_address(packet, LDNS_SECTION_ADDITIONAL, dns_name(name), target.address);
      if (target.address.empty() && names.insert(target.name).second)
        add_addresses_of_name(packet, LDNS_SECTION_ADDITIONAL, response, target);
    } else if (response.type() == LDNS_RR_TYPE_PTR) {
      add_record(packet, LDNS_SECTION_ANSWER, asked(), LDNS_RR_TYPE_PTR, {dns_name(name_of(target, {}))});
    } else if (target.address.empty()) {
      add_record(packet, LDNS_SECTION_ANSWER, asked(), LDNS_RR_TYPE_CNAME, {dns_name(name_of(target, {}))});
      add_addresses_of_name(packet, LDNS_SECTION_ANSWER, response, target);
    } else {
      add_address(packet, LDNS_SECTION_ANSWER, asked(), target.address);
    }
  }
}

/// The response with its first `count` targets.
std::vector<std::byte> encode_response(const Response& response, std::size_t count) {
  using Kind = ZoneEntry::Kind;
  const Packet packet(ldns_pkt_new());
  const bool is_ours = !response.entry.domain.empty();
  ldns_pkt_set_id(packet.get(), ldns_pkt_id(response.query));
  ldns_pkt_set_qr(packet.get(), true);
  ldns_pkt_set_opcode(packet.get(), ldns_pkt_get_opcode(response.query));
  ldns_pkt_set_aa(packet.get(), is_ours);
  ldns_pkt_set_tc(packet.get(), response.entry.picked.has_more || count < response.entry.picked.targets.size());
  ldns_pkt_set_rd(packet.get(), ldns_pkt_rd(response.query));
  ldns_pkt_set_rcode(packet.get(), static_cast<std::uint8_t>(response.code));
  if (ldns_pkt_edns(response.query)) ldns_pkt_set_edns_udp_size(packet.get(), kMostUdpBytes);
  if (response.has_unknown_edns()) ldns_pkt_set_edns_extended_rcode(packet.get(), 1);  // BADVERS
  if (response.question != nullptr)
    ldns_pkt_push_rr(packet.get(), LDNS_SECTION_QUESTION, ldns_rr_clone(response.question));
  add_answers(*packet, response, count);
  const bool asks_soa = response.entry.kind == Kind::apex && response.type() == LDNS_RR_TYPE_SOA;
  if (is_ours && response.entry.picked.targets.empty())
    add_soa(*packet, asks_soa ? LDNS_SECTION_ANSWER : LDNS_SECTION_AUTHORITY, response.entry.domain);
  std::uint8_t* wire = nullptr;
  std::size_t size = 0;
  if (ldns_pkt2wire(&wire, packet.get(), &size) != LDNS_STATUS_OK) return {};
  const std::unique_ptr<std::uint8_t, decltype(&std::free)> owned(wire, &std::free);
  const auto bytes = std::as_bytes(std::span(wire, size));
  return {bytes.begin(), bytes.end()};
}

/// The response with as many targets as fit.
std::vector<std::byte> encode_within(const Response& response, std::size_t most_bytes) {
  std::size_t count = response.entry.picked.targets.size();
  for (;;) {
    std::vector<std::byte> bytes = encode_response(response, count);
    if (bytes.size() <= most_bytes || count == 0) return bytes;
    count = std::min(count - 1, count * most_bytes / bytes.size());
  }
}

std::vector<std::string> labels_of(const ldns_rdf& name) {
  std::vector<std::string> labels;
  std::string_view rest(reinterpret_cast<const char*>(ldns_rdf_data(&name)), ldns_rdf_size(&name));
  while (!rest.empty() && rest.front() != 0) {
    labels.push_back(lower_cased(rest.substr(1, static_cast<unsigned char>(rest.front()))));
    rest.remove_prefix(1 + labels.back().size());
  }
  return labels;
}

DnsWish::Type wished_type(ldns_rr_type type) {
  switch (type) {
    case LDNS_RR_TYPE_A: return DnsWish::Type::a;
    case LDNS_RR_TYPE_AAAA: return DnsWish::Type::aaaa;
    case LDNS_RR_TYPE_ANY: return DnsWish::Type::any;
    case LDNS_RR_TYPE_CNAME: return DnsWish::Type::cname;
    case LDNS_RR_TYPE_SRV: return DnsWish::Type::srv;
    case LDNS_RR_TYPE_PTR: return DnsWish::Type::ptr;
    default: return DnsWish::Type::other;
  }
}

std::set<std::string> names_in(const Response& response) {
  std::set<std::string> names;
  if (response.wish.type == DnsWish::Type::ptr) return names;
  for (const DnsTarget& target : response.entry.picked.targets)
    if (target.address.empty() && response.wish.type != DnsWish::Type::cname && names.size() < kMostNamesAnAnswer)
      names.insert(target.name);
  return names;
}

std::pair<std::string_view, std::string_view> counted_as(const Response& response) {
  constexpr std::array<std::string_view, 6> kCodes = {"NOERROR",  "FORMERR", "SERVFAIL",
                                                      "NXDOMAIN", "NOTIMP",  "REFUSED"};
  const ldns_rr_type type = response.type();
  return {type == LDNS_RR_TYPE_A      ? "A"
          : type == LDNS_RR_TYPE_AAAA ? "AAAA"
          : type == LDNS_RR_TYPE_SRV  ? "SRV"
                                      : "other",
          kCodes[response.code]};
}

}  // namespace

void DnsResponder::answer(ByteSpan message, Transport transport, UniqueFunction<void(std::vector<std::byte>)> done) {
  const auto* const wire = reinterpret_cast<const std::uint8_t*>(message.data());
  if (message.size() < kHeaderBytes || LDNS_QR_WIRE(wire) != 0) return done({});
  ldns_pkt* parsed = nullptr;
  const bool is_sound = ldns_wire2pkt(&parsed, wire, message.size()) == LDNS_STATUS_OK;
  Packet query(is_sound ? parsed : ldns_pkt_new());
  ldns_pkt_set_id(query.get(), static_cast<std::uint16_t>(wire[0] << 8 | wire[1]));
  const auto offered = std::clamp<std::size_t>(ldns_pkt_edns_udp_size(query.get()), kPlainUdpBytes, kMostUdpBytes);
  const std::size_t most_bytes = transport == Transport::tcp ? kMostTcpBytes : offered;
  Response response{query.get()};
  if (ldns_pkt_qdcount(query.get()) == 1) response.question = ldns_rr_list_rr(ldns_pkt_question(query.get()), 0);
  if (ldns_pkt_get_opcode(query.get()) != LDNS_PACKET_QUERY) {
    response.code = LDNS_RCODE_NOTIMPL;
  } else if (response.question == nullptr) {
    response.code = LDNS_RCODE_FORMERR;
  } else if (const auto of = ldns_rr_get_class(response.question); of != LDNS_RR_CLASS_IN && of != LDNS_RR_CLASS_ANY) {
    response.code = LDNS_RCODE_REFUSED;
  } else if (!response.has_unknown_edns()) {
    const ldns_rdf& name = *ldns_rr_owner(response.question);
    response.wish = {wished_type(response.type()),
                     (most_bytes - kHeaderBytes - ldns_rdf_size(&name)) / kLeastRecordBytes};
    response.entry = zone_.look_up(labels_of(name), response.wish);
    if (response.entry.kind == ZoneEntry::Kind::foreign) response.code = LDNS_RCODE_REFUSED;
    if (response.entry.kind == ZoneEntry::Kind::missing) response.code = LDNS_RCODE_NXDOMAIN;
  }
  ++stats_[counted_as(response)];
  const DnsWish::Type type = response.wish.type == DnsWish::Type::srv ? DnsWish::Type::any : response.wish.type;
  std::set<std::string> names;
  std::size_t records = response.entry.picked.targets.size();
  for (const std::string& name : names_in(response)) {
    const AliasEnd& end = response.aliases[name] = zone_.follow(name, type);
    records += 1 + end.addresses.size();
    if (!end.foreign_name.empty()) names.insert(end.foreign_name);
  }
  constexpr std::size_t kGrowth = 8;  // of a message when it is decoded
  const std::size_t held = kGrowth * (kPlainUdpBytes + message.size() + kLeastRecordBytes * records);
  if (names.empty() || waiting_bytes_ + held > kMostWaitingBytes) return done(encode_within(response, most_bytes));
  waiting_bytes_ += held;
  resolver_.resolve(names, [this, held, most_bytes, query = std::move(query), response = std::move(response),
                            done = std::move(done)](HostResolver::Found found) mutable {
    waiting_bytes_ -= held;
    response.hosts = std::move(found);
    done(encode_within(response, most_bytes));
  });
}

}  // namespace sluice::broker
