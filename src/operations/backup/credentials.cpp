#include "backup/credentials.hpp"

#include <cstdlib>
#include <fstream>
#include <iterator>
#include <map>
#include <sstream>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "backup/bucket_address.hpp"
#include "base/trim.hpp"
#include "net/endpoint.hpp"
#include "os/paths.hpp"

namespace etcdmon::backup {

namespace {

// The addresses of these services are the same on every machine that has them.
constexpr std::string_view kContainerService = "http://169.254.170.2";
constexpr std::string_view kInstanceService = "http://169.254.169.254";

using Kind = CredentialService::Kind;
using Profile = std::map<std::string, std::string>;

Error invalid(std::string message) {
  return {ErrorCode::kInvalidArgument, std::move(message), Cause::kLocal};
}

// The settings below [name] or [profile name].
void read_profile(const std::string& text, std::string_view name, Profile& profile) {
  std::istringstream lines(text);
  bool is_chosen = false;
  for (std::string line; std::getline(lines, line);) {
    const auto content = trim(line);
    if (content.empty() || content.starts_with('#') || content.starts_with(';')) continue;
    if (content.starts_with('[')) {
      auto title = trim(content.substr(1, content.find(']') - 1));
      if (title.starts_with("profile ")) title = trim(title.substr(8));
      is_chosen = title == name;
      continue;
    }
    const auto equals = content.find('=');
    if (!is_chosen || equals == std::string_view::npos) continue;
    // The credentials file, which is read first, has precedence.
    profile.emplace(trim(content.substr(0, equals)), trim(content.substr(equals + 1)));
  }
}

std::string path_of(const CredentialPlaces& places, const char* variable, const char* name) {
  auto path = places.variable(variable);
  if (!path.empty()) return path;
  const auto home = places.variable(os::kHomeVariable);
  return home.empty() ? std::string() : fmt::format("{}/.aws/{}", home, name);
}

Result<std::optional<CredentialSource>> from_profile(const BucketSettings& settings,
                                                     const CredentialPlaces& places) {
  auto name = settings.profile.empty() ? places.variable("AWS_PROFILE") : settings.profile;
  const bool is_named = !name.empty();
  if (!is_named) name = "default";
  Profile profile;
  for (const auto& path : {path_of(places, "AWS_SHARED_CREDENTIALS_FILE", "credentials"),
                           path_of(places, "AWS_CONFIG_FILE", "config")}) {
    if (path.empty()) continue;
    if (const auto text = places.file(path)) read_profile(*text, name, profile);
  }
  if (const auto key = profile.find("aws_access_key_id"); key != profile.end()) {
    return std::optional(
        CredentialSource(Credentials{.access_key = key->second,
                                     .secret_key = Secret(profile["aws_secret_access_key"]),
                                     .session_token = Secret(profile["aws_session_token"])}));
  }
  if (!is_named) return std::optional<CredentialSource>();
  return invalid(fmt::format("the AWS profile \"{}\" has no aws_access_key_id{}", name,
                             profile.empty() ? ", or its file cannot be read"
                                             : "; other kinds of profiles are not supported"));
}

// The settings of the container are trusted, but a host elsewhere would receive its token.
bool is_container_service(const std::string& url) {
  if (url.starts_with("https://")) return true;
  constexpr std::string_view kScheme = "http://";
  if (!url.starts_with(kScheme)) return false;
  const auto endpoint = net::parse_endpoint(url.substr(0, url.find('/', kScheme.size())), 80);
  if (!endpoint) return false;
  const auto& host = endpoint->host;
  return net::is_loopback(host) || host == "169.254.170.2" || host == "169.254.170.23" ||
         host == "fd00:ec2::23";
}

Result<std::optional<CredentialSource>> from_container(const CredentialPlaces& places) {
  const auto relative = places.variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
  const auto url = relative.empty() ? places.variable("AWS_CONTAINER_CREDENTIALS_FULL_URI")
                                    : std::string(kContainerService) + relative;
  if (url.empty()) return std::optional<CredentialSource>();
  if (!is_container_service(url)) {
    return invalid(fmt::format(
        "AWS_CONTAINER_CREDENTIALS_FULL_URI: {} is neither https nor an address of this machine",
        url));
  }
  return std::optional(CredentialSource(
      CredentialService{.kind = Kind::kContainer,
                        .url = url,
                        .token_file = places.variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"),
                        .token = Secret(places.variable("AWS_CONTAINER_AUTHORIZATION_TOKEN"))}));
}

std::optional<CredentialSource> from_web_identity(const BucketSettings& settings,
                                                  const CredentialPlaces& places) {
  const auto file = places.variable("AWS_WEB_IDENTITY_TOKEN_FILE");
  const auto role = places.variable("AWS_ROLE_ARN");
  if (file.empty() || role.empty()) return std::nullopt;
  auto url = places.variable("AWS_ENDPOINT_URL_STS");
  if (url.empty()) {
    const auto region = address_of(settings, places).region;
    url = fmt::format("https://sts.{}.{}", region, aws_domain(region));
  }
  auto session = places.variable("AWS_ROLE_SESSION_NAME");
  return CredentialService{.kind = Kind::kWebIdentity,
                           .url = std::move(url),
                           .role = role,
                           .session_name = session.empty() ? "etcd-monitor" : std::move(session),
                           .token_file = file};
}

CredentialSource from_instance(const CredentialPlaces& places) {
  auto url = places.variable("AWS_EC2_METADATA_SERVICE_ENDPOINT");
  if (url.empty()) url = kInstanceService;
  while (url.ends_with('/')) url.pop_back();
  return CredentialService{.kind = Kind::kInstance, .url = std::move(url)};
}

}  // namespace

CredentialPlaces CredentialPlaces::of_process() {
  return {.variable =
              [](const char* name) {
                const char* const value = std::getenv(name);
                return std::string(value == nullptr ? "" : value);
              },
          .file = [](const std::string& path) -> std::optional<std::string> {
            std::ifstream in(path, std::ios::binary);
            if (!in) return std::nullopt;
            return std::string{std::istreambuf_iterator<char>(in), {}};
          }};
}

Result<CredentialSource> find_credentials(const BucketSettings& settings,
                                          const CredentialPlaces& places) {
  if (settings.instance_credentials) return from_instance(places);
  if (!settings.access_key.empty()) {
    return CredentialSource(Credentials{.access_key = settings.access_key,
                                        .secret_key = settings.secret_key,
                                        .session_token = settings.session_token});
  }
  if (settings.profile.empty()) {
    if (auto key = places.variable("AWS_ACCESS_KEY_ID"); !key.empty()) {
      return CredentialSource(
          Credentials{.access_key = std::move(key),
                      .secret_key = Secret(places.variable("AWS_SECRET_ACCESS_KEY")),
                      .session_token = Secret(places.variable("AWS_SESSION_TOKEN"))});
    }
    if (auto identity = from_web_identity(settings, places)) return *std::move(identity);
  }
  ETCDMON_TRY(auto profile, from_profile(settings, places));
  if (profile) return *std::move(profile);
  ETCDMON_TRY(auto container, from_container(places));
  if (container) return *std::move(container);
  return Error{ErrorCode::kNotFound,
               "no credentials for the bucket: set `backup.s3.access_key` and `secret_key`, or the "
               "environment variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
               Cause::kLocal};
}

}  // namespace etcdmon::backup
