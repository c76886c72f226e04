// api/alertmanager/pages.hpp: renders the answers of Alertmanager's API v2: pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "alert/routing/alert_routing.hpp"
#include "alert/routing/silence.hpp"
#include "api/alertmanager/requests.hpp"
#include "api/http/json_writer.hpp"
#include "api/view_source.hpp"
#include "model/alert.hpp"

namespace etcdmon::api::alertmanager {

/// The receiver of alerts that no channel is notified of. Alertmanager's alerts always have one.
inline constexpr std::string_view kNoReceiver = "none";

struct ListedAlert {
  model::AlertPtr alert;
  alert::AlertRouting routing;  ///< with at least one target
  WallTime updated_at;
};

/// Alerts that share messages to a channel.
struct AlertGroup {
  alert::AlertRouting::Target target;
  std::vector<const ListedAlert*> alerts;
};
/// Sorted by labels and channel. Valid as long as `alerts`.
std::vector<AlertGroup> groups_of(std::span<const ListedAlert> alerts, const AlertQuery& query);

/// Writes an alert. `url` is that of the monitor, without a slash at the end; `muted_by` are names
/// of mute times.
void write_alert(JsonWriter& out, const ListedAlert& listed, std::string_view url,
                 const std::vector<std::string>& muted_by = {});
void write_group(JsonWriter& out, const AlertGroup& group, std::string_view url);
void write_silence(JsonWriter& out, const alert::Silence& silence, WallTime now);

/// As Alertmanager sorts them: active, pending and expired ones, and each by the next change.
void sort_silences(std::vector<alert::Silence>& silences, WallTime now);

std::string status_page(const MonitorFacts& monitor);
std::string receivers_page(std::span<const std::string> channels);

}  // namespace etcdmon::api::alertmanager
