// alert/words/advice/command.hpp: shell commands that work on the host where an operator pastes
// them, and their parts.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "alert/cause/facts.hpp"
#include "base/shell_word.hpp"
#include "model/advice.hpp"

namespace etcdmon::alert {

struct Address {
  std::string host;  ///< without brackets
  std::string port;  ///< empty: none
};
Address address_of(std::string_view url);
/// True if `host` is empty or leads to the machine that asks.
bool is_local_host(std::string_view host);

/// With brackets, if it is an IPv6 address.
std::string host_in_url(const std::string& host);

/// " --cacert … --cert … --key …", with the files of the monitor.
std::string curl_flags(const EtcdAccess& access);
/// "curl -sS --cacert … URL".
std::string curl(const EtcdAccess& access, std::string_view url);

using Members = std::vector<const AdvisedMember*>;

/// "10.0.0.1 and 10.0.0.2".
std::string hosts_of(const Members& members);
/// "m1 and m2".
std::string names_of(const Members& members);

template <class Condition>
Members members_that(const AdviceFacts& facts, Condition condition) {
  Members found;
  for (const auto& member : facts.members) {
    if (condition(member)) found.push_back(&member);
  }
  return found;
}

// Each of these returns `text` with the command of the cluster's distribution, or with that of
// systemd if it is unknown. If there is no such command, the text says why.

/// Starts the members. The step ends with the command that prints their logs.
model::Advice start_etcd(const AdviceFacts& facts, const Members& members, std::string text);
model::Advice restart_etcd(const AdviceFacts& facts, const Members& members, std::string text);
/// `filter`: " | grep panic".
model::Advice read_log(const AdviceFacts& facts, const AdvisedMember& member, std::string text,
                       int lines, std::string_view filter = {});
/// Pipes the member's log into `explain-log`.
model::Advice explain_log(const AdviceFacts& facts, const AdvisedMember& member, std::string text);

/// Replaces a command for a shell if its host is a container that has none.
model::Advice fit_to_host(model::Advice advice, const AdviceFacts& facts, const EtcdAccess& access);

}  // namespace etcdmon::alert
