// alert/cause/diagnosis.hpp: the one place that decides what causes a problem of a cluster.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "alert/rules/measurements.hpp"
#include "model/cluster_view.hpp"
#include "model/diagnosis.hpp"

namespace etcdmon::alert {

// A cause is named only if it was measured on the culprit. That etcd does not respond, or responds
// slowly, says nothing about why, and what merely happens at the same time is an observation: see
// observations.hpp.

/// Why requests are slow or hang. Unknown if they are not, or if the values do not explain it.
model::Diagnosis diagnose_requests(const Symptoms& symptoms);

/// What etcd's own metrics state about one member: it receives a snapshot, its memory grows before
/// each exit, or it is reaching a smaller quota than the others have.
std::vector<model::Diagnosis> stated_causes(const Symptoms& symptoms);

/// The one of these that can give a cluster its headline. Without one, the result may be that the
/// monitor's own link loses packets, or mere slowness.
model::Diagnosis diagnose(const Symptoms& symptoms);
/// Whether diagnose() has only found that a member is slow. That is a problem for the headline, but
/// never shown or recorded as a cause.
inline bool is_mere_slowness(const model::Diagnosis& found) {
  return found.kind == model::CauseKind::kLatency;
}
/// For Circumstances::had_slow_disk.
inline bool is_slow_disk(const model::Diagnosis& found) {
  return found.kind == model::CauseKind::kDisk && found.is_confident();
}

/// Why a built-in rule finds its problem. Unknown if nothing more is known than the alert says.
model::Diagnosis diagnose(const Symptoms& symptoms, std::string_view rule,
                          std::string_view subject);

/// Gives the same results for several rules, and diagnoses only once what they have in common.
class RuleDiagnoses {
 public:
  explicit RuleDiagnoses(const Symptoms& symptoms) : symptoms_(symptoms) {}

  model::Diagnosis of(std::string_view rule, std::string_view subject);

 private:
  struct Shared {
    model::Diagnosis of_requests;
    std::vector<model::Diagnosis> stated;
  };

  Symptoms symptoms_;
  std::optional<Shared> shared_{};
};

}  // namespace etcdmon::alert
