// notify/sending/alert_records.hpp: alerts, incidents, silences and acknowledgements, as records of
// state.db.
#pragma once

#include "alert/problem/incident/incident_record.hpp"
#include "alert/routing/silence.hpp"
#include "base/result.hpp"
#include "model/alert.hpp"
#include "store/state_store.hpp"

namespace etcdmon::notify {

store::Record record_of(const model::Alert& alert);
store::Record record_of(const alert::Silence& silence);
store::Record record_of(const alert::Acknowledgement& acknowledgement);
store::Record record_of(const alert::IncidentRecord& incident);

/// Errors: kDataLoss.
Result<alert::Silence> parse_silence(const store::Record& record);
Result<alert::Acknowledgement> parse_acknowledgement(const store::Record& record);
Result<alert::IncidentRecord> parse_incident(const store::Record& record);

}  // namespace etcdmon::notify
