// notify/sending/notified_records.hpp: problems and what channels were told of them, as records of
// state.db.
#pragma once

#include <span>
#include <vector>

#include "alert/routing/route.hpp"
#include "alert/routing/sent_problem.hpp"
#include "base/result.hpp"
#include "store/state_store.hpp"

namespace etcdmon::notify {

store::RecordKey record_key_of(const alert::ProblemId& id);
store::Record record_of(const alert::NotifiedProblem& problem);

struct NotifiedRecords {
  alert::NotifiedProblems problems;
  /// What replaces the records that are in an earlier format.
  store::Change migration;
};

/// Reads the records of the kinds kNotified and kGroup. They hold wall times. These become steady
/// times that are never in the future, so that no message waits longer because the wall clock was
/// set back. Errors: kDataLoss.
Result<NotifiedRecords> parse_notified(std::span<const store::Record> records, Now now,
                                       const alert::RoutingOptions& options);

}  // namespace etcdmon::notify
