#include "cli/alerts/requests.hpp"

#include <algorithm>

#include <fmt/ranges.h>

#include "alert/rules/about_monitor.hpp"
#include "cli/command/login_name.hpp"
#include "cli/output/json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_options.hpp"
#include "config/suggest.hpp"

namespace etcdmon::cli {

using nlohmann::json;

namespace {

// The API filters by complete ids only. An id that matches nothing is left as it is.
Result<std::string> whole_alert_id(const MonitorClient& monitor, const std::string& given) {
  const auto story = monitor.get("/api/v1/alerts/" + url_escape(given));
  if (story) return json_text_of(story->value("alert", json()), "id");
  if (story.error().code == ErrorCode::kNotFound) return given;
  return with_context(story.error(), "--alert");
}

// Sends one request for each id, also after one that was refused. Ends if no monitor answers.
// Returns the exit code of the first failure.
Exit for_each_id(const Words& ids, const std::function<Result<json>(const std::string&)>& ask,
                 const std::function<void(const std::string&, const json&)>& print) {
  auto code = Exit::kOk;
  for (auto id = ids.begin(); id != ids.end(); ++id) {
    const auto answer = ask(*id);
    if (answer) {
      print(*id, *answer);
      continue;
    }
    const auto& error = answer.error();
    print_error(with_context(error, *id));
    if (code == Exit::kOk) code = exit_of(error);
    if (error.cause == Cause::kNone) continue;
    if (id + 1 != ids.end()) print_warning("not attempted: {}", fmt::join(id + 1, ids.end(), " "));
    break;
  }
  return code;
}

}  // namespace

Parser<std::string> filter_of(std::span<const std::string_view> choices) {
  return [choices](const std::string& text) -> Result<std::string> {
    if (text.empty() || std::ranges::find(choices, text) != choices.end()) return text;
    return usage_error("\"{}\" is not one of {}", text, fmt::join(choices, ", "));
  };
}

std::string NoteOptions::author() const {
  return by.text().empty() ? login_name() : by.text();
}

json body_with_reason(const HandlingOptions& options, const char* who) {
  json body = {{who, options.author()}};
  if (options.comment) body["comment"] = *options.comment;
  if (options.length) body["for"] = *options.length;
  return body;
}

Result<void> check_rule_name(const MonitorClient& monitor, const std::string& rule) {
  if (rule.empty() || alert::is_about_monitor(rule)) return {};
  ETCDMON_TRY(const auto answer, monitor.get("/api/v1/rules"));
  std::vector<std::string> known;
  for (const auto& each : answer.value("rules", json::array()))
    known.push_back(json_text_of(each, "name"));
  if (std::ranges::find(known, rule) != known.end()) return {};
  const auto meant = config::closest(rule, known);
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("unknown rule \"{}\"; {}", rule,
                           meant.empty() ? "see etcd-monitor rules list"
                                         : fmt::format("did you mean {}?", meant)),
               Cause::kLocal};
}

Result<json> get_filtered(const MonitorClient& monitor, std::string path,
                          std::initializer_list<const TextFlag*> flags) {
  for (const auto* const flag : flags) {
    auto value = flag->text();
    if (value.empty()) continue;
    if (flag->name() == "alert") {
      ETCDMON_TRY(value, whole_alert_id(monitor, value));
    }
    path = with_parameter(path, flag->name(), value);
  }
  return monitor.get(path);
}

Exit change_each(const QueryOptions& options, const Words& ids, std::string_view changed,
                 const std::function<Result<json>(const std::string&)>& change) {
  return for_each_id(ids, change, [&](const std::string& id, const json& answer) {
    print_answer(options.output, answer, fmt::format("{} {}\n", id, changed));
  });
}

Exit acknowledge_each(const MonitorClient& monitor, const HandlingOptions& options,
                      std::string_view kind) {
  const auto body = body_with_reason(options, "by");
  const auto changed = fmt::format("acknowledged by {}", json_text_of(body, "by"));
  return change_each(options, options.arguments, changed, [&](const std::string& id) {
    return monitor.post(fmt::format("/api/v1/{}/{}/ack", kind, url_escape(id)), body);
  });
}

Exit show_each(const MonitorClient& monitor, const QueryOptions& options, std::string_view kind,
               std::string (*to_text)(const json&, WallTime, const TimeZone&)) {
  const auto ask = [&](const std::string& id) {
    return monitor.get(fmt::format("/api/v1/{}/{}", kind, url_escape(id)));
  };
  return for_each_id(options.arguments, ask, [&](const std::string&, const json& story) {
    print_answer(options.output, story,
                 to_text(story, SystemClock{}.now().wall, TimeZone::local()));
  });
}

std::string relative_time_of(const json& object, const char* name) {
  return relative_time(json_text_of(object, name));
}

Result<Exit> print_table(const QueryOptions& options, const Result<json>& answer,
                         const char* list_name, std::span<const Column> shown,
                         std::string_view none) {
  if (!answer) return answer.error();
  if (options.output.is_json()) {
    print_as_json(*answer);
    return Exit::kOk;
  }
  std::vector<std::vector<std::string>> rows(1);
  for (const auto& column : shown) rows[0].emplace_back(column.heading);
  for (const auto& object : answer->value(list_name, json::array())) {
    auto& row = rows.emplace_back();
    for (const auto& [heading, member, is_time] : shown) {
      const auto found = object.find(member);
      const bool texts = found != object.end() && found->is_array();
      row.push_back(texts
                        ? fmt::format("{}", fmt::join(found->get<std::vector<std::string>>(), ","))
                    : is_time ? relative_time_of(object, member)
                              : json_text_of(object, member));
    }
  }
  fmt::print("{}", rows.size() > 1 ? columns(rows) : fmt::format("{}\n", none));
  return Exit::kOk;
}

}  // namespace etcdmon::cli
