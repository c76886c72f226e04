// alert/advice/command.hpp: shell commands that an operator can paste.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "alert/advice/facts.hpp"
#include "base/shell_word.hpp"

namespace etcdmon::alert {

struct Address {
  std::string host;  ///< without brackets
  std::string port;  ///< empty: none
};
Address address_of(std::string_view url);
/// True if `host` is empty or leads to the machine that asks.
bool is_local_host(std::string_view host);

/// "s1, s2 and s3".
std::string join_with_and(const std::vector<std::string>& names);

enum class Role : std::uint8_t { kReader, kRoot };

/// "etcdctl --endpoints=… --cacert=… --user=…", for all of `urls`.
std::string etcdctl(const EtcdAccess& access, const std::vector<std::string>& urls,
                    Role role = Role::kReader);
/// As etcdctl(), but `$url` of a shell loop over `urls`.
std::string etcdctl_in_loop(const EtcdAccess& access, const std::vector<std::string>& urls);

/// "etcd-monitor COMMAND --endpoints=… --cacert=… --user=…"; asks for the password.
std::string etcd_monitor(const EtcdAccess& access, std::string_view command,
                         const std::vector<std::string>& urls, Role role = Role::kReader);

/// "etcd-monitor ctl --endpoints=… --cacert=…", on the monitor's machine.
std::string monitor_ctl(const EtcdAccess& access, const std::vector<std::string>& urls);

/// `access`, with the etcdctl and the certificate of a member's host if the distribution has them.
EtcdAccess with_client_of_members(EtcdAccess access, const AdviceFacts& facts);

/// "curl -sS --cacert …".
std::string curl(const EtcdAccess& of_monitor, std::string_view url);

/// Commands that run one after the other. etcdctl asks for a password each time, so this asks once.
std::string script(const EtcdAccess& access, const std::vector<std::string>& lines);

/// Where such commands run: the machine with the monitor's certificates, or anywhere (empty).
std::string etcdctl_host(const EtcdAccess& access);

}  // namespace etcdmon::alert
