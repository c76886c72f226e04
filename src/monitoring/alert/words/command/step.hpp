// alert/words/command/step.hpp: a next step as a value, and the one place that prints it.
#pragma once

#include <string>
#include <vector>

#include "alert/words/command/access.hpp"
#include "model/advice.hpp"
#include "model/command.hpp"

namespace etcdmon::alert {

/// Lines for a shell.
struct Script {
  std::vector<std::string> hosts{};  ///< each of them runs it; empty: it runs anywhere
  std::string lines{};               ///< empty: there is none
  bool calls_this_program = false;
};

/// It has either commands or a script, or neither.
struct Step {
  /// What to do if the step has not helped, or instead of it.
  struct Alternative {
    std::string text{};  ///< a sentence; before `commands`, only a condition: "If they are equal"
    std::vector<model::Command> commands{};
    std::string script{};
  };

  std::string instruction{};
  std::vector<model::Command> commands{};  ///< they run where the monitor's settings are
  Script script{};
  std::string touches{};  ///< as in model::Advice
  std::string cause{};    ///< sentences: why the step is needed
  Alternative then{};
};

model::Advice to_advice(const Step& step, const EtcdAccess& access);
/// For a step that another module has printed. Its command is one of this program.
Step to_step(const model::Advice& printed);

}  // namespace etcdmon::alert
