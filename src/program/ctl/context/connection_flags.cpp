#include "ctl/context/connection_flags.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "config/list.hpp"
#include "net/tls.hpp"

namespace etcdmon::ctl {

namespace {

constexpr std::chrono::hours kNoDialTimeout{24};
constexpr std::size_t kNoLimit = 2'147'483'647U;
// etcdctl's limit; etcd accepts 1.5 MiB by default.
constexpr std::size_t kDefaultMaxRequest = 2U << 20U;

std::chrono::milliseconds to_milliseconds(std::chrono::nanoseconds duration) {
  return std::chrono::ceil<std::chrono::milliseconds>(duration);
}

Error invalid_flag(std::string message) {
  return Error{ErrorCode::kInvalidArgument, std::move(message), Cause::kLocal};
}

etcd::ClusterConnectionOptions limits_of(const FlagValues& flags) {
  etcd::ClusterConnectionOptions options;
  // As for etcdctl, any endpoint will do. This only spares a nearby cluster needless connections.
  options.head_start = std::chrono::milliseconds(3);
  options.dial_timeout = to_milliseconds(flags.duration("dial-timeout"));
  if (options.dial_timeout.count() <= 0) options.dial_timeout = kNoDialTimeout;
  const auto max_response = flags.number("max-recv-bytes");
  options.max_message = max_response > 0 ? static_cast<std::size_t>(max_response) : kNoLimit;
  const auto max_request = flags.number("max-request-bytes");
  options.max_request =
      max_request > 0 ? static_cast<std::size_t>(max_request) : kDefaultMaxRequest;
  options.keepalive = to_milliseconds(flags.duration("keepalive-time"));
  const auto keepalive_timeout = to_milliseconds(flags.duration("keepalive-timeout"));
  if (keepalive_timeout.count() > 0) options.keepalive_timeout = keepalive_timeout;
  return options;
}

struct LoginFlags {
  std::string user{};  ///< "name" or "name:password"
  Secret password{};
  bool ask = true;  ///< if there is no password
  std::string prompt{};
};

Task<Result<etcd::Credentials>> read_credentials(LoginFlags login, Terminal& terminal) {
  const auto colon = login.user.find(':');
  if (login.password.empty() && colon != std::string::npos) {
    login.password = Secret(login.user.substr(colon + 1));
    login.user.resize(colon);
  } else if (login.password.empty() && login.ask) {
    auto typed = co_await terminal.read_password(std::move(login.prompt));
    if (!typed) co_return std::move(typed).error();
    login.password = *std::move(typed);
  }
  co_return etcd::Credentials{std::move(login.user), std::move(login.password)};
}

Task<Result<void>> read_login(const FlagValues& flags, ClusterTarget& target, Terminal& terminal) {
  auto user = flags.text("user");
  if (const Secret token(flags.text("auth-jwt-token")); !token.empty()) {
    if (!user.empty()) co_return invalid_flag("use either --auth-jwt-token or --user, not both");
    target.options.tokens = etcd::make_fixed_token_source(token);
    co_return Result<void>{};
  }
  if (user.empty()) co_return Result<void>{};
  LoginFlags login{.user = std::move(user),
                   .password = Secret(flags.text("password")),
                   .ask = !flags.is_set("password"),
                   .prompt = "Password: "};
  auto credentials = co_await read_credentials(std::move(login), terminal);
  if (!credentials) co_return std::move(credentials).error();
  target.credentials = *std::move(credentials);
  target.options.tokens = etcd::make_token_source(target.credentials);
  co_return Result<void>{};
}

Task<Result<std::vector<std::string>>> discover_endpoints(const FlagValues& flags,
                                                          net::Resolver& resolver) {
  const auto domain = flags.text("discovery-srv");
  auto suffix = flags.text("discovery-srv-name");
  if (!suffix.empty()) suffix.insert(0, "-");
  std::vector<std::string> endpoints;
  Error last;
  for (const bool tls : {true, false}) {
    if (!tls && !flags.on("insecure-discovery")) continue;
    auto name = fmt::format("_etcd-client{}{}._tcp.{}", tls ? "-ssl" : "", suffix, domain);
    auto found = co_await resolver.resolve_srv(std::move(name), command_deadline(flags));
    if (!found) {
      last = std::move(found).error();
      continue;
    }
    for (const auto& target : *found) {
      const net::Endpoint endpoint{.tls = tls, .host = target.host, .port = target.port};
      endpoints.push_back(endpoint.url());
    }
  }
  if (endpoints.empty())
    co_return with_context(std::move(last), fmt::format("--discovery-srv {}", domain));
  co_return endpoints;
}

}  // namespace

Deadline command_deadline(const FlagValues& flags) {
  const auto timeout = flags.duration("command-timeout");
  if (timeout <= std::chrono::nanoseconds::zero()) return Deadline::max();
  return std::chrono::steady_clock::now() + timeout;
}

Result<std::shared_ptr<net::TlsContext>> make_tls_context(const FlagValues& flags) {
  net::TlsOptions options{.ca_file = flags.text("cacert"),
                          .cert_file = flags.text("cert"),
                          .key_file = flags.text("key"),
                          .server_name = flags.text("tls-server-name"),
                          .insecure_skip_verify = flags.on("insecure-skip-tls-verify")};
  if (options.cert_file.empty() != options.key_file.empty()) {
    return invalid_flag(fmt::format("KeyFile and CertFile must both be present[key: {}, cert: {}]",
                                    options.key_file, options.cert_file));
  }
  return net::TlsContext::client(std::move(options));
}

Result<net::Endpoint> parse_endpoint(std::string_view text, const FlagValues& flags) {
  auto endpoint = net::parse_endpoint(text);
  if (endpoint && !endpoint->scheme_given) {
    endpoint->tls = !flags.text("cacert").empty() || !flags.text("cert").empty() ||
                    !flags.text("tls-server-name").empty() ||
                    flags.on("insecure-skip-tls-verify") || !flags.on("insecure-transport");
  }
  return endpoint;
}

Task<Result<ClusterTarget>> read_connection_flags(const FlagValues& flags, net::Resolver& resolver,
                                                  Terminal& terminal) {
  ClusterTarget target{.names = flags.list("endpoints"), .options = limits_of(flags)};
  if (!flags.text("discovery-srv").empty()) {
    auto found = co_await discover_endpoints(flags, resolver);
    if (!found) co_return std::move(found).error();
    target.names = *std::move(found);
  }
  for (const auto& name : target.names) {
    auto endpoint = parse_endpoint(name, flags);
    if (!endpoint) co_return std::move(endpoint).error();
    target.endpoints.push_back(*std::move(endpoint));
  }
  if (target.endpoints.empty()) co_return invalid_flag("no endpoint was given; see --endpoints");
  if (std::ranges::any_of(target.endpoints, &net::Endpoint::tls)) {
    auto tls = make_tls_context(flags);
    if (!tls) co_return std::move(tls).error();
    target.options.tls = *std::move(tls);
  }
  const auto logged_in = co_await read_login(flags, target, terminal);
  if (!logged_in) co_return logged_in.error();
  co_return target;
}

Task<Result<etcd::ClusterConnectionOptions>> read_destination_flags(
    const Request& request, etcd::ClusterConnectionOptions source, Terminal& terminal) {
  const auto& flags = request.flags;
  auto options = std::move(source);
  options.tls = nullptr;
  options.tokens = nullptr;
  const bool tls_by_default = !flags.text("dest-cacert").empty() ||
                              !flags.text("dest-cert").empty() ||
                              !flags.on("dest-insecure-transport");
  for (const auto& text : config::split_list(request.arguments[0])) {
    auto endpoint = net::parse_endpoint(text);
    if (!endpoint) co_return std::move(endpoint).error();
    if (!endpoint->scheme_given) endpoint->tls = tls_by_default;
    options.endpoints.push_back(*std::move(endpoint));
  }
  if (std::ranges::any_of(options.endpoints, &net::Endpoint::tls)) {
    net::TlsOptions files{.ca_file = flags.text("dest-cacert"),
                          .cert_file = flags.text("dest-cert"),
                          .key_file = flags.text("dest-key")};
    auto tls = net::TlsContext::client(std::move(files));
    if (!tls) co_return std::move(tls).error();
    options.tls = *std::move(tls);
  }
  auto user = flags.text("dest-user");
  if (!user.empty()) {
    LoginFlags login{.user = std::move(user),
                     .password = Secret(flags.text("dest-password")),
                     .prompt = "Destination Password: "};
    auto credentials = co_await read_credentials(std::move(login), terminal);
    if (!credentials) co_return std::move(credentials).error();
    options.tokens = etcd::make_token_source(*std::move(credentials));
  }
  co_return options;
}

}  // namespace etcdmon::ctl
