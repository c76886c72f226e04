#include "cli/start/doctor/judge_work.hpp"

#include <algorithm>
#include <array>
#include <chrono>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/rules/reported.hpp"
#include "backup/recent_backup.hpp"
#include "backup/record.hpp"
#include "base/etcd_error.hpp"
#include "base/units.hpp"
#include "model/member.hpp"
#include "model/texts.hpp"
#include "promql/label_matcher.hpp"

namespace etcdmon::cli::doctor {

namespace {

struct ServerTexts {
  std::string_view server;
  const char* success;
  const char* failure;
  const char* section;
};

constexpr auto kServerTexts = std::to_array<ServerTexts>({
    {"heartbeat", "The receiver has accepted a heartbeat.", "The heartbeat was not delivered",
     "alerts.heartbeat"},
    {"postgres", "The monitor can use its history in PostgreSQL.",
     "The monitor cannot use PostgreSQL", "storage.postgres"},
    {"redis", "The monitor can read its queue in Redis.", "The monitor cannot read its queue",
     "queue.redis"},
    {"bucket", "The monitor can list the backups.", "The monitor cannot list the backups",
     "backup.s3"},
});

bool mentions(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

Finding judge_endpoints(const openapi::ClusterStatus& status) {
  const auto& endpoints = status.endpoints;
  const auto has_failed = [](const openapi::Endpoint& one) { return !one.last_error.empty(); };
  auto error = status.monitor.login_error;
  auto fix = status.monitor.login_fix;
  if (error.empty() && !endpoints.empty() && std::ranges::all_of(endpoints, has_failed)) {
    error = endpoints.front().last_error;
    fix = endpoints.front().connection_fix;
  }
  if (error.empty()) {
    return pending(unknown("The monitor has not found the members yet.",
                           "Check `endpoints`, and see `etcd-monitor status`."));
  }
  if (fix.empty()) fix = "Check `endpoints`, and that the monitor can reach etcd there.";
  return failed(fmt::format("The monitor does not see any member: {}.", error), std::move(fix));
}

Finding judge_unseen_member(const openapi::Member& member, const std::string& count) {
  const auto& error = member.last_error.empty() ? member.reason : member.last_error;
  const auto summary =
      fmt::format("{}, but not {}{}{}.", count, member.name, error.empty() ? "" : ": ", error);
  if (member.reach == "unknown" || member.reach == "suspect" || member.reach == "backend_busy" ||
      member.reach == "defragmenting")
    return pending(unknown(summary, "See `etcd-monitor status`."));
  if (!member.connection_fix.empty()) return failed(summary, member.connection_fix);
  if (member.reach == "not_authorised") return failed(summary, "See the permissions.");
  auto fix =
      member.state == "down"
          ? fmt::format("Start {}; `etcd-monitor status` has the steps.", member.name)
          : fmt::format("Make sure that {} is running, and that the monitor can reach it at {}.",
                        member.name, fmt::join(member.client_urls, " or "));
  return failed(summary, std::move(fix));
}

// Backups run in processes of their own, and their records keep only the text of an error.
std::string fix_for_backups(const std::string& error) {
  if (mentions(error, backup::kNeedsEtcd)) {
    return "Install etcd, etcdctl and etcdutl of that version where the monitor runs: in its PATH, "
           "or in a directory that the list `backup.verify.etcd_dir` names.";
  }
  if (mentions(error, "ead-only file system") || mentions(error, "ermission denied")) {
    return "Let the monitor's user write to `backup.directory`. The systemd unit and the image can "
           "write only below /var/lib/etcd-monitor.";
  }
  if (mentions(error, "File exists") || mentions(error, "ot a directory"))
    return "Make `backup.directory` a directory: it may be a file, or a link to a missing target.";
  return "Fix this error, and run this command again. The monitor's log may have more details.";
}

}  // namespace

Finding judge_members(const openapi::ClusterStatus& status, const openapi::Members& members) {
  const auto& all = members.members;
  // Without a member list, the monitor shows its endpoints as members.
  if (all.empty() || !status.member_count) return judge_endpoints(status);
  const auto is_seen = [](const openapi::Member& one) { return one.reach == "reachable"; };
  const auto count =
      fmt::format("The monitor sees {} of {} member{}", std::ranges::count_if(all, is_seen),
                  all.size(), all.size() == 1 ? "" : "s");
  auto finding = passed(count + ".");
  for (const auto& member : all) {
    if (is_seen(member)) continue;
    auto unseen = judge_unseen_member(member, count);
    if (unseen.outcome > finding.outcome) finding = std::move(unseen);
  }
  const auto lacks_metrics = [](const openapi::Member& one) { return one.metrics_ok == false; };
  const auto hidden = std::ranges::find_if(all, lacks_metrics);
  if (finding.outcome == Outcome::kOk && hidden != all.end()) {
    finding.summary +=
        fmt::format(" It cannot read the metrics of {}: {}.", hidden->name, hidden->metrics_error);
  }
  return finding;
}

std::optional<Finding> judge_certificate(const openapi::Members& members, const std::string& file,
                                         const Result<net::Certificate>& in_file, bool is_service) {
  if (!in_file) {
    return warning(
        fmt::format("It cannot be compared with the monitor's: {}.", in_file.error().message),
        "Correct the file, or run this command as root.");
  }
  const auto is_other = [&in_file](const openapi::Certificate& held) {
    return held.where == model::CertificateFacts::kOwn &&
           (held.subject != in_file->subject || held.not_before != in_file->not_before ||
            held.not_after != in_file->not_after);
  };
  for (const auto& member : members.members) {
    const auto held = std::ranges::find_if(member.certificates, is_other);
    if (held == member.certificates.end()) continue;
    const auto summary = fmt::format(
        "The monitor holds a client certificate that expires at {}, but {} has another one, which "
        "expires at {}.",
        to_rfc3339(held->not_after.value_or(WallTime())), file, to_rfc3339(in_file->not_after));
    if (is_service) return failed(summary, "Run `etcd-monitor service apply`.");
    // Such a monitor reads the files again at its next handshake.
    return pending(failed(
        summary, "Make sure that the key matches, and that the monitor can read both files."));
  }
  return std::nullopt;
}

Finding judge_permissions(const openapi::Permissions& permissions) {
  const auto& features = permissions.features;
  const auto names_of = [&features](bool is_required, bool is_allowed) {
    std::vector<std::string> names;
    for (const auto& each : features)
      if (each.required == is_required && each.allowed == is_allowed) names.push_back(each.feature);
    return names;
  };
  for (const auto& each : features) {
    if (each.required != true || each.allowed != false) continue;
    return failed(
        fmt::format("etcd does not allow {} {}: {}.", each.feature,
                    each.user.empty() ? "without a login" : "for the user " + each.user, each.why),
        each.remedy);
  }
  for (const auto& each : features) {
    if (each.required == true && !each.allowed)
      return unknown(
          fmt::format("etcd did not answer the test of {}: {}.", each.feature, each.why));
  }
  const auto allowed = names_of(true, true);
  if (allowed.empty()) return unknown("The monitor has not tested any.");
  auto summary = fmt::format("etcd allows {}.", model::join_names(allowed));
  if (const auto off = names_of(false, false); !off.empty())
    summary += fmt::format(" Optional, and not allowed: {}.", model::join_names(off));
  return passed(std::move(summary));
}

Finding judge_channel(const openapi::Trial& trial, const openapi::Setup& setup,
                      std::string_view shell_proxy) {
  if (trial.delivered == true) return passed("The monitor has delivered a test message.");
  const auto summary = fmt::format("The monitor's test message was not delivered: {}.", trial.why);
  const bool has_no_answer = !trial.status && !trial.steps.empty();
  if (has_no_answer && !shell_proxy.empty() && setup.uses_proxy == false) {
    return failed(
        summary,
        fmt::format("This shell has a proxy in {0}, but the monitor has none. If it needs one, set "
                    "{0} in its environment (under systemd, with Environment= in `systemctl edit "
                    "etcd-monitor`), and restart it.",
                    shell_proxy));
  }
  return failed(summary,
                fmt::format("Check the settings of this channel{}.",
                            has_no_answer ? ", and the monitor's DNS, firewall and proxy" : ""));
}

Finding judge_server(const openapi::ServerTest& test) {
  const auto texts = std::ranges::find(kServerTexts, test.server, &ServerTexts::server);
  if (texts == kServerTexts.end()) return unknown("This release does not know that server.");
  if (test.error.empty()) return passed(texts->success);
  return failed(
      fmt::format("{}: {}.", texts->failure, test.error),
      fmt::format("Check `{}`, and that the monitor can reach that server.", texts->section));
}

Finding judge_routes(const openapi::Setup& setup) {
  if (setup.unmet_routes.empty()) return passed("Every route can match an alert.");
  return failed(fmt::to_string(fmt::join(setup.unmet_routes, "; ")), "Correct `alerts.routing`.");
}

std::vector<Finding> judge_silences(const openapi::Silences& all, const std::string& cluster) {
  const auto covers_cluster = [&cluster](const std::string& text) {
    const auto matcher = promql::LabelMatcher::parse(text);
    if (!matcher) return false;
    if (matcher->name() == "cluster") return matcher->matches({{"cluster", cluster}});
    // The usual ways to write "every alert".
    return matcher->op() == promql::LabelMatcher::Op::kMatches &&
           (matcher->value() == ".*" ||
            (matcher->value() == ".+" && matcher->name() == "alertname"));
  };
  std::vector<Finding> findings;
  for (const auto& silence : all.silences) {
    if (silence.state != "active" || !std::ranges::all_of(silence.matchers, covers_cluster))
      continue;
    findings.push_back(warning(
        fmt::format("All alerts are silenced until {}{}.",
                    to_rfc3339(silence.ends_at.value_or(WallTime())),
                    silence.created_by.empty() ? "" : ", by " + silence.created_by),
        fmt::format("If that is not intended, run `etcd-monitor silence expire {}`.", silence.id)));
  }
  return findings;
}

Finding judge_watched_backups(const openapi::Backups& page, const openapi::Rules& rules,
                              WallTime now) {
  const auto& watched = page.watched;
  if (watched.scanned != true) {
    return pending(unknown(fmt::format("The monitor has not scanned {} yet.", watched.directory),
                           "Run this command again later, or with a longer --wait."));
  }
  const char* const fix =
      "Check the job that saves the snapshots, and `clusters[].backup_directory`.";
  if (!watched.taken_at && !watched.unread.empty())
    return failed(fmt::format("No valid backup was found: {}.", watched.unread), fix);
  if (!watched.taken_at)
    return failed(fmt::format("There is no valid backup: {}.", watched.trouble), fix);
  std::chrono::duration<double> limit = backup::kRecentBackup;
  for (const auto& rule : rules.rules) {
    if (rule.name != "BackupAge" || rule.cluster != page.cluster) continue;
    const auto seconds = rule.limits.warning ? rule.limits.warning : rule.limits.critical;
    if (seconds) limit = std::chrono::duration<double>(*seconds);
  }
  const auto age = std::max<Duration>(Duration(0), now - *watched.taken_at);
  auto summary = fmt::format("{} has a valid checksum, and its data is {} old.", watched.file,
                             human_duration(age));
  if (age > limit) summary += fmt::format(" The limit is {}.", human_duration(limit));
  if (!watched.trouble.empty()) summary += fmt::format(" {}.", watched.trouble);
  if (age > limit) return failed(summary, fix);
  return watched.trouble.empty() ? passed(summary) : warning(summary, fix);
}

Finding judge_backups(const openapi::Backups& page, const openapi::Setup& setup,
                      WallTime started_at) {
  if (setup.backups == "off") return passed("Backups are off.");
  const auto waiting = [](const std::string& what) {
    return pending(unknown(what, "Run this command again later, or with a longer --wait."));
  };
  if (page.activity == "backup") return waiting("The monitor is taking a backup.");
  const auto* const newest = page.backups.empty() ? nullptr : &page.backups.front();
  // The times of backups are whole seconds.
  const bool is_own =
      newest != nullptr && newest->taken_at >= std::chrono::floor<std::chrono::seconds>(started_at);
  if (!page.last_error.empty())
    return failed(fmt::format("The backup failed: {}.", page.last_error),
                  fix_for_backups(page.last_error));
  if (page.location.empty() || (newest == nullptr && setup.backups == "scheduled"))
    return waiting("The monitor has not begun its first backup.");
  if (!is_own) return unknown("The monitor has not taken a backup since it started.");
  const auto& verification = newest->verification;
  if (verification.state == "doubtful") {
    return failed(
        fmt::format("{} is doubtful: {}.", newest->name, verification.why),
        "Replace the damaged member; `etcd-monitor rules show AlarmCorrupt` has the steps.");
  }
  if (verification.state != "restored" && setup.verifies_backups != true) {
    return unknown(fmt::format("{} was taken, but verification is off.", newest->name),
                   "Set `backup.verify.enabled: true`.");
  }
  if (verification.state == "pending")
    return waiting(fmt::format("The monitor is verifying {}.", newest->name));
  if (verification.state != "restored") {
    return failed(fmt::format("{} {}: {}.", newest->name,
                              verification.state == "failed" ? "failed its verification"
                                                             : "could not be verified",
                              verification.why),
                  fix_for_backups(verification.why));
  }
  if (page.changes.state == "stalled") {
    const auto& why = page.changes.why;
    const auto summary = fmt::format("{} is verified, but later changes are not being stored: {}.",
                                     newest->name, why);
    // The backup shows that etcd accepts the login now, and the capture retries it every minute.
    if (etcd_reason_in(why) == ErrorReason::kPermissionDenied) return waiting(summary);
    return failed(summary, fix_for_backups(why));
  }
  return passed(fmt::format("{} is verified: it was restored as a test.", newest->name));
}

std::optional<Finding> judge_encryption(const openapi::Alerts& alerts) {
  for (const auto& each : alerts.alerts) {
    if (each.rule != alert::kBackupsUnencrypted || each.state == "resolved") continue;
    const auto& next = each.next;
    return warning(
        fmt::format("{} {}", each.summary, each.detail),
        next.command.empty() ? next.text : fmt::format("{} Command: {}", next.text, next.command));
  }
  return std::nullopt;
}

}  // namespace etcdmon::cli::doctor
