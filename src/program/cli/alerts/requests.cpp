#include "cli/alerts/requests.hpp"

#include <algorithm>

#include <fmt/ranges.h>

#include "alert/rules/about_monitor.hpp"
#include "base/printable_text.hpp"
#include "cli/command/login_name.hpp"
#include "cli/output/print_json.hpp"
#include "cli/output/style.hpp"
#include "config/suggest.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

using nlohmann::json;

namespace {

// The API filters by complete ids only. An id that matches nothing is left as it is.
Result<std::string> whole_alert_id(const MonitorClient& monitor, const std::string& given) {
  const auto story = monitor.get<openapi::AlertStory>("/api/v1/alerts/" + url_escape(given));
  if (story) return story->alert.id;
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
  ETCDMON_TRY(const auto answer, monitor.get<openapi::Rules>("/api/v1/rules"));
  std::vector<std::string> known;
  for (const auto& each : answer.rules) known.push_back(each.name);
  if (std::ranges::find(known, rule) != known.end()) return {};
  const auto meant = config::closest(rule, known);
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("unknown rule \"{}\"; {}", rule,
                           meant.empty() ? "see etcd-monitor rules list"
                                         : fmt::format("did you mean {}?", meant)),
               Cause::kLocal};
}

Result<std::string> with_filters(const MonitorClient& monitor, std::string path,
                                 std::initializer_list<const TextFlag*> flags) {
  for (const auto* const flag : flags) {
    auto value = flag->text();
    if (value.empty()) continue;
    if (flag->name() == "alert") {
      ETCDMON_TRY(value, whole_alert_id(monitor, value));
    }
    path = with_parameter(path, flag->name(), value);
  }
  return path;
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
  const auto changed = fmt::format("acknowledged by {}", printable_line(options.author()));
  return change_each(options, options.arguments, changed, [&](const std::string& id) {
    return monitor.post(fmt::format("/api/v1/{}/{}/ack", kind, url_escape(id)), body);
  });
}

Exit show_each(const MonitorClient& monitor, const QueryOptions& options, std::string_view kind,
               const std::function<std::string(const json& answer)>& to_text) {
  const auto ask = [&](const std::string& id) {
    return monitor.get(fmt::format("/api/v1/{}/{}", kind, url_escape(id)));
  };
  return for_each_id(options.arguments, ask, [&](const std::string&, const json& story) {
    print_answer(options.output, story, to_text(story));
  });
}

Exit print_table(const QueryOptions& options, const json& document,
                 const std::vector<std::vector<std::string>>& rows, std::string_view none) {
  return print_answer(options.output, document,
                      rows.size() > 1 ? columns(rows) : fmt::format("{}\n", none));
}

}  // namespace etcdmon::cli
