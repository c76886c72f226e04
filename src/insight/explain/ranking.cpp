// Which finding probably led to which.
#include <algorithm>
#include <numeric>
#include <tuple>

#include "alert/incident/consequences.hpp"
#include "insight/explain/evidence.hpp"
#include "insight/explain/signals.hpp"

namespace etcdmon::insight {

namespace {

// Values are read every ten seconds or once a minute, so a cause can be seen after its effect.
constexpr std::chrono::seconds kSameTime{75};
constexpr std::chrono::minutes kEffectsWithin{15};
constexpr std::chrono::minutes kReloadShowsWithin{2};
constexpr std::chrono::seconds kSeenLate{20};
// A small change does not explain a much larger one.
constexpr double kLeastPart = 0.6;
// Above this stage, a fault of one member concerns the whole cluster.
constexpr int kClusterStage = 4;

bool concerns_same_members(const Occurrence& cause, const Occurrence& effect) {
  return cause.member.empty() || effect.member.empty() || cause.member == effect.member ||
         stage_of(effect.cause) >= kClusterStage;
}

bool explains_alert(const Evidence& cause, const Evidence& effect) {
  if (cause.rule.empty() || effect.rule.empty() || cause.rule == effect.rule) return false;
  return std::ranges::any_of(
      alert::explanations_of(effect.rule),
      [&](const alert::Consequence& known) { return known.cause == cause.rule; });
}

// A reload changes nothing in the cluster, so it explains events and alerts, but no values.
bool reload_leads_to(const Evidence& reload, const Occurrence& effect) {
  const auto at = reload.occurrence.at;
  return reload.changes_monitoring && !effect.deviation && effect.at >= at &&
         effect.at <= at + kReloadShowsWithin && effect.event_type != kConfigurationChanged;
}

// A member that stops or returns delays the others. Values that changed just after it may still be
// the cause, since they are read once in a while.
bool outage_leads_to(const Occurrence& outage, const Evidence& effect) {
  const bool is_outage =
      outage.event_type == "member_down" || outage.event_type == "member_restarted";
  return is_outage && effect.occurrence.deviation &&
         effect.occurrence.at > outage.at + effect.step + kSeenLate;
}

bool can_lead_to(const Evidence& cause, const Evidence& effect) {
  const auto& [a, b] = std::tie(cause.occurrence, effect.occurrence);
  if (a.is_outdated != b.is_outdated) return false;
  // A diagnosis has weighed the values already. Only the monitor's own load can be behind it.
  if (b.event_type == kCauseFound)
    return a.cause == model::CauseKind::kBenchmark && a.at <= b.at && b.at <= a.at + kEffectsWithin;
  if (a.event_type == kCauseFound && b.at + 2 * kSameTime >= a.at &&
      b.at <= a.at + kEffectsWithin && (effect.occurrence.deviation || model::is_symptom(b.cause)))
    return true;
  if (a.at > b.at + kSameTime || b.at > a.at + kEffectsWithin) return false;
  if (a.event_type == kConfigurationChanged) return reload_leads_to(cause, b);
  if (explains_alert(effect, cause)) return false;
  if (explains_alert(cause, effect) || outage_leads_to(a, effect)) return true;
  if (outage_leads_to(b, cause)) return false;
  if (!concerns_same_members(a, b)) return false;
  if (a.cause == b.cause) {
    // An alert repeats what a value or an event shows.
    const auto order = [](const Evidence& each) {
      return std::tuple(!each.rule.empty(), -each.strength, each.occurrence.at,
                        each.occurrence.text);
    };
    return order(cause) < order(effect);
  }
  return stage_of(a.cause) < stage_of(b.cause) && cause.strength >= kLeastPart * effect.strength;
}

constexpr std::size_t kNone = static_cast<std::size_t>(-1);

// The strongest of those that can explain it.
std::size_t find_cause(const std::vector<Evidence>& evidence, std::size_t effect) {
  std::size_t best = kNone;
  for (std::size_t i = 0; i < evidence.size(); ++i) {
    if (i == effect || !can_lead_to(evidence[i], evidence[effect])) continue;
    if (best == kNone || evidence[i].strength > evidence[best].strength) best = i;
  }
  return best;
}

// A value that changed long before the diagnosis may outweigh it by its many effects, but the
// diagnosis has seen that value too.
void prefer_diagnosis(const std::vector<Evidence>& evidence, const std::vector<std::size_t>& causes,
                      std::vector<std::size_t>& order) {
  if (order.empty() || !evidence[order.front()].occurrence.deviation) return;
  const auto diagnosis = std::ranges::find_if(order, [&](std::size_t i) {
    return evidence[i].occurrence.event_type == kCauseFound && !evidence[i].occurrence.is_outdated;
  });
  if (diagnosis == order.end()) return;
  const auto first =
      causes[*diagnosis] == kNone ? diagnosis : std::ranges::find(order, causes[*diagnosis]);
  std::rotate(order.begin(), first, first + 1);
}

}  // namespace

void rank(std::vector<Evidence>& evidence) {
  std::ranges::sort(evidence, {}, [](const Evidence& each) {
    return std::tuple(each.occurrence.at, stage_of(each.occurrence.cause), each.occurrence.text);
  });
  std::vector<std::size_t> causes(evidence.size());
  std::vector<double> weight(evidence.size());
  for (std::size_t i = 0; i < evidence.size(); ++i) {
    causes[i] = find_cause(evidence, i);
    weight[i] += evidence[i].strength;
    // What led to more is more likely the root cause.
    if (causes[i] != kNone) weight[causes[i]] += evidence[i].strength / 4;
  }
  std::vector<std::size_t> order(evidence.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, {}, [&](std::size_t i) {
    return std::tuple(evidence[i].occurrence.is_outdated, causes[i] != kNone,
                      causes[i] == kNone ? -weight[i] : 0);
  });
  prefer_diagnosis(evidence, causes, order);
  for (std::size_t place = 0; place < order.size(); ++place)
    evidence[order[place]].occurrence.rank = place + 1;
  for (std::size_t i = 0; i < evidence.size(); ++i) {
    if (causes[i] != kNone)
      evidence[i].occurrence.explained_by = evidence[causes[i]].occurrence.rank;
  }
}

}  // namespace etcdmon::insight
