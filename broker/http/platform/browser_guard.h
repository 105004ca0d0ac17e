// Keeps web pages away from a node that has no login. Pure.
//
// A page can send a change to 127.0.0.1, but the browser adds an Origin then. A page can also point its own host name
// at 127.0.0.1 and read (DNS rebinding). Such requests have Accept-Language and no Sec-Fetch-Mode, and scripts can
// neither remove the first nor add the second. Consul's clients send neither field, and Node's fetch() sends both.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/http/reply.h"

namespace sluice::broker {

/// Returns the refusal of a request that may come from a foreign page. `names` are the host names of this node.
std::optional<HttpReply> refusal_of_page(const HttpRequest& request, const std::vector<std::string>& names);
/// These two return the reason to refuse a request to the console's API. It takes changes from its own pages.
std::optional<std::string> objection_to_host(const HttpRequest& request, const std::vector<std::string>& names);
std::optional<std::string> objection_to_site(const HttpRequest& request, const std::vector<std::string>& names);
/// Whether the request has a field that browsers send, and that pages can't remove.
bool is_of_browser(const HttpRequest& request);

}  // namespace sluice::broker
