// notify/sending/alert_records.hpp: alerts and what was sent about them, as records of state.db.
#pragma once

#include "alert/incident/incident_record.hpp"
#include "alert/routing/group.hpp"
#include "alert/routing/silence.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "model/alert.hpp"
#include "store/state_store.hpp"

namespace etcdmon::notify {

store::Record record_of(const model::Alert& alert);
store::Record record_of(const alert::NotificationGroup& group);
store::Record record_of(const alert::Silence& silence);
store::Record record_of(const alert::Acknowledgement& acknowledgement);
store::Record record_of(const alert::IncidentRecord& incident);

/// Records hold wall times. They become steady times that are never in the future, so that no
/// message waits longer because the wall clock was set back. `options` are needed for groups that
/// release 0.1.0 saved. Errors: kDataLoss.
Result<alert::NotificationGroup> parse_group(const store::Record& record, Now now,
                                             const alert::RoutingOptions& options);
/// Errors: kDataLoss.
Result<alert::Silence> parse_silence(const store::Record& record);
Result<alert::Acknowledgement> parse_acknowledgement(const store::Record& record);
Result<alert::IncidentRecord> parse_incident(const store::Record& record);

}  // namespace etcdmon::notify
