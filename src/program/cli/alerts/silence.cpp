// `silence`: mutes alerts of a running monitor.
#include <algorithm>

#include <fmt/ranges.h>

#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "cli/alerts/requests.hpp"
#include "cli/commands.hpp"
#include "cli/output/print_json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_options.hpp"
#include "openapi/answers.hpp"
#include "promql/label_matcher.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

struct SilenceListOptions : QueryOptions {
  ClusterFlag cluster{*this};
};

struct SilenceOptions : HandlingOptions {
  ClusterFlag cluster{*this};
  TextFlag rule{*this, {"rule", "name", "Only this rule."}};
  TextFlag member{*this, {"member", "name", "Only this member."}};
  TextFlag alert{*this, {"alert", "ID", "Only this alert."}};
  StartFlag start{*this};

  void check(Issues& issues) override {
    if (arguments.empty() && !cluster && !rule && !member && !alert)
      issues.push_back(
          {{}, {}, "a silence requires a MATCHER, --cluster, --rule, --member or --alert"});
  }
};

// Whether the silence can mute alerts of this cluster.
bool applies_to_cluster(const openapi::Silence& silence, const std::string& cluster) {
  const auto matchers = promql::parse_matchers(silence.matchers);
  return !matchers || std::ranges::all_of(*matchers, [&cluster](const promql::LabelMatcher& each) {
    return each.name() != "cluster" || each.matches({{"cluster", cluster}});
  });
}

Result<Exit> list_silences(const MonitorClient& monitor, const SilenceListOptions& options) {
  ETCDMON_TRY(auto answer, monitor.get<openapi::Silences>("/api/v1/silences"));
  auto document = answer.document();
  if (const auto& cluster = options.cluster) {
    std::erase_if(answer.silences,
                  [&](const auto& each) { return !applies_to_cluster(each, *cluster); });
    document["silences"] = openapi::documents_of(answer.silences);
  }
  std::vector<std::vector<std::string>> rows = {
      {"ID", "STATE", "ENDS", "BY", "MATCHERS", "COMMENT"}};
  for (const auto& each : answer.silences) {
    const auto start = each.state == "pending" ? ", starts " + relative_time(each.starts_at) : "";
    rows.push_back({each.id, each.state + start, relative_time(each.ends_at), each.created_by,
                    fmt::to_string(fmt::join(each.matchers, ",")), each.comment});
  }
  return print_table(options, document, rows, "no silences found");
}

std::string equality_matcher(std::string_view label, const std::string& value) {
  return fmt::format("{}={}", label,
                     json(value).dump(-1, ' ', false, json::error_handler_t::replace));
}

// As in amtool, a word without an operator is the name of a rule.
Result<std::vector<std::string>> silence_matchers(const MonitorClient& monitor,
                                                  const SilenceOptions& options) {
  std::vector<std::string> matchers;
  for (const auto& word : options.arguments) {
    const bool is_rule = word.find_first_of("=~") == std::string::npos;
    const auto known = is_rule ? check_rule_name(monitor, word) : Result<void>();
    if (!known && known.error().code == ErrorCode::kPermissionDenied) return known.error();
    if (!known)
      return with_context(known.error(),
                          "expected a rule, LABEL=VALUE, --member=NAME or --alert=ID");
    matchers.push_back(is_rule ? equality_matcher("rule", word) : word);
  }
  if (const auto known = check_rule_name(monitor, options.rule.text()); !known)
    return with_context(known.error(), "--rule");
  for (const auto* const flag :
       std::array<const TextFlag*, 3>{&options.rule, &options.member, &options.cluster})
    if (flag->is_given()) matchers.push_back(equality_matcher(flag->name(), flag->text()));
  if (options.alert) {
    ETCDMON_TRY(const auto story,
                monitor.get<openapi::AlertStory>("/api/v1/alerts/" + url_escape(*options.alert)));
    const auto& alert = story.alert;
    for (const auto& [label, value] :
         {std::pair("rule", alert.rule), {"cluster", alert.cluster}, {"subject", alert.subject}}) {
      if (!value.empty()) matchers.push_back(equality_matcher(label, value));
    }
  }
  return matchers;
}

std::string created_silence_text(const openapi::CreatedSilence& silence) {
  const auto start = silence.state == "pending"
                         ? fmt::format("starts {} and ", relative_time(silence.starts_at))
                         : std::string();
  auto text = fmt::format("{} {}ends {}\nMutes all alerts with {}.\n", silence.id, start,
                          relative_time(silence.ends_at), fmt::join(silence.matchers, ", "));
  if (!silence.firing_rules.empty())
    text += fmt::format("Firing now: {}.\n", fmt::join(silence.firing_rules, ", "));
  if (const auto& clusters = silence.mutes_quorum_loss_of; !clusters.empty()) {
    text += fmt::format(
        "Nobody will be notified even if {} loses quorum. For planned work, use `etcd-monitor "
        "maintenance start` instead.\n",
        clusters.size() == 1 ? clusters.front()
                             : fmt::format("one of {} clusters", clusters.size()));
  }
  return text;
}

Result<Exit> add_silence(const MonitorClient& monitor, const SilenceOptions& options) {
  ETCDMON_TRY(const auto matchers, silence_matchers(monitor, options));
  auto body = body_with_reason(options, "created_by");
  body.emplace("for", "1h");
  body["matchers"] = matchers;
  if (options.start) body["starts_at"] = to_rfc3339(*options.start);
  ETCDMON_TRY(const auto answer, monitor.post<openapi::CreatedSilence>("/api/v1/silences", body));
  for (const auto& warning : answer.warnings)
    fmt::print(stderr, "warning: {}\n",
               printable_line(in_command_line_terms(warning, options.given)));
  return print_answer(options.output, answer.document(), created_silence_text(answer));
}

Result<Exit> expire_silence(const MonitorClient& monitor, const QueryOptions& options) {
  return change_each(options, options.arguments, "expired", [&](const std::string& id) {
    return monitor.remove("/api/v1/silences/" + url_escape(id));
  });
}

}  // namespace

Command silence_command() {
  return {
      .name = "silence",
      .summary = "create, list and expire silences, which mute alerts",
      .action = on_monitor(list_silences),
      .aliases = {"silences"},
      .notes = kAlertNotes,
      .examples =
          "  etcd-monitor silence add HighLatency --cluster=prod --for=2h "
          "--comment='new disk'\n"
          "  etcd-monitor silence add --member=m2 --start=22:00\n"
          "  etcd-monitor silence add --alert=9f3b7a\n"
          "  etcd-monitor silence list\n"
          "  etcd-monitor silence expire 5c1e09\n",
      .subcommands = {{.name = "add",
                       .arguments = "[MATCHER...]",
                       .summary = "mute matching alerts, including future ones",
                       .action = on_monitor(add_silence),
                       .aliases = {"create"},
                       .about = "Mutes the alerts that match all matchers and flags, including "
                                "future ones. A matcher is a rule name\nor LABEL=VALUE (also !=, "
                                "=~ or !~). A silence lasts 1h unless --for is given."},
                      {"list", "", "list silences, including scheduled and recently expired ones",
                       on_monitor(list_silences)},
                      {"expire",
                       "ID...",
                       "expire silences now",
                       on_monitor(expire_silence),
                       {"delete", "remove"}}}};
}

}  // namespace etcdmon::cli
