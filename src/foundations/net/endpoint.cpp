#include "net/endpoint.hpp"

#include <algorithm>
#include <optional>

#include <boost/asio/ip/address.hpp>
#include <fmt/format.h>

#include "base/ascii_case.hpp"
#include "base/digits.hpp"
#include "base/integer_text.hpp"

namespace etcdmon::net {

namespace {

constexpr std::string_view kThisMachine = "127.0.0.1";

Error bad(std::string_view text, std::string_view why) {
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("endpoint \"{}\": {}; use host:port, http://host:port or "
                           "https://host:port (IPv6 in brackets: [::1]:2379)",
                           text, why)};
}

std::optional<std::uint16_t> parse_port(std::string_view text) {
  const auto port = parse_integer<std::uint16_t>(text);
  return port == 0U ? std::nullopt : port;
}

bool is_host_byte(char c) {
  return is_letter_or_digit(c) || c == '-' || c == '.' || c == '_';
}

// Quotes remain in variables from environment files, in which they are not special.
std::string_view without_quotes(std::string_view text) {
  constexpr std::string_view kIgnored = " \t\r\n\"'";
  text.remove_prefix(std::min(text.find_first_not_of(kIgnored), text.size()));
  return text.substr(0, text.find_last_not_of(kIgnored) + 1);
}

bool is_ipv6_byte(char c) {
  return is_host_byte(c) || c == ':' || c == '%';
}

bool all_of(std::string_view text, bool (*allowed)(char)) {
  for (const char c : text) {
    if (!allowed(c)) return false;
  }
  return !text.empty();
}

}  // namespace

std::string Endpoint::url() const {
  return fmt::format("{}://{}", tls ? "https" : "http", authority());
}

std::string Endpoint::authority() const {
  if (host.find(':') != std::string::npos) return fmt::format("[{}]:{}", host, port);
  return fmt::format("{}:{}", host, port);
}

Result<Endpoint> parse_endpoint(std::string_view text, std::uint16_t default_port) {
  Endpoint endpoint;
  std::string_view rest = without_quotes(text);
  // Checked before the text appears in a message, since the part before @ may be a password.
  if (rest.find('@') != std::string_view::npos) {
    return bad("…", "an endpoint must not contain a user or password");
  }
  if (const auto scheme_end = rest.find("://"); scheme_end != std::string_view::npos) {
    const auto scheme = to_lower(rest.substr(0, scheme_end));
    if (scheme == "unix" || scheme == "unixs") return bad(text, "Unix sockets are not supported");
    if (scheme != "http" && scheme != "https") {
      return bad(text, fmt::format("the scheme \"{}\" is not supported", scheme));
    }
    endpoint.tls = scheme == "https";
    endpoint.scheme_given = true;
    rest.remove_prefix(scheme_end + 3);
  }
  if (rest.ends_with('/')) rest.remove_suffix(1);
  if (rest.find_first_of("/?#") != std::string_view::npos) return bad(text, "it has a path");

  std::string_view port;
  bool port_given = false;
  if (rest.starts_with('[')) {
    const auto close = rest.find(']');
    if (close == std::string_view::npos) return bad(text, "a bracket is not closed");
    endpoint.host = rest.substr(1, close - 1);
    rest.remove_prefix(close + 1);
    port_given = !rest.empty();
    if (port_given && rest.front() != ':') return bad(text, "after ] comes :port");
    if (port_given) port = rest.substr(1);
    if (!all_of(endpoint.host, is_ipv6_byte)) return bad(text, "it has no valid host in brackets");
  } else {
    const auto colon = rest.find(':');
    if (colon != std::string_view::npos && rest.find(':', colon + 1) != std::string_view::npos) {
      return bad(text, "it has several colons");
    }
    endpoint.host = rest.substr(0, colon);
    port_given = colon != std::string_view::npos;
    if (port_given) port = rest.substr(colon + 1);
    if (endpoint.host.empty() && port.empty()) return bad(text, "the host is missing");
    if (endpoint.host.empty()) endpoint.host = kThisMachine;
    if (!all_of(endpoint.host, is_host_byte)) return bad(text, "it has no valid host name");
  }

  endpoint.port = default_port;
  if (port_given) {
    const auto number = parse_port(port);
    if (!number) return bad(text, fmt::format("\"{}\" is not a valid port (1 to 65535)", port));
    endpoint.port = *number;
  }
  return endpoint;
}

bool is_loopback(std::string_view host) {
  if (host == "localhost") return true;
  if (host.size() > 2 && host.front() == '[' && host.back() == ']')
    host = host.substr(1, host.size() - 2);
  boost::system::error_code no_address;
  const auto address = boost::asio::ip::make_address(host, no_address);
  return !no_address && address.is_loopback();
}

}  // namespace etcdmon::net
