// alert/cause/diagnosis.hpp: the one place that decides what causes a problem of a cluster.
#pragma once

#include <string_view>
#include <vector>

#include "model/cluster_view.hpp"
#include "model/diagnosis.hpp"

namespace etcdmon::alert {

/// What is known about a cluster at one moment. A diagnosis needs no history.
struct Symptoms {
  const model::Observation& seen;
  const model::Assessment& assessment;
  const std::vector<model::MemberView>& members;  ///< same order as seen.members
};
inline Symptoms symptoms_of(const model::ClusterView& view) {
  return {view.observation, view.assessment, view.members};
}

/// Why requests are slow or hang. Unknown if they are not, or if the values do not explain it.
/// Each candidate is weighed by the evidence for and against it; if two remain, both are named.
model::Diagnosis diagnose(const Symptoms& symptoms);

/// Why a built-in rule finds its problem. Unknown if nothing more is known than the alert says.
model::Diagnosis diagnose(const Symptoms& symptoms, std::string_view rule,
                          std::string_view subject);

}  // namespace etcdmon::alert
