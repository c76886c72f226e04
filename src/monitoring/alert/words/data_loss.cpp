#include "alert/words/data_loss.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "alert/cause/facts.hpp"
#include "alert/engine/engine_state.hpp"
#include "model/loss_id.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

namespace {

std::string effect_of_accepting(const model::Verdict& loss, const model::ClusterView& view) {
  const auto facts = advice_facts(view.observation, view.assessment);
  auto text =
      fmt::format("Accepting the loss gives up the changes up to revision {:.0f} that {} lacks.",
                  loss.threshold.value_or(0), facts.cluster);
  std::vector<std::string> holders;
  for (const auto& member : facts.members) {
    if (!member.runs || member.has_other_data) holders.push_back(member.name);
  }
  if (!holders.empty()) {
    text += fmt::format(
        " {} may have the only copy. Next steps will no longer protect that copy, and following "
        "them overwrites it.",
        model::join_names(holders));
  }
  return text;
}

}  // namespace

std::optional<UnacceptedLoss> find_unaccepted_loss(const model::ClusterView& view) {
  const auto& verdicts = view.assessment.verdicts;
  const auto loss = std::ranges::find_if(verdicts, &model::Verdict::is_data_at_risk);
  if (loss == verdicts.end()) return std::nullopt;
  return UnacceptedLoss{.id = model::loss_id(*loss),
                        .alert_id = fingerprint(view.cluster, rule_of(*loss), {}),
                        .summary = loss->summary,
                        .effect = effect_of_accepting(*loss, view)};
}

}  // namespace etcdmon::alert
