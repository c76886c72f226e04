// cli/output/json.hpp: -o for commands that print text or JSON.
#pragma once

#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "config/flags.hpp"

namespace etcdmon::cli {

/// Its name is "w"; config/flag_aliases.hpp has the others. `group`: the heading in the help.
config::FlagSpec output_flag(std::string group);
std::vector<config::Issue> check_output_flag(const config::ParsedFlags& flags);
bool wants_json(const config::ParsedFlags& flags);

void print_as_json(const nlohmann::json& document);
/// The text of a member on one line; empty if it is missing or null.
std::string json_text_of(const nlohmann::json& object, const char* name);

}  // namespace etcdmon::cli
