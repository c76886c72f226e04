// store/fleet/ledger_subjects.hpp: the parts of the records in state.db that people change.
//
// A user, a token, a silence, an acknowledgement and the stop of all repairs are whole records. A
// note is part of its incident's record, and a maintenance is part of its cluster's. These are the
// formats that every release reads, so that an earlier one can take over. A browser session is only
// a subject once it has ended.
#pragma once

#include <array>
#include <map>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "store/fleet/ledger.hpp"
#include "store/fleet/record_table.hpp"

namespace etcdmon::store {

/// The records of one kind whose keys begin with `prefix`.
struct RecordRange {
  std::string_view kind;
  std::string_view prefix{};
};
/// All records that may contain subjects.
inline constexpr std::array<RecordRange, 7> kRecordsWithSubjects{{{"user"},
                                                                  {"api_token"},
                                                                  {"silence"},
                                                                  {"acknowledgement"},
                                                                  {"incident"},
                                                                  {"monitor", "maintenance/"},
                                                                  {"monitor", "repairs/stop/all"}}};

/// The subject of a whole record. Bytes outside of printable ASCII are written as "%C3".
std::string subject_of(std::string_view kind, std::string_view key);
/// The key of that record.
std::string record_key_of(std::string_view subject);

/// The values by subject, for a record in kRecordsWithSubjects. Unreadable parts are left out.
std::map<std::string, std::string> subjects_in(std::string_view kind, std::string_view key,
                                               const std::string& body);
/// Whether two values differ only in what the monitor adds, such as the progress of a maintenance.
bool is_same_decision(std::string_view subject, const std::string& one, const std::string& other);
/// Whether an edit to `value` at the time `now` ends a silence or a maintenance.
bool is_ending(std::string_view subject, const std::string& value, WallTime now);

/// Makes the records agree with `entry`. False: they did already, or the entry does not concern
/// them: an acknowledgement of an alert that does not fire, or a subject of a later release.
bool write_subject(RecordTable& table, std::string_view subject, const LedgerEntry& entry,
                   WallTime now);

}  // namespace etcdmon::store
