// api/alerts/incident_json.hpp: incidents as JSON, with their present headlines.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "alert/routing/notification_router.hpp"
#include "base/json_writer.hpp"
#include "insight/incident/charts.hpp"
#include "insight/incident/facts.hpp"
#include "insight/incident/outages.hpp"
#include "interfaces/view_source.hpp"
#include "model/conclusion.hpp"
#include "model/headline.hpp"
#include "model/incident.hpp"

namespace etcdmon::api {

/// Summaries of several incidents. Each cluster's alerts are grouped only once.
///
/// Lifetime: for one response; the incidents outlive it.
class IncidentSummaries {
 public:
  /// `all`: also those of other clusters.
  IncidentSummaries(const interfaces::ViewSource& views,
                    const std::vector<const model::Incident*>& all);

  model::IncidentSummary of(const model::Incident& incident);
  /// nullopt: it has ended, or there is nothing to do.
  std::optional<model::Lead> lead_of(const model::Incident& incident);
  /// Its alerts that fire, the most severe first.
  std::span<const model::AlertPtr> firing(const model::Incident& incident);

 private:
  struct Cluster {
    model::ClusterViewPtr view;
    std::vector<model::AlertPtr> firing;  ///< sorted by the id of their incident
  };

  Cluster& cluster_of(const model::Incident& incident);

  const interfaces::ViewSource& views_;
  /// By cluster.
  std::map<std::string_view, std::vector<const model::Incident*>> with_failed_requests_;
  std::map<std::string, Cluster, std::less<>> clusters_;
};

/// The members that a list and a page of one incident share.
void write_incident(JsonWriter& out, const model::Incident& incident,
                    const model::IncidentSummary& summary, const alert::NotificationRouter& alerts,
                    WallTime now);

/// When the first channel received a message, and which channels did.
void write_notified(JsonWriter& out, const model::Incident& incident,
                    const std::vector<store::Attempt>& attempts, WallTime now);
void write_timeline(JsonWriter& out, const std::vector<insight::TimelineEntry>& timeline);
void write_outages(JsonWriter& out, const std::vector<insight::ExplainedOutage>& outages);
void write_facts(JsonWriter& out, const std::vector<insight::IncidentFact>& facts);
/// Metrics that show the incident, with the time range that they are shown for.
void write_charts(JsonWriter& out, const insight::IncidentCharts& shown);
void write_budget(JsonWriter& out, const std::optional<model::ErrorBudget>& budget);

/// Whether a text of the incident, its cluster or a person on it contains `words`, in lower case.
bool mentions(const model::Incident& incident, const model::Headline& headline,
              std::string_view words);

}  // namespace etcdmon::api
