// startup/explained_log.hpp: weighs the problems in a log by how each member last started. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "etcdlog/log_reader.hpp"
#include "startup/diagnosis.hpp"

namespace etcdmon::startup {

/// A log lists every error, but only the last start shows what is wrong now, and only the diagnosis
/// of that start can tell the causes of one message apart. So its advice replaces that of the
/// lines.
struct ExplainedLog : etcdlog::Explanation {
  std::vector<StartFinding> start{};  ///< why members did not start the last time
};

/// With the `limit` most important problems; 0: all.
ExplainedLog explain(const etcdlog::LogReader& reader, std::size_t limit);

/// For the API and for `-o json`; the fields are in api/openapi.json. `indent` -1: one line.
std::string to_json(const ExplainedLog& explanation, int indent = -1);

}  // namespace etcdmon::startup
