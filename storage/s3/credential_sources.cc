#include "storage/s3/credential_sources.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstdio>
#include <system_error>

#include "protocol/base/saved_text.h"
#include "storage/s3/answers.h"
#include "storage/s3/http_client.h"
#include "storage/s3/refusals.h"

namespace sluice::storage::s3 {
namespace {

constexpr const char* kKeyId = "AWS_ACCESS_KEY_ID";
constexpr const char* kIdentityFile = "AWS_WEB_IDENTITY_TOKEN_FILE";
constexpr const char* kContainerUri = "AWS_CONTAINER_CREDENTIALS_FULL_URI";
constexpr const char* kContainerFile = "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE";

/// The errors show only an absolute path, because another text may be the secret itself.
Result<std::string> read_secret_file(std::string_view setting, const std::string& path) {
  constexpr std::size_t kMostBytes = 256U << 10;
  const auto refuse = [&](int error) {
    return fail(Errc::config,
                fmt::format("the file {}of {} can't be read: {}. Name a file that this user may read",
                            path.starts_with('/') ? path + " " : "", setting, std::generic_category().message(error)));
  };
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::fopen(path.c_str(), "re"), std::fclose);
  if (!file) return refuse(errno);
  std::string text(kMostBytes, '\0');
  text.resize(std::fread(text.data(), 1, text.size(), file.get()));
  if (std::ferror(file.get()) != 0) return refuse(errno);
  if (text.size() == kMostBytes) return refuse(EFBIG);
  return std::string(trim_saved_text(text));
}

Result<std::string> read_token(std::string_view variable, const std::string& path) {
  auto token = read_secret_file(variable, path);
  if (token && (token->empty() || !fits_header(*token)))
    return fail(Errc::config,
                fmt::format("the file {} of {} has no token. It must have one line of text", path, variable));
  return token;
}

Result<HttpRequest> request_to(const S3Options& options, const char* variable, const std::string& usual_url) {
  const std::string given = variable_of(options, variable);
  const auto url = web::parse_url(given.empty() ? usual_url : given);
  if (!url)
    return fail(Errc::config,
                fmt::format("{} is no URL. Write one with http:// or https://, and without a login", variable));
  return HttpRequest{.url = *url, .setting = variable};
}

Result<std::string> ask_service(HttpClient& http, const HttpRequest& request, std::string_view cure) {
  const auto answer = http.send(request);
  if (!answer) return fail(answer.error());
  if (answer->is_success()) return std::string(trim_saved_text(answer->body));
  const bool may_pass = is_worth_repeating(*answer);
  return fail(may_pass ? Errc::io_error : Errc::config,
              fmt::format("{} answers {}. {}", request.url.authority(), status_text(*answer),
                          may_pass ? "Check the service if this lasts" : cure));
}

tl::unexpected<Error> strange_answer(const HttpRequest& request) {
  return fail(Errc::config,
              fmt::format("the answer of {} has no credentials. Check {}", request.url.authority(), request.setting));
}

Result<Credentials> ask_for_credentials(HttpClient& http, const HttpRequest& request,
                                        std::optional<Credentials> (*parse)(std::string_view), std::string_view cure) {
  const auto body = ask_service(http, request, cure);
  if (!body) return fail(body.error());
  if (const auto credentials = parse(*body)) return *credentials;
  return strange_answer(request);
}

Result<CredentialSource> file_source(const S3Options& options) {
  const auto fetch = [path = options.credentials,
                      profile = variable_of(options, "AWS_PROFILE")]() -> Result<Credentials> {
    const auto text = read_secret_file("archive.credentials", path);
    if (!text) return fail(text.error());
    auto found = parse_credentials_file(*text, profile);
    if (!found)
      return fail(Errc::config, fmt::format("the file {} of archive.credentials {}", path, found.error().message));
    return found;
  };
  if (const auto first = fetch(); !first) return fail(first.error());
  return CredentialSource{"archive.credentials", fetch};
}

Result<CredentialSource> environment_source(const S3Options& options) {
  const Credentials fixed{variable_of(options, kKeyId), variable_of(options, "AWS_SECRET_ACCESS_KEY"),
                          variable_of(options, "AWS_SESSION_TOKEN")};
  if (!fixed.are_usable())
    return fail(
        Errc::config,
        "AWS_ACCESS_KEY_ID needs AWS_SECRET_ACCESS_KEY. Set both, and any AWS_SESSION_TOKEN, to one line of ASCII");
  return CredentialSource{kKeyId, [fixed] { return Result<Credentials>(fixed); }};
}

Result<CredentialSource> web_identity_source(const S3Options& options, const std::string& region, HttpClient& http) {
  const std::string role = variable_of(options, "AWS_ROLE_ARN"),
                    session = variable_of(options, "AWS_ROLE_SESSION_NAME");
  if (role.empty())
    return fail(Errc::config, "AWS_WEB_IDENTITY_TOKEN_FILE needs AWS_ROLE_ARN. Set it to the role for the archive");
  const auto sts = request_to(options, "AWS_ENDPOINT_URL_STS", "https://" + aws_host("sts", region));
  if (!sts) return fail(sts.error());
  const auto fetch = [&http, sts, role, session, path = variable_of(options, kIdentityFile)]() -> Result<Credentials> {
    const auto token = read_token(kIdentityFile, path);
    if (!token) return fail(token.error());
    const std::string form = fmt::format(
        "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn={}&RoleSessionName={}&WebIdentityToken={}",
        query_encoded(role), session.empty() ? "sluice" : query_encoded(session), query_encoded(*token));
    HttpRequest request = *sts;
    request.method = "POST";
    request.body = as_bytes(form);
    return ask_for_credentials(http, request, parse_sts_credentials,
                               "Check the token, AWS_ROLE_ARN and that role's trust policy");
  };
  return CredentialSource{kIdentityFile, fetch};
}

Result<CredentialSource> container_source(const S3Options& options, HttpClient& http) {
  const auto agent = request_to(options, kContainerUri, "");
  if (!agent) return fail(agent.error());
  const auto fetch = [&http, agent, path = variable_of(options, kContainerFile)]() -> Result<Credentials> {
    HttpRequest request = *agent;
    request.may_use_proxy = false;
    if (!path.empty()) {
      const auto token = read_token(kContainerFile, path);
      if (!token) return fail(token.error());
      request.headers = {"authorization: " + *token};
    }
    return ask_for_credentials(http, request, parse_json_credentials,
                               fmt::format("Check {} and the container's role", kContainerFile));
  };
  return CredentialSource{kContainerUri, fetch};
}

/// IMDSv2 takes three requests: for a token, for the role's name, and for its credentials.
Result<Credentials> ask_instance(HttpClient& http, HttpRequest request) {
  request.may_use_proxy = false;
  request.method = "PUT";
  request.url.target = "/latest/api/token";
  request.headers = {"x-aws-ec2-metadata-token-ttl-seconds: 600"};
  const auto token = ask_service(http, request, "Turn the instance's metadata service on");
  if (!token) return fail(token.error());
  if (token->empty() || !fits_header(*token)) return strange_answer(request);
  request.method = "GET";
  request.url.target = "/latest/meta-data/iam/security-credentials/";
  request.headers = {"x-aws-ec2-metadata-token: " + *token};
  const auto role = ask_service(http, request, "Attach a role to the instance");
  if (!role) return fail(role.error());
  request.url.target +=
      web::percent_encoded(*role, [](unsigned char c) { return c < '+' || c > 'z' || c == '/' || c == '?'; });
  return ask_for_credentials(http, request, parse_json_credentials, "Check the instance's role");
}

Result<CredentialSource> instance_source(const S3Options& options, HttpClient& http) {
  auto service = request_to(options, "AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://169.254.169.254");
  if (!service) return fail(service.error());
  service->setting = "the instance's role and its hop limit for metadata";
  return CredentialSource{"archive.credentials=instance", [&http, service] { return ask_instance(http, *service); }};
}

}  // namespace

Result<CredentialSource> choose_credential_source(const S3Options& options, const std::string& region,
                                                  HttpClient& http) {
  if (options.credentials == "instance") return instance_source(options, http);
  if (!options.credentials.empty()) return file_source(options);
  if (!variable_of(options, kKeyId).empty()) return environment_source(options);
  if (!variable_of(options, kIdentityFile).empty()) return web_identity_source(options, region, http);
  if (!variable_of(options, kContainerUri).empty()) return container_source(options, http);
  return fail(Errc::config,
              "the bucket of archive.url needs credentials. Set archive.credentials to a file in AWS's format, or to "
              "'instance' for the role of an EC2 instance. docs/operate/s3.md has the other sources");
}

}  // namespace sluice::storage::s3
