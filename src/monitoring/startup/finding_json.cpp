#include "startup/finding_json.hpp"

#include <nlohmann/json.hpp>

#include "base/printable_text.hpp"

namespace etcdmon::startup {

namespace {

using nlohmann::json;

json known_text(const std::string& text) {
  return text.empty() ? json() : json(printable_line(text));
}

json step_json(const FixStep& step) {
  json settings = json::array();
  for (const auto& [name, now, value, line, form] : step.settings)
    settings.push_back({{"name", name},
                        {"now", known_text(now)},
                        {"value", known_text(value)},
                        {"line", known_text(line)}});
  return {{"text", known_text(step.text)},
          {"host", known_text(step.host)},
          {"command", step.command.empty() ? json() : json(step.command)},
          {"file", known_text(step.file)},
          {"settings", std::move(settings)}};
}

}  // namespace

std::string to_json(const FixStep& step) {
  return step_json(step).dump(-1, ' ', false, json::error_handler_t::replace);
}

std::string to_json(std::span<const StartFinding> findings) {
  json all = json::array();
  for (const auto& finding : findings) {
    json out{{"cause", finding.cause},
             {"members", json::array()},
             {"headline", known_text(finding.headline)},
             {"evidence", json::array()},
             {"next", known_text(finding.fix.summary.text)},
             {"steps", json::array()},
             {"outcome", known_text(finding.fix.outcome)},
             {"undo", known_text(finding.fix.undo)}};
    for (const auto& member : finding.members) out["members"].push_back(known_text(member));
    for (const auto& [text, logged_by] : finding.evidence)
      out["evidence"].push_back({{"text", known_text(text)}, {"logged_by", known_text(logged_by)}});
    for (const auto& step : finding.fix.steps) out["steps"].push_back(step_json(step));
    all.push_back(std::move(out));
  }
  return all.dump(-1, ' ', false, json::error_handler_t::replace);
}

}  // namespace etcdmon::startup
