// api/metrics/prometheus.hpp: the metrics of clusters and members.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "api/metrics/exposition.hpp"
#include "model/cluster_view.hpp"
#include "net/http_server.hpp"

namespace etcdmon::api {

/// Writes a part at a time, since a thousand members have about 26 MB of metrics: one family of a
/// few clusters. The parts must be written in order, to one writer. Unknown values have no sample.
///
/// Threads: one at a time.
class ClusterExposition {
 public:
  /// Null views are left out.
  explicit ClusterExposition(std::vector<model::ClusterViewPtr> views);

  std::size_t parts() const;
  void append(ExpositionWriter& writer, std::size_t part) const;

  /// A view with the labels that its samples share.
  struct Labelled {
    model::ClusterViewPtr view;
    std::string labels;                ///< cluster="…"
    std::vector<std::string> members;  ///< cluster="…",member_id="…",member="…"; empty: a duplicate
  };

 private:
  std::size_t parts_of_family() const;

  std::vector<Labelled> clusters_;
};

/// etcdmon_build_info and etcdmon_uptime_seconds.
void append_build(ExpositionWriter& writer, std::string_view version, std::string_view build,
                  double uptime_seconds);
void append_http_counts(ExpositionWriter& writer, const net::HttpServerCounts& counts);

}  // namespace etcdmon::api
