#include "api/access/local_token.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "auth/api_token.hpp"
#include "base/stable_hash.hpp"
#include "net/endpoint.hpp"
#include "os/machine.hpp"
#include "os/paths.hpp"
#include "os/permissions.hpp"
#include "os/platform.hpp"
#include "os/temporary_file.hpp"

namespace etcdmon::api {

namespace {

// A port is unique only in one network namespace of one machine, but a home directory can be shared
// by many.
std::string network_id() {
  const auto space = os::file_status("/proc/self/ns/net").value_or(os::FileStatus{}).id;
  return stable_hash(fmt::format("{} {}", os::host_name(), space));
}

std::optional<LocalToken> parse_local_token(const std::string& text) {
  try {
    const auto saved = nlohmann::json::parse(text);
    LocalToken local{.token = Secret(saved.at("token").get<std::string>()),
                     .url = saved.at("url").get<std::string>(),
                     .aliases = saved.at("aliases").get<std::vector<std::string>>(),
                     .certificate_file = saved.at("certificate_file").get<std::string>()};
    if (!auth::is_api_token(local.token.reveal())) return std::nullopt;
    return local;
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

}  // namespace

bool LocalToken::is_for(std::string_view monitor_url) const {
  return monitor_url == url || std::ranges::find(aliases, monitor_url) != aliases.end();
}

std::string configured_url(const ApiSettings& api) {
  std::string host = api.host;
  if (host.empty() || host == "0.0.0.0") host = "127.0.0.1";
  if (host == "::") host = "::1";
  if (host.find(':') != std::string::npos && !host.starts_with('[')) host = "[" + host + "]";
  return fmt::format("{}://{}:{}", api.tls.cert_file.empty() ? "http" : "https", host, api.port);
}

LocalToken describe_server(Secret token, ApiSettings api, std::string_view address) {
  const auto bound = net::parse_endpoint(address).value_or(net::Endpoint());
  api.port = bound.port;
  LocalToken local{.token = std::move(token), .aliases = {configured_url(api)}};
  // A name may also lead to an address at which another user's program listens.
  if (!api.host.empty()) api.host = bound.host;
  local.url = configured_url(api);
  if (api.host.empty() || api.host == "0.0.0.0" || api.host == "::" || net::is_loopback(api.host)) {
    api.host = "localhost";
    local.aliases.push_back(configured_url(api));
  }
  std::error_code ignored;
  if (!api.tls.cert_file.empty())
    local.certificate_file = std::filesystem::absolute(api.tls.cert_file, ignored).string();
  return local;
}

std::vector<TokenPlace> token_places(std::uint16_t port, const config::Environment& environment) {
  constexpr bool kIsLinux = os::kPlatform == os::Platform::kLinux;
  std::vector<TokenPlace> places;
  if (kIsLinux)
    places.push_back(
        {TokenPlace::Kind::kService, fmt::format("/run/etcd-monitor/api-{}.json", port)});
  const auto state = os::state_directory([&environment](const char* name) {
    const auto found = environment.find(name);
    const bool is_used = found != environment.end() && !found->first.starts_with("XDG_");
    return is_used ? found->second : std::string();
  });
  const auto name = fmt::format("{}-{}.json", port, network_id());
  if (!state.empty())
    places.push_back({TokenPlace::Kind::kHome, state / "etcd-monitor-api" / name});
  if (kIsLinux)
    places.push_back({TokenPlace::Kind::kShared,
                      fmt::format("/dev/shm/etcd-monitor-api-{}/{}", os::user_name(), name)});
  return places;
}

std::optional<LocalToken> read_local_token(const std::vector<TokenPlace>& places,
                                           const config::ReadFile& read_file) {
  for (const auto& [kind, file] : places) {
    if (kind == TokenPlace::Kind::kShared && os::belongs_to_other_user(file.parent_path()))
      continue;
    const auto text = read_file(file.string());
    if (auto local = text ? parse_local_token(*text) : std::nullopt) return local;
  }
  return std::nullopt;
}

Result<void> LocalTokenFile::write(const LocalToken& content,
                                   const std::vector<TokenPlace>& places) {
  const nlohmann::json saved{{"token", content.token.reveal()},
                             {"url", content.url},
                             {"aliases", content.aliases},
                             {"certificate_file", content.certificate_file}};
  text_ = saved.dump(2, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
  std::vector<std::string> failures;
  for (const auto& place : places) {
    const auto error = write_to(place);
    if (!error) {
      place_ = place;
      return {};
    }
    failures.push_back(fmt::format("{}: {}", place.file.parent_path().string(), error.message()));
  }
  return Error{ErrorCode::kPermissionDenied, fmt::format("{}", fmt::join(failures, "; ")),
               Cause::kLocal};
}

std::error_code LocalTokenFile::write_to(const TokenPlace& place) {
  const auto directory = place.file.parent_path();
  const bool is_service = place.kind == TokenPlace::Kind::kService;
  if (place.kind == TokenPlace::Kind::kHome) {
    if (const auto error = create_directories(directory)) return error;
  } else if (!is_service && !os::create_private_directory(directory)) {
    created_.push_back(directory);
  }
  if (os::belongs_to_other_user(directory))
    return std::make_error_code(std::errc::permission_denied);
  auto error = os::write_atomically(place.file, text_);
  if (!error && is_service)
    std::filesystem::permissions(place.file, std::filesystem::perms::group_read,
                                 std::filesystem::perm_options::add, error);
  return error;
}

// Root creates nothing in the home of another user, which sudo may leave in HOME.
std::error_code LocalTokenFile::create_directories(const os::Path& directory) {
  if (os::file_status(directory) || !directory.has_relative_path()) {
    return os::belongs_to_other_user(directory / ".")
               ? std::make_error_code(std::errc::permission_denied)
               : std::error_code();
  }
  if (const auto error = create_directories(directory.parent_path())) return error;
  const auto error = os::create_private_directory(directory);
  if (!error) created_.push_back(directory);
  return error == std::errc::file_exists ? std::error_code() : error;
}

void LocalTokenFile::remove() {
  std::error_code ignored;
  // A monitor with the same port at another address may have replaced the file.
  if (place_ && config::read_file(place_->file.string()).value_or(std::string()) == text_)
    std::filesystem::remove(place_->file, ignored);
  place_.reset();
  for (; !created_.empty(); created_.pop_back()) std::filesystem::remove(created_.back(), ignored);
}

}  // namespace etcdmon::api
