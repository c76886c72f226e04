// The next step for a prefix that grows out of line.
#include <algorithm>

#include <fmt/format.h>

#include "alert/advice/steps.hpp"
#include "base/key_argument.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::alert {

model::Advice inspect_prefix(const AdviceCase& about) {
  return own_step(
      about,
      fmt::format("Find out which keys{} are growing, and stop the client that writes them. "
                  "Deleting keys by hand can break the applications that use them.",
                  about.subject.empty() ? "" : " under " + printable_line(about.subject)),
      {for_cluster(about, "ctl du --depth=1 " + key_argument(about.subject))},
      "nothing; reads these keys once");
}

model::Advice end_growth(const AdviceCase& about) {
  const auto& facts = about.facts;
  const auto keys = std::ranges::find(facts.growing, about.subject, &ReportedKeys::prefix);
  if (keys == facts.growing.end()) return inspect_prefix(about);
  auto step = keys->is_rewritten() ? compact_once(about) : inspect_prefix(about);
  // Something else compacts this cluster, as the API server of Kubernetes does.
  if (keys->is_rewritten() && about.revision > 0 &&
      (!facts.never_compacted || facts.run_by->is_kubernetes))
    step.text = "Compact now, then find out which client rewrites these keys so often.";
  about.set_basis({keys->culprit});
  return step;
}

}  // namespace etcdmon::alert
