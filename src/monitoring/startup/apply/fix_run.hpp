// startup/apply/fix_run.hpp: runs the steps that a diagnosis has printed.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "startup/diagnosis.hpp"
#include "startup/facts.hpp"

namespace etcdmon::startup {

/// The members and their hosts. All calls block.
class FixedHosts {
 public:
  virtual ~FixedHosts() = default;

  virtual Result<StartFacts> look() = 0;
  /// Runs a line of the shell as root on `host`; if that is empty, as the user on this machine.
  /// Returns its output. Errors: it has not succeeded.
  virtual Result<std::string> run(const std::string& host, const std::string& line,
                                  std::string input) = 0;
  /// Runs a command of this program without its question.
  virtual Result<void> run(const model::Command& command) = 0;
  /// Between two looks.
  virtual void pause() = 0;
  virtual bool is_interrupted() const = 0;
  /// Before each step that is run. `number` begins at 1.
  virtual void announce(const FixStep& step, std::size_t number) = 0;
};

/// Whether the finding has steps, and none of them needs a person.
bool is_automatic(const StartFinding& finding);

struct FixPlan {
  std::vector<FixStep> steps{};        ///< of whole findings, in their order
  std::vector<std::string> members{};  ///< of these findings
  std::vector<std::string> left{};     ///< for each other finding, a sentence on why
};

/// Tries the access to the hosts and the edits, and changes nothing.
/// Errors: kFailedPrecondition while a loss of data is not accepted.
Result<FixPlan> prepare_fix(const StartFacts& facts, const StartDiagnosis& diagnosis,
                            FixedHosts& hosts);

struct FixOutcome {
  std::vector<FixStep> begun{};  ///< the steps that may have changed something
  /// It has stopped early. kCancelled: by an interruption.
  Result<void> result{};
};

/// Looks again before each step, and stops at the first surprise. At the end, it waits until the
/// members serve, but not for ever: only another diagnosis shows whether the fix has worked.
///
/// `confirmed`: the facts from which the plan was made.
FixOutcome run_fix(const StartFacts& confirmed, const FixPlan& plan, FixedHosts& hosts,
                   const Clock& clock);

}  // namespace etcdmon::startup
