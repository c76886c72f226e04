// model/advice.hpp: what an operator should do next, as it is printed.
#pragma once

#include <string>
#include <utility>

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
  /// `text` without the sentences that state the cause, which it has for messages and lists. Empty:
  /// it has none. It is not saved.
  std::string instruction{};

  /// For a page that states the cause itself.
  Advice without_cause() const {
    auto step = *this;
    if (!instruction.empty()) step.text = std::exchange(step.instruction, {});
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
