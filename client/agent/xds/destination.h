// A service as its callers see it: numeric addresses in weighted parts, and the policy.
//
// Invariants: each part has a weight and a member. No address and port comes twice in one list of parts.
// Pure. Owner: client/agent/xds.
#pragma once

#include <sluice/discovery.h>

#include <map>
#include <set>
#include <string>
#include <vector>

#include "client/agent/xds/xds_options.h"

namespace sluice::agent::xds {

struct Member {
  std::vector<std::string> addresses;  ///< of one host, with IPv4 first
  std::uint16_t port = 0;
  std::uint32_t weight = 1;
};

struct Part {
  std::size_t index = 0;  ///< in the split
  std::uint32_t weight = 1;
  std::vector<Member> members = {};
};

std::size_t count_members(const std::vector<Part>& parts);

struct Destination {
  bool tls = true;
  ServicePolicy policy = {};
  bool leaves_mesh = false;  ///< `tls` has just ended
  /// `mesh` is always fresh. With `tls`, `plain` is empty, except just after the change.
  std::vector<Part> mesh = {}, plain = {};
  std::string refusal = {};  ///< the text for a caller without the right; empty = it has the right
};

using HostAddresses = std::map<std::string, std::vector<std::string>>;

/// The hosts that parts_of() looks up in its `hosts`.
std::set<std::string> host_names_of(const ServiceSnapshot& service);

struct Parts {
  std::vector<Part> parts;
  std::string left_out;  ///< tells about the first instance whose address is of no use
};
/// Divides the instances as the library's pick() does. `own` are the ports at which calls would return to this proxy.
Parts parts_of(const ServiceSnapshot& service, bool tls, const HostAddresses& hosts, const std::vector<Upstream>& own);

}  // namespace sluice::agent::xds
