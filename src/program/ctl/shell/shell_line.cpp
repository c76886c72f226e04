#include "ctl/shell/shell_line.hpp"

#include <algorithm>
#include <array>

#include "ctl/command_line/command_line.hpp"

namespace etcdmon::ctl {

namespace {

// If a line sets the flag `given`, the shell's flag `dropped` would conflict with it.
struct Conflict {
  std::string_view given;
  std::string_view dropped;
};
constexpr std::array kConflicts{Conflict{"endpoints", "discovery-srv"},
                                Conflict{"endpoints", "discovery-srv-name"},
                                Conflict{"discovery-srv", "discovery-srv-name"},
                                Conflict{"user", "password"},
                                Conflict{"user", "auth-jwt-token"},
                                Conflict{"auth-jwt-token", "user"},
                                Conflict{"auth-jwt-token", "password"}};

}  // namespace

std::vector<std::string> without_program(std::vector<std::string> words) {
  for (const std::string_view program : {"etcd-monitor", "etcdctl", "ctl"}) {
    if (!words.empty() && words.front() == program) words.erase(words.begin());
  }
  return words;
}

std::vector<std::string> flags_for_line(std::vector<std::string> flags,
                                        const std::vector<std::string>& line) {
  const auto given = parse_command_line(line, {});
  if (!given) return flags;
  std::erase_if(flags, [&given](std::string_view flag) {
    const auto name = flag.substr(2, flag.find('=') - 2);
    return given->flags.is_set(name) ||
           std::ranges::any_of(kConflicts, [&given, name](const Conflict& row) {
             return row.dropped == name && given->flags.is_set(row.given);
           });
  });
  return flags;
}

bool may_read_input(const std::vector<std::string>& line) {
  const auto words =
      std::ranges::count_if(line, [](const std::string& word) { return !word.starts_with('-'); });
  return std::ranges::any_of(line, [words](const std::string& word) {
    return word == "txn" || word == "-i" || word.starts_with("--interactive") ||
           (word == "put" && words < 3);
  });
}

bool belongs_in_history(std::string_view line) {
  constexpr std::array<std::string_view, 5> kSecret = {"password", "--user", "user add",
                                                       "--dest-user", "jwt-token"};
  return std::ranges::none_of(
      kSecret, [line](std::string_view text) { return line.find(text) != std::string_view::npos; });
}

}  // namespace etcdmon::ctl
