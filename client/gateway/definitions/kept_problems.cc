#include "client/gateway/definitions/kept_problems.h"

#include <nlohmann/json.hpp>

namespace sluice::gateway {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Results, good, failed, missed, ends_well, reason)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Evidence, run, results)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Verdict, about, reason)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(PostedAlert, code, subject, severity, text, advice, cluster_id, about,
                                                started_ms, node)

namespace {

std::string kept_text(const nlohmann::json& json) {
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

template <class Form>
std::optional<Form> kept_form(std::string_view value) try {
  return nlohmann::json::parse(value).get<Form>();
} catch (const nlohmann::json::exception&) {
  return std::nullopt;
}

}  // namespace

std::string encode_kept(const Evidence& evidence) { return kept_text(evidence); }
std::string encode_kept(const Verdict& verdict) { return kept_text(verdict); }
std::string encode_kept(const PostedAlert& alert) { return kept_text(alert); }
std::optional<Evidence> decode_evidence(std::string_view value) { return kept_form<Evidence>(value); }
std::optional<Verdict> decode_verdict(std::string_view value) { return kept_form<Verdict>(value); }
std::optional<PostedAlert> decode_posted_alert(std::string_view value) { return kept_form<PostedAlert>(value); }

}  // namespace sluice::gateway
