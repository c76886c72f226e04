// openapi/incident_facts.hpp: the timeline of an incident, from a monitor of any release.
#pragma once

#include <vector>

#include "openapi/answers.hpp"

namespace etcdmon::openapi {

/// Monitors up to 0.7.0 send no facts. Then each entry of their `timeline` is one.
inline std::vector<IncidentFact> facts_in(const IncidentStory& story) {
  if (!story.facts.empty()) return story.facts;
  std::vector<IncidentFact> facts;
  for (const auto& entry : story.timeline) {
    if (entry.of_other_incident == true) continue;
    auto& fact = facts.emplace_back();
    fact.since = entry.at;
    fact.kind = entry.kind;
    fact.text = entry.text;
    fact.by = entry.by;
  }
  return facts;
}

}  // namespace etcdmon::openapi
