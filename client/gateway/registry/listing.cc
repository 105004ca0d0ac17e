// The root, tokens, and the lists of repositories, tags and referrers. A page that is not the last one has a Link to the next.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "client/gateway/base/json_text.h"
#include "client/gateway/registry/call.h"
#include "client/images/manifest.h"
#include "protocol/transport/web/url.h"

namespace sluice::gateway::registry {
namespace {

constexpr std::uint64_t kMostNames = 10'000, kMostReferrers = 1'000;

std::string in_query(std::string_view text) {
  return web::percent_encoded(text,
                              [](unsigned char c) { return std::isalnum(c) == 0 && c != '.' && c != '-' && c != '_'; });
}

class Listing final : public Call {
 public:
  using Call::Call;

  void begin(const broker::Access&) override {
    using enum Endpoint::Kind;
    fields_.add("Content-Type", endpoint_.kind == referrers ? images::kOciIndex : "application/json");
    if (endpoint_.kind == root) return reply(200, std::move(fields_), "{}");
    if (endpoint_.kind == token) return reply(200, std::move(fields_), token_answer(visit_.caller));
    if (const std::string count = parameter("n").value_or(""); !count.empty()) {
      if (!count_in(count)) return refuse({kBadParameter, "The parameter n takes a number, such as 100."});
      most_ = std::min(*count_in(count), most_);
    }
    if (endpoint_.kind == referrers) return await_turn(depot_.transfers, [this] { list_referrers(); });
    await_turn(depot_.lookups, [this] { endpoint_.kind == tags ? list_tags() : list_repositories(); });
  }

 private:
  using Sorted = std::vector<std::string>;

  void list_tags() {
    depot_.store.tags(endpoint_.repository, last_, most_ + 1, step<Sorted>([this](const Sorted& tags) {
                        send_page(fmt::format(R"({{"name":"{}","tags":[)", endpoint_.repository), tags);
                      }));
  }

  void list_repositories() {
    depot_.store.repositories(outcome<Sorted>([this](Result<Sorted> all) {
      if (!all && !is_absence(all.error())) return on_error(all.error());
      const broker::Access* const rights = admit();
      if (rights == nullptr) return;
      Sorted names = std::move(all).value_or(Sorted());
      std::erase_if(names, [this, rights](const std::string& name) { return !may_pull(*rights, name); });
      send_page(R"({"repositories":[)", names);
    }));
  }

  /// `json` ends with the bracket that opens the list.
  void send_page(std::string json, const Sorted& names) {
    const auto first = std::ranges::upper_bound(names, last_);
    const auto end = first + std::min(names.end() - first, static_cast<std::ptrdiff_t>(most_));
    for (auto name = first; name != end; ++name) append_json_text(json.append(name == first ? "" : ","), *name);
    if (end != first && end != names.end()) link_next_page(*std::prev(end));
    reply(200, std::move(fields_), std::move(json) + "]}\n");
  }

  void list_referrers() {
    std::string type = parameter("artifactType").value_or("");
    std::ranges::replace(type, ' ', '+');  // a media type has no spaces, and some clients don't encode its plus
    if (!type.empty()) fields_.add("OCI-Filters-Applied", "artifactType");
    most_ = std::clamp<std::uint64_t>(most_, 1, kMostReferrers);
    const auto send = [this, type](images::ReferrersPage page) {
      if (!page.next_after.empty())
        link_next_page(page.next_after, type.empty() ? "" : "&artifactType=" + in_query(type));
      reply(200, std::move(fields_), std::move(page.index));
    };
    depot_.store.referrers({endpoint_.repository, endpoint_.reference, type, last_, most_},
                           step<images::ReferrersPage>(send));
  }

  void link_next_page(std::string_view last, std::string_view filter = {}) {
    fields_.add("Link",
                fmt::format(R"(<{}?n={}&last={}{}>; rel="next")", request_.path(), most_, in_query(last), filter));
  }

  const std::string last_ = parameter("last").value_or("");
  std::uint64_t most_ = kMostNames;
  web::Fields fields_{{"Cache-Control", "no-store"}};
};

}  // namespace

Call& make_listing(Visit& visit, Depot& depot, Endpoint endpoint) {
  return visit.begin<Listing>(depot, std::move(endpoint));
}

}  // namespace sluice::gateway::registry
