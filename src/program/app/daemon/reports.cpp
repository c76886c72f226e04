#include "app/daemon/reports.hpp"

#include <algorithm>
#include <functional>
#include <memory>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "app/daemon/backups.hpp"
#include "app/daemon/monitored_clusters.hpp"
#include "app/daemon/objectives.hpp"
#include "app/notifications.hpp"
#include "async/event.hpp"
#include "base/rfc3339.hpp"
#include "base/version.hpp"
#include "insight/report/formats.hpp"
#include "notify/email/mail_document.hpp"
#include "notify/email/mail_sender.hpp"
#include "os/machine.hpp"

namespace etcdmon::app {

using namespace std::chrono_literals;
using insight::ReportFacts;

namespace {

constexpr std::string_view kLastReport = "last_report";
constexpr std::chrono::seconds kCheckReportEvery{30};
constexpr std::chrono::minutes kRetryReportAfter{10};
constexpr std::chrono::seconds kMailTimeout{60};
constexpr std::chrono::hours kSmallClockStep{1};
// Mail servers drop a mail with the id of another one, and monitors of other clusters send their
// reports at the same time.
std::string document_id(const insight::Report& report) {
  std::string origin = report.monitor;
  for (const auto& cluster : report.clusters) origin += '\n' + cluster.name;
  return fmt::format("report-{}-{:x}", report.to.time_since_epoch() / 1s,
                     std::hash<std::string>{}(origin));
}

std::map<std::string, std::chrono::seconds> waits_of(const MonitoredClusters& clusters,
                                                     const std::string& name) {
  constexpr auto kWarning = static_cast<std::size_t>(model::Severity::kWarning);
  std::map<std::string, std::chrono::seconds> waits;
  for (const auto& status : clusters.rules(name))
    waits.emplace(status.rule->rule->name, status.rule->tuning.wait.at(kWarning));
  return waits;
}

std::optional<insight::BackupCounts> count_backups(std::span<const backup::BackupRecord> backups,
                                                   WallTime from, WallTime to) {
  if (backups.empty()) return std::nullopt;
  insight::BackupCounts counts;
  for (const auto& backup : backups) {
    if (backup.taken_at < from || backup.taken_at >= to) continue;
    ++counts.stored;
    if (backup.is_good()) ++counts.restored;
    if (backup.is_bad()) ++counts.failed;
  }
  return counts;
}

}  // namespace

Reports::Reports(const Insight::Parts& parts, const Objectives& objectives)
    : parts_(parts), objectives_(objectives), scope_(parts.executor, parts.logger) {}

void Reports::start() {
  scope_.spawn("reports by mail", send_when_due());
}

Task<> Reports::stop() {
  return scope_.close();
}

Task<Result<std::string>> Reports::report(api::ReportQuery query) {
  const auto report = co_await make(std::move(query.clusters), query.from, query.to);
  if (!report) co_return report.error();
  switch (query.format) {
    case api::ReportFormat::kHtml:
      co_return insight::report_html(*report);
    case api::ReportFormat::kMarkdown:
      co_return insight::report_markdown(*report);
    case api::ReportFormat::kJson:
      break;
  }
  co_return insight::report_json(*report);
}

Task<Result<insight::Report>> Reports::make(std::vector<std::string> clusters, WallTime from,
                                            WallTime to) {
  const auto place = co_await places_.acquire(Deadline::max());
  ReportFacts facts{.from = from,
                    .to = to,
                    .now = clock_.now().wall,
                    .monitor = fmt::format("etcd-monitor {} on {}", version(), os::host_name())};
  for (const auto* incident : parts_.notifications.notification_router().incidents().all())
    facts.incidents.push_back(*incident);
  for (const auto& name : clusters) {
    facts.clusters.push_back({.name = name,
                              .level = objectives_.level(name),
                              .objective = objectives_.settings_of(name),
                              .view = parts_.clusters.view(name),
                              .waits = waits_of(parts_.clusters, name),
                              .backups = count_backups(parts_.backups.records(name), from, to),
                              .recovery_point = parts_.backups.recovery_point(name, facts.now)});
  }
  // The changes also tell when alerts were acknowledged. Shared with the thread of the database.
  const auto alerts = std::make_shared<insight::ReportedAlerts>(facts);
  const auto visited = co_await parts_.state.store().visit_alert_changes(from, to, alerts);
  if (!visited) co_return visited.error();
  facts.alerts = std::move(*alerts);
  co_return insight::make_report(facts);
}

Task<> Reports::send_when_due() {
  while (true) {
    const auto sent = co_await send_if_due(clock_.now().wall);
    if (!sent)
      parts_.logger.warn("cannot send a report; retrying in 10 minutes",
                         {{"why", sent.error().message}});
    co_await async::sleep_for(sent ? Duration(kCheckReportEvery) : Duration(kRetryReportAfter));
  }
}

Task<Result<void>> Reports::send_if_due(WallTime now) {
  const auto settings = parts_.settings.reports;
  if (settings.schedule == ReportSchedule::kOff) co_return Result<void>{};
  if (!last_) {
    const auto records = co_await parts_.state.store().records(store::Kind::kMonitor);
    if (!records) co_return records.error();
    const auto saved = std::ranges::find(*records, kLastReport, &store::Record::key);
    if (saved != records->end()) last_ = parse_rfc3339(saved->body).value_or(now);
    // After the first start there is no report on the time before.
    if (!last_) save_last(now);
  }
  // The clock was ahead then. Otherwise there would be no report until that time. After a small
  // correction, the report that was just sent would be due again.
  if (*last_ > now + kSmallClockStep) save_last(now);
  const auto due = last_due_report(settings, now);
  if (*last_ >= due.at) co_return Result<void>{};
  const auto report = co_await make(parts_.clusters.clusters(), due.from, due.at);
  if (!report) co_return report.error();
  auto sent = co_await send(*report);
  if (sent) save_last(now);
  co_return sent;
}

void Reports::save_last(WallTime at) {
  last_ = at;
  parts_.state.writer().add(
      store::Change{.put = {{store::Kind::kMonitor, std::string(kLastReport), to_rfc3339(at)}}});
}

Task<Result<void>> Reports::send(const insight::Report& report) {
  // Copies, because a reload may replace the settings meanwhile.
  const auto email = parts_.settings.alerts.email;
  auto recipients = parts_.settings.reports.to;
  if (recipients.empty()) recipients = email.to;
  const notify::MailDocument document{.id = document_id(report),
                                      .subject = insight::report_title(report),
                                      .text = insight::report_markdown(report),
                                      .html = insight::report_html(report)};
  net::HttpClient http(parts_.outbound);
  net::Mailer mailer(parts_.outbound);
  notify::MailSender sender(email.oauth2, http, mailer, clock_);
  // One mail for each, because a server that refuses one recipient refuses the mail for all.
  std::size_t delivered = 0;
  std::string why;
  for (const auto& recipient : recipients) {
    const auto mail = notify::to_mail(email, {recipient}, document, clock_.now().wall);
    const auto reply = co_await sender.send(mail, std::chrono::steady_clock::now() + kMailTimeout);
    const auto outcome = notify::outcome_of_mail(reply);
    if (outcome.delivered()) {
      ++delivered;
      continue;
    }
    why = fmt::format("{}: {}", recipient, outcome.why);
    parts_.logger.warn("a recipient did not receive the report",
                       {{"recipient", recipient}, {"why", outcome.why}});
  }
  // The others would get it again.
  if (delivered > 0 || recipients.empty()) co_return Result<void>{};
  co_return Error{ErrorCode::kUnavailable, why};
}

}  // namespace etcdmon::app
