// cli/cause/explained_log.hpp: prints what log lines mean.
#pragma once

#include <string>
#include <vector>

#include "startup/explained_log.hpp"

namespace etcdmon::cli {

/// Everything about the first message, and the headlines of the others.
void print_meaning(const std::vector<const etcdlog::KnownMessage*>& messages,
                   const distribution::Distribution& run_by);
/// Names similar messages, if there are any.
void print_unknown_message(const std::string& line, bool as_json);
/// Prints nothing if there are none.
void print_slow_requests(const etcdlog::Explanation& explanation);
void print_explained_log(const startup::ExplainedLog& explanation);
void print_known_messages(bool as_json, const distribution::Distribution& run_by);

}  // namespace etcdmon::cli
