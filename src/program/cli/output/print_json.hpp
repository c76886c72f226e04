// cli/output/print_json.hpp: prints JSON documents.
#pragma once

#include <string>

#include <nlohmann/json.hpp>

#include "cli/command/options.hpp"

namespace etcdmon::cli {

void print_as_json(const nlohmann::json& document);

/// Prints `document` for -o json, and else the text. Returns kOk.
Exit print_answer(const OutputFlag& output, const nlohmann::json& document,
                  const std::string& text);

template <class Answer>
Exit print_answer(const OutputFlag& output, const Answer& answer,
                  void (*print_text)(const Answer&)) {
  if (output.is_json())
    print_as_json(answer.document());
  else
    print_text(answer);
  return Exit::kOk;
}

}  // namespace etcdmon::cli
