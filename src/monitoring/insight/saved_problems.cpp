#include "insight/saved_problems.hpp"

#include <string_view>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/stored_codecs.hpp"
#include "store/history/events.hpp"
#include "store/presence.hpp"

namespace etcdmon::insight {

namespace {

constexpr std::string_view kProblemsFolder = "problems/";

struct ProblemFormat {
  using Json = nlohmann::json;

  static void fields(alert::Problem& record, auto& field) {
    field("rule", record.rule);
    field("subject", record.subject);
    field.when_read([&](const Json& /*saved*/) {
      record = alert::problem_of(record.rule, record.subject, record.severity, {});
    });
    field("alert_id", record.alert_id);
    field.sparse("incident", record.incident);
    field("severity", record.severity, stored::kParsedBy<store::parse_severity>);
    field("summary", record.summary);
    field.sparse("since", record.since, stored::kUnixNanos);
    field.sparse("until", record.until, stored::kUnixNanos);
    field.sparse("paused", record.paused, stored::kNanos);
    field.sparse("limit", record.limit);
    field("fired", record.fires);
    field.sparse("planned", record.is_planned);
    field.sparse("is_start_unobserved", record.is_start_unobserved);
    field.sparse("is_end_unobserved", record.is_end_unobserved);
    store::presence_field(record.member_state, field);
    field.when_read([&](const Json& /*saved*/) {
      if (record.until) alert::add_past_state(record.member_state, record);
    });
  }

  static void fields(alert::SavedProblems& problems, auto& field) {
    field.sparse("open", problems.open);
    field.sparse("logged", problems.logged);
    field.when_read([&](const Json& /*saved*/) {
      std::erase_if(problems.open, [](const alert::Problem& one) { return !one.since; });
      std::erase_if(problems.logged,
                    [](const alert::Problem& one) { return !one.since || !one.until; });
    });
  }
};

}  // namespace

store::Change save_problems(const std::string& cluster, const alert::SavedProblems& problems) {
  auto key = std::string(kProblemsFolder) + cluster;
  store::Change change;
  if (problems.empty()) {
    change.remove.push_back({store::Kind::kMonitor, std::move(key)});
  } else {
    change.put.push_back(
        {store::Kind::kMonitor, std::move(key), stored::to_text<ProblemFormat>(problems)});
  }
  return change;
}

Result<std::map<std::string, alert::SavedProblems>> load_problems(store::StateStore& store) {
  ETCDMON_TRY(const auto records, store.load(store::Kind::kMonitor));
  std::map<std::string, alert::SavedProblems> all;
  for (const auto& record : records) {
    if (!record.key.starts_with(kProblemsFolder)) continue;
    // A damaged record costs the exact start of a problem, which is no reason not to start.
    auto problems = stored::parse<ProblemFormat, alert::SavedProblems>(
        record.body, {ErrorCode::kDataLoss, "the saved problems: "});
    if (problems) all.emplace(record.key.substr(kProblemsFolder.size()), *std::move(problems));
  }
  return all;
}

}  // namespace etcdmon::insight
