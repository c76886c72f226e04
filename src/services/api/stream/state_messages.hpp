// api/stream/state_messages.hpp: the current state of the clusters as messages of the event stream.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "model/cluster_view.hpp"
#include "model/event.hpp"

namespace etcdmon::api {

/// `id` may be empty.
std::string stream_message(std::string_view type, std::string_view id, std::string_view data);
std::string status_data(const std::string& cluster, const model::ClusterView& view);
/// `view`: null if it is not known.
std::string alert_data(model::AlertEvent::What what, WallTime at, const model::Alert& alert,
                       const model::ClusterView* view);
/// The state of the alerts about the monitor itself.
std::string monitor_alert_messages(const model::AlertList& alerts);

/// Renders each text when the first client needs it. All clients that read the same view share it,
/// also those that still read an older view.
///
/// Threads:  the loop only.
class StateMessages {
 public:
  using Text = std::shared_ptr<const std::string>;
  /// In one text, since rendering it must not delay other requests.
  static constexpr std::size_t kMaxAlerts = 32;

  Text status(const std::string& cluster, const model::ClusterViewPtr& view);
  /// The alerts of the view from `first` on, a multiple of kMaxAlerts.
  Text alerts(const std::string& cluster, const model::ClusterViewPtr& view, std::size_t first);
  /// Frees the memory of all texts that no client is reading.
  void clear() { known_.clear(); }

 private:
  struct Texts {
    std::weak_ptr<const model::ClusterView> view;
    std::vector<Text> texts{};  ///< the status, then the alerts; null: not rendered yet
  };

  Text shared(const std::string& cluster, const model::ClusterViewPtr& view, std::size_t index,
              const std::function<std::string()>& render);

  std::map<std::string, std::vector<Texts>, std::less<>> known_;  ///< of each view, by cluster
};

}  // namespace etcdmon::api
