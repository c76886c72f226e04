// cli/output/json.hpp: prints and reads JSON documents.
#pragma once

#include <string>

#include <nlohmann/json.hpp>

#include "cli/command/options.hpp"

namespace etcdmon::cli {

void print_as_json(const nlohmann::json& document);
/// The text of a member on one line; empty if it is missing or null.
std::string json_text_of(const nlohmann::json& object, const char* name);

/// Prints `document` for -o json, and else the text. Returns kOk.
Exit print_answer(const OutputFlag& output, const nlohmann::json& document,
                  const std::string& text);
Exit print_answer(const OutputFlag& output, const nlohmann::json& document,
                  void (*print_text)(const nlohmann::json& document));

}  // namespace etcdmon::cli
