#include "protocol/gateway/webhook.h"

#include "protocol/base/utf8.h"
#include "protocol/gateway/json_form.h"
#include "protocol/gateway/names.h"
#include "protocol/transport/web/url.h"

namespace sluice::gateway {
namespace {

JsonForm form_of(Webhook& webhook) {
  return {{"topic", &webhook.topic},
          {"url", &webhook.url},
          {"key", &webhook.key},
          {"salt", &webhook.salt},
          {"previous_salt", &webhook.previous_salt},
          {"previous_until_ms", &webhook.previous_until_ms}};
}

}  // namespace

base::Result<void> check_webhook(const Webhook& webhook) {
  if (webhook.topic.empty() || webhook.url.empty())
    return fail(Errc::invalid_argument, "a webhook needs --topic and --url");
  if (auto checked = check_target_name("topic", webhook.topic); !checked) return checked;
  if (webhook.url.size() > 4'096) return fail(Errc::invalid_argument, "--url takes up to 4,096 bytes");
  if (const auto url = web::parse_url(webhook.url); !url) return fail("--url", url.error());
  if (!is_utf8(webhook.key) || webhook.key.size() > 1'024)
    return fail(Errc::invalid_argument, "--key takes up to 1,024 bytes of UTF-8");
  if (webhook.salt.empty()) return fail(Errc::invalid_argument, "the field 'salt' is missing");
  return {};
}

std::string encode_webhook(Webhook webhook) { return write_form(form_of(webhook)); }

base::Result<Webhook> decode_webhook(std::string_view value) {
  Webhook webhook;
  if (auto read = read_form(value, form_of(webhook)); !read) return fail(read.error());
  if (auto checked = check_webhook(webhook); !checked) return fail(checked.error());
  return webhook;
}

}  // namespace sluice::gateway
