// week/services.hpp: the incidents that PagerDuty, Opsgenie and the receiver of a webhook show.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "app/settings.hpp"
#include "model/notification.hpp"

namespace etcdmon::week {

/// Each service keeps an incident for a key until it is closed under the same key.
struct ServiceIncident {
  std::string service;  ///< "pagerduty"
  std::string key;
  std::string title;         ///< of the first message
  bool is_critical = false;  ///< now, or before it was closed
  bool is_open = true;
  std::string routing_key{};  ///< at PagerDuty, each has its own incidents
  WallTime opened_at{};
  std::set<std::pair<std::string, std::string>> problems{};  ///< clusters and rules, at its opening
  std::set<std::string> critical_alerts{};                   ///< ids
  bool was_sent_acknowledged = false;  ///< for a new problem, by the message that opened it
  bool is_named = false;               ///< a notice has asked people to close it
};

class Services {
 public:
  void receive(const app::AlertSettings& settings, const model::Notification& notification,
               WallTime at);
  void page(const notify::PagerDutyOptions& options, const model::Notification& notification,
            WallTime at);
  /// The notice about lost state asks people to close all earlier pages.
  void name_all();

  void open(std::string_view service, std::string_view key, std::string_view title,
            bool is_critical);
  void close(std::string_view service, std::string_view key);

  /// In the order in which they were opened.
  const std::vector<ServiceIncident>& incidents() const { return incidents_; }
  /// Titles of critical alerts that were news, but arrived under a key that was open.
  const std::vector<std::string>& unrung() const { return unrung_; }
  /// Those that no notice has named: "pagerduty: s3 of shop is down."
  std::vector<std::string> still_open() const;

 private:
  ServiceIncident* find_open(std::string_view service, std::string_view key,
                             std::string_view routing_key = {});
  void note_trigger(ServiceIncident& incident, const notify::NotifiedIncident& page,
                    const model::Notification& notification, bool rings);

  std::vector<ServiceIncident> incidents_;
  std::vector<std::string> unrung_;
};

}  // namespace etcdmon::week
