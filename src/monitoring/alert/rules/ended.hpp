// alert/rules/ended.hpp: what a resolved alert says: in the past tense, and how long it lasted.
#pragma once

#include <string>
#include <string_view>

#include "alert/rules/rule_input.hpp"
#include "model/alert.hpp"

namespace etcdmon::alert {

struct Ending {
  Duration lasted{0};
  /// False: the alert ends because its rule has had no new values of the member for long.
  bool has_values = true;
  bool is_unobserved = false;  ///< the monitor has missed its start or its end
};
/// From the beginning of the alert's problem until its end. Precondition: it has `cleared_at`.
Ending ending_of(const model::Alert& alert);

/// Of a built-in rule: "infra3 of prod is responding again. It was down for 3 min 40 s."
std::string ended_text(const RuleInput& input, const model::Alert& alert, const Ending& ending);
/// "infra3 is no longer a member of prod. This problem lasted 3 min 40 s." It has a duration only
/// if the member was lost: nobody can tell when its other problems ended once it has stopped.
std::string left_text(std::string_view rule, std::string_view subject, std::string_view cluster,
                      const Ending& ending);
/// Of a user's rule: "Resolved after 3 min 40 s: " and the rule's own summary. Without one, the
/// summary is the value that is over: "MemberGone no longer fires for s3 of shop. It did for 35 s."
std::string ended_user_text(const model::Alert& alert, const Ending& ending, bool has_summary);
/// The monitor has restarted without its cluster or its state.
std::string forgotten_text(std::string_view rule, std::string_view cluster);
/// The rule was removed or disabled.
std::string retired_text(const model::Alert& alert);
/// The cluster was removed from the configuration.
std::string unwatched_text(const model::Alert& alert);

}  // namespace etcdmon::alert
