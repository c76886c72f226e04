// alert/words/advice/host_commands.hpp: shell commands that work on the host where an operator
// pastes them, and their parts.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "alert/cause/address.hpp"
#include "alert/cause/facts.hpp"
#include "alert/words/command/access.hpp"
#include "alert/words/command/step.hpp"
#include "base/shell_word.hpp"

namespace etcdmon::alert {

/// "curl -sS --cacert … URL".
std::string curl(const EtcdAccess& access, std::string_view url);

using Members = std::vector<const AdvisedMember*>;

/// Each only once.
std::vector<std::string> hosts_of(const Members& members);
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
Step start_etcd(const AdviceFacts& facts, const Members& members, std::string text);
Step restart_etcd(const AdviceFacts& facts, const Members& members, std::string text);
/// `filter`: " | grep panic".
Step read_log(const AdviceFacts& facts, const AdvisedMember& member, std::string text, int lines,
              std::string_view filter = {});
/// Pipes the member's log into `explain-log`.
Step explain_log(const AdviceFacts& facts, const AdvisedMember& member, std::string text);

/// Replaces a command for a shell if its host is a container that has none.
Step fit_to_host(Step step, const AdviceFacts& facts, const EtcdAccess& access);

}  // namespace etcdmon::alert
