// cli/target/monitor_options.hpp: the flags of commands that ask a running monitor.
#pragma once

#include <initializer_list>
#include <string>

#include "cli/command/command.hpp"
#include "cli/target/monitor_client.hpp"

namespace etcdmon::cli {

struct CredentialOptions : Options {
  TextFlag token{
      *this,
      {"token", "token",
       "API token from `etcd-monitor token create`; the monitor's user needs none. Prefer the "
       "environment variable: flags are visible to other users of the machine.",
       "", std::string(kTokenVariable), kServerFlags}};
  TextFlag cacert{
      *this,
      {"cacert", "file",
       "CA bundle for verifying the monitor's certificate (PEM). Default: the system CAs.", "",
       std::string(kAuthorityVariable), kServerFlags}};
  TextFlag cert{
      *this, {"cert", "file", "Client certificate for the monitor (PEM).", "", "", kServerFlags}};
  TextFlag key{
      *this, {"key", "file", "Private key of the client certificate (PEM).", "", "", kServerFlags}};
  Switch insecure{*this, "insecure-skip-tls-verify",
                  "Do not verify the monitor's certificate. For testing only.", kServerFlags};
  Flag<Duration> timeout{
      *this,
      {"timeout", "duration", "Timeout for each request.", "10s", "", kServerFlags},
      positive_duration};

  MonitorChoice credentials() const;
};

struct MonitorOptions : CredentialOptions {
  SettingsFlags api_settings{*this, {"API server"}};
  TextFlag server{*this,
                  {"server", "URL",
                   "URL of the monitor. Default: the address in the configuration, otherwise the "
                   "one saved by `etcd-monitor login`.",
                   "", std::string(kServerVariable), kServerFlags}};

  MonitorChoice choice() const;
  Result<MonitorClient> connect() const;
};

/// Of a command that prints the monitor's answer as text or JSON.
struct QueryOptions : MonitorOptions {
  OutputFlag output{*this};
};

/// Calls `function` with the monitor that its options name.
template <class Own>
Action on_monitor(Result<Exit> (*function)(const MonitorClient&, const Own&)) {
  return {std::type_identity<Own>(), [function](const Own& options) -> Result<Exit> {
            ETCDMON_TRY(const auto monitor, options.connect());
            return function(monitor, options);
          }};
}

std::string with_parameter(const std::string& path, std::string_view name, std::string_view value);
/// Adds each flag that has a value, as a parameter of the same name.
std::string with_parameters(std::string path, std::initializer_list<const TextFlag*> flags);

}  // namespace etcdmon::cli
