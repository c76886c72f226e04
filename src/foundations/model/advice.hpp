// model/advice.hpp: what an operator should do next.
#pragma once

#include <cstddef>
#include <string>

namespace etcdmon::model {

struct Advice {
  std::string text;     ///< "Start s3, and restart nothing else." Empty: nothing is known to help
  std::string host;     ///< where to run `command`: a member's name or address; empty: anywhere
  std::string command;  ///< complete, ready to be copied; may have several lines; empty: none
  std::string touches;  ///< what the command changes: "s3 only"; "nothing"
  /// Replaces the alert's summary in titles if `text` blames another member than the summary names.
  /// Otherwise empty.
  std::string title{};
  std::string where{};         ///< "Run as root on the monitor's host"; empty: `host` says it all
  std::string then{};          ///< a sentence after the command: "If etcd does not come up, …:"
  std::string then_command{};  ///< the command that `then` introduces; empty: none
  /// Where the instruction begins in `text`. What precedes it states the cause, for messages and
  /// lists that have no other place for it. It is not saved.
  std::size_t instruction_at = 0;

  /// For a page that states the cause itself.
  Advice without_cause() const {
    auto step = *this;
    step.text.erase(0, instruction_at);
    step.instruction_at = 0;
    return step;
  }

  /// The words before `command`, without a colon. Empty: there is no command.
  std::string lead_in() const {
    if (command.empty()) return {};
    if (!where.empty()) return where;
    return host.empty() ? "Run" : "Run on " + host;
  }

  bool operator==(const Advice&) const = default;
};

}  // namespace etcdmon::model
