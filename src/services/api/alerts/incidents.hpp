// api/alerts/incidents.hpp: /api/v1/incidents: alerts that have one cause.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/alerts/incident_sources.hpp"
#include "api/http/http_router.hpp"
#include "api/http/parameters.hpp"
#include "async/task.hpp"
#include "insight/incident/facts.hpp"

namespace etcdmon::api {

class JsonBody;

/// Fails `body` if the note has no author or is too long. `field`: where its text comes from.
void check_note(const model::IncidentNote& note, std::string_view field, JsonBody& body);

/// Threads:  the loop only.
/// Lifetime: outlives the router that it was added to; so do the references.
class Incidents {
 public:
  explicit Incidents(const IncidentSources& sources) : sources_(sources) {}

  void add_to(HttpRouter& router);

 private:
  struct Filter {
    std::string cluster;  ///< empty: all
    std::optional<bool> is_open;
    model::Severity severity = model::Severity::kInfo;  ///< the lowest
    TimeRange range;                                    ///< that the incident was open in
    std::string words;                                  ///< in lower case
    std::string after;  ///< id of the last incident of the previous page
    std::size_t limit = 0;
  };
  /// The newest list. Clients with the same rights share it until an incident changes.
  struct Page {
    std::uint64_t version = 0;
    std::string target;                 ///< of the request
    std::vector<std::string> clusters;  ///< those with incidents
    std::vector<std::string> visible;   ///< those of them that the clients may see
    /// Clusters with open incidents, and the versions of their views, which decide the headlines.
    std::vector<std::string> open_clusters;
    std::vector<std::uint64_t> views;
    std::shared_ptr<const std::string> text;
  };

  Result<Filter> read_filter(const net::Request& request) const;
  net::Response list(const net::Request& request, const Caller& caller);
  Page render(const Filter& filter, const Caller& caller) const;
  std::vector<std::uint64_t> versions_of(const std::vector<std::string>& clusters) const;
  Task<net::Response> show(const net::Request& request, const Caller& caller, std::string id);
  Task<Result<insight::IncidentLogs>> read_logs(model::Incident incident);
  Task<insight::IncidentRecords> read_records(model::Incident incident);
  Task<net::Response> acknowledge(const net::Request& request, const Caller& caller,
                                  std::string id);
  Task<net::Response> add_note(const net::Request& request, const Caller& caller, std::string id);
  /// Errors: kNotFound: the caller can see none with this id.
  Result<model::Incident> find(const std::string& id, const Caller& caller) const;

  IncidentSources sources_;
  Page page_;
};

}  // namespace etcdmon::api
