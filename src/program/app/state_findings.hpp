// app/state_findings.hpp: what the alerts say when the monitor cannot keep its state or history.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "alert/rules/rule_input.hpp"
#include "store/history/history_recorder.hpp"
#include "store/open_state.hpp"
#include "store/state_writer.hpp"

namespace etcdmon::app {

/// For StateNotSaved: writes to the file at `path` have begun to fail.
alert::Finding finding_about(const store::WriteFailure& failure, const std::string& path, Now now);
/// For StateNotSaved: the monitor has started without that file. It is critical if something is
/// lost, so that the pagers also learn which pages the monitor cannot resolve.
alert::Finding finding_about(const store::UnusableState& state, const std::string& path);
/// For HistoryDropped.
alert::Finding finding_about(const store::HistoryRecorder::Loss& loss);

/// One finding, or none if `why` is empty. Its summary is `problem`, a colon and `why`.
std::vector<alert::Finding> findings_about(std::string subject, std::string_view problem,
                                           std::string_view why);

}  // namespace etcdmon::app
