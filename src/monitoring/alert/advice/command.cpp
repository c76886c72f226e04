#include "alert/advice/command.hpp"

#include <fmt/format.h>

namespace etcdmon::alert {

Address address_of(std::string_view url) {
  if (const auto scheme = url.find("://"); scheme != std::string_view::npos)
    url.remove_prefix(scheme + 3);
  url = url.substr(0, url.find('/'));
  const auto colon = url.rfind(':');
  const auto bracket = url.rfind(']');
  const bool has_port =
      colon != std::string_view::npos && (bracket == std::string_view::npos || colon > bracket);
  auto host = has_port ? url.substr(0, colon) : url;
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  return {std::string(host), std::string(has_port ? url.substr(colon + 1) : "")};
}

bool is_local_host(std::string_view host) {
  return host.empty() || host == "localhost" || host.starts_with("127.") || host == "::1" ||
         host == "0.0.0.0" || host == "::";
}

std::string host_in_url(const std::string& host) {
  return host.find(':') == std::string::npos ? host : fmt::format("[{}]", host);
}

std::string curl_flags(const EtcdAccess& access) {
  std::string flags;
  if (!access.ca_file.empty()) flags += " --cacert " + shell_word(access.ca_file);
  if (!access.cert_file.empty())
    flags += fmt::format(" --cert {} --key {}", shell_word(access.cert_file),
                         shell_word(access.key_file));
  if (access.insecure_skip_verify) flags += " --insecure";
  return flags;
}

std::string curl(const EtcdAccess& access, std::string_view url) {
  return fmt::format("curl -sS{} {}", url.starts_with("https://") ? curl_flags(access) : "",
                     shell_word(url));
}

}  // namespace etcdmon::alert
