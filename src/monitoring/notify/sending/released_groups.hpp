// notify/sending/released_groups.hpp: migrates what releases up to 0.10.0 stored about sent
// notifications. They kept it by group and alert, in records of the kind kGroup.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "notify/sending/notified_records.hpp"
#include "notify/sending/released_alerts.hpp"

namespace etcdmon::notify {

/// Of an alert that was saved. Whether its problem lasts is not known. `end`: as in alert::Report.
alert::Report saved_report(model::Alert alert, std::string end);
alert::ProblemRecord record_with(alert::Report report);

class ReleasedGroups {
 public:
  /// Release 0.1.0 saved no state for each channel, so `options` must tell which were notified.
  ReleasedGroups(const alert::RoutingOptions& options, Now now) : options_(options), now_(now) {}

  /// Throws the exceptions of the JSON library if the record is damaged.
  void add_group(const store::Record& record);
  void add_alert(const ReleasedAlert& released);
  /// Replaces the problems with the same ids, and adds what saves them.
  void move_to(NotifiedRecords& records);

 private:
  void add_report(const alert::Report& report);
  /// `told` has one alert, that of `report`.
  void add_told(const alert::Report& report, const std::string& channel, alert::SentProblem told);

  const alert::RoutingOptions& options_;
  Now now_;
  alert::NotifiedProblems problems_;
  /// A problem has one page. These are the ends of its others.
  std::vector<model::Notification> surplus_pages_;
};

}  // namespace etcdmon::notify
