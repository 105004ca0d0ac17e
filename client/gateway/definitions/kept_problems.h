// The records of the compacted topic NAME.problems. They let a problem outlast the gateway that has found it.
//
//   outcome/route/NAME, outcome/webhook/NAME    Verdict: it fails. A tombstone ends that
//   outcome/service/NAME/ID                     Verdict: this instance takes no connection
//   outcome/service/NAME/                       Verdict: a call has found no instance
//   outcome/                                    Evidence: one second of calls at one gateway
//   alert/RECEIVER/ALERT                        PostedAlert: the receiver awaits its end
//   start                                       a reader that finds its own number has read all older records
//
// The values are JSON objects, and readers ignore unknown members. Pure. Owner: client/gateway.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace sluice::gateway {

/// The outcomes of some calls or posts.
struct Results {
  std::uint32_t good = 0, failed = 0;
  std::uint32_t missed = 0;  ///< these are a fault only while nothing succeeds
  bool ends_well = false;    ///< a success has followed the last failure
  std::string reason = {};   ///< of the last failure or miss

  bool empty() const { return good == 0 && failed == 0 && missed == 0; }
};

struct Evidence {
  std::uint64_t run = 0;                        ///< of the gateway
  std::map<std::string, Results> results = {};  ///< by `route/NAME` or `webhook/NAME`
};

struct Verdict {
  std::string about = {}, reason = {};
};

struct PostedAlert {
  std::string code = {}, subject = {}, severity = {}, text = {}, advice = {}, cluster_id = {}, about = {};
  std::int64_t started_ms = 0;
  std::int32_t node = 0;
};

std::string encode_kept(const Evidence& evidence);
std::string encode_kept(const Verdict& verdict);
std::string encode_kept(const PostedAlert& alert);
std::optional<Evidence> decode_evidence(std::string_view value);
std::optional<Verdict> decode_verdict(std::string_view value);
std::optional<PostedAlert> decode_posted_alert(std::string_view value);

}  // namespace sluice::gateway
