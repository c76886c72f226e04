#include "archiver/capture_process.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "alert/rules/reported.hpp"
#include "archiver/backup_command.hpp"
#include "os/wake_signal.hpp"

namespace etcdmon::archiver {

namespace {

using namespace std::chrono_literals;
using backup::CaptureState;
using std::chrono::steady_clock;

// A step of the monitor's shutdown has one second.
constexpr Duration kCaptureGrace = 800ms;
// After a reload, it may have to encrypt and save hours of changes for its successor.
constexpr Duration kReloadGrace = 30s;
constexpr Duration kLongestStart = 6s;
constexpr Duration kLongestFlush = 5s;
constexpr Duration kPulseCheck = 1s;
constexpr Duration kFirstRestart = 1s;
constexpr Duration kLongestRestart = 1min;
constexpr auto kBasisNote = backup::BackupTracker::Note::kBacklogBasis;

std::optional<std::int64_t> revision_of_leader(const model::ClusterViewPtr& view) {
  if (!view) return std::nullopt;
  for (const auto& member : view->observation.members) {
    if (member.entry.id == view->assessment.leader.leader && member.missed == 0 && member.status)
      return member.status->revision;
  }
  return std::nullopt;
}

}  // namespace

CaptureProcess::CaptureProcess(Parts parts)
    : parts_(std::move(parts)),
      readers_(parts_.executor, parts_.logger),
      scope_(parts_.executor, parts_.logger) {
  scope_.spawn("change log of " + parts_.cluster, supervise());
}

Task<> CaptureProcess::stop() {
  co_await scope_.close();
  if (const auto child = child_) static_cast<void>(co_await child->stop(kCaptureGrace));
  co_await readers_.close();
}

bool CaptureProcess::is_outdated() const {
  return child_ && parts_.host.configuration_of(parts_.cluster).value_or("") != configuration_;
}

void CaptureProcess::refresh() {
  if (child_ && has_reported_) (void)child_->signal(os::kSigWake);
}

Task<> CaptureProcess::wait_for_start() {
  const auto deadline = steady_clock::now() + kLongestStart;
  while (is_on() && (is_outdated() || tracker_.status({}).state == CaptureState::kStarting)) {
    reported_.reset();
    const bool has_news = co_await reported_.wait_until(deadline);
    if (!has_news) break;
  }
}

Task<> CaptureProcess::wait_until_stored(std::int64_t revision) {
  const auto deadline = steady_clock::now() + kLongestFlush;
  const auto& report = tracker_.report();
  while (is_on() && report.log.state != CaptureState::kStalled && report.has_unsaved &&
         report.log.stored_revision < revision) {
    reported_.reset();
    const bool has_news = co_await reported_.wait_until(deadline);
    if (!has_news) break;
  }
}

Task<> CaptureProcess::supervise() {
  auto wait = kFirstRestart;
  while (true) {
    reload_.reset();
    if (!is_on()) {
      tracker_ = {};
      publish();
      co_await reload_.wait();
      continue;
    }
    const auto began = steady_clock::now();
    auto configuration = parts_.host.configuration_of(parts_.cluster);
    auto why = configuration ? std::string() : configuration.error().message;
    if (configuration) {
      configuration_ = *std::move(configuration);
      why = co_await run();
    }
    if (why.empty()) continue;
    const auto before = tracker_.status({});
    tracker_.fail(why);
    log_changes(before);
    publish();
    reported_.set();
    const auto now = steady_clock::now();
    if (now - began > kLongestRestart) wait = kFirstRestart;
    reload_.reset();
    co_await reload_.wait_until(now + wait);
    wait = std::min(2 * wait, kLongestRestart);
  }
}

std::vector<std::string> CaptureProcess::arguments() const {
  std::vector<std::string> words{"capture"};
  if (const auto basis = parts_.notes.note(parts_.cluster, kBasisNote);
      backup::parse_backlog_basis(basis))
    words.push_back("--basis=" + basis);
  if (tracker_.must_skip_backlog()) words.emplace_back("--skip-backlog");
  return words;
}

Task<std::string> CaptureProcess::run() {
  auto started = start_backup_command(parts_.executor, arguments());
  if (!started) co_return "its process cannot be started: " + started.error().message;
  const auto child = child_ = *std::move(started);
  has_reported_ = has_ended_ = false;
  last_message_.clear();
  heard_at_ = steady_clock::now();
  readers_.spawn("reports", read_reports(child));
  readers_.spawn("messages", read_messages(child));
  // If the child does not read its input, its exit code and its messages say why.
  (void)co_await child->write(configuration_);
  child->close_input();
  std::string why;
  while (!has_ended_ && why.empty()) {
    const bool is_woken = co_await reload_.wait_until(steady_clock::now() + kPulseCheck);
    reload_.reset();
    const auto now = steady_clock::now();
    if (const auto view = parts_.host.view(parts_.cluster);
        view && tracker_.add_pulse(view->observation, revision_of_leader(view), now))
      refresh();
    if (tracker_.is_stuck(now)) {
      why = fmt::format("{} does not send the latest changes", tracker_.report().log.member);
    } else if (now - heard_at_ >= CaptureTracker::kLongestSilence) {
      why = "its process hangs";
    } else if (is_woken && !has_ended_ && is_outdated()) {
      break;
    }
  }
  const bool was_stopped = !has_ended_;
  has_reported_ = false;
  const auto grace = was_stopped && why.empty() ? kReloadGrace : kCaptureGrace;
  const auto status = co_await child->stop(grace);
  co_await child->stop_reading(steady_clock::now() + 100ms);
  while (readers_.size() > 0) co_await async::sleep_for(10ms);
  child_.reset();
  reported_.set();
  if (was_stopped) co_return why;
  co_return fmt::format("its process has ended ({}){}{}", to_string(status),
                        last_message_.empty() ? "" : ": ", last_message_);
}

Task<> CaptureProcess::read_reports(std::shared_ptr<async::Subprocess> child) {
  while (true) {
    const auto line = co_await child->read_line(async::Subprocess::Output::kOut);
    if (!line || !*line) break;
    auto report = backup::parse_capture_report(**line);
    if (!report) {
      last_message_ = report.error().message;
      break;
    }
    has_reported_ = true;
    if (!scope_.stopping()) accept(*std::move(report));
  }
  has_ended_ = true;
  reload_.set();
}

Task<> CaptureProcess::read_messages(std::shared_ptr<async::Subprocess> child) {
  while (true) {
    const auto line = co_await child->read_line(async::Subprocess::Output::kErr);
    if (!line || !*line) co_return;
    const auto message = without_prefixes(**line, parts_.cluster);
    if (message.empty() || message == std::exchange(last_message_, message)) continue;
    parts_.logger.warn("the change log has a problem",
                       {{"cluster", parts_.cluster}, {"why", message}});
  }
}

void CaptureProcess::accept(backup::CaptureReport report) {
  const auto now = SystemClock{}.now();
  heard_at_ = now.steady;
  // A new process has not read the storage yet, and what is stored has not changed.
  if (report.listed_at == WallTime() && report.log.state == CaptureState::kStarting) return;
  if (!is_new_ && report.listed_at != WallTime()) is_new_ = report.log.segments == 0;
  const auto before = tracker_.status({});
  const auto saved = backup::parse_backlog_basis(parts_.notes.note(parts_.cluster, kBasisNote));
  if (report.basis.differs_from(saved.value_or(backup::BacklogBasis())))
    parts_.notes.set_note(parts_.cluster, kBasisNote, to_string(report.basis));
  const auto base = tracker_.report().base_revision;
  const bool has_lost_base =
      base && report.base_revision != base && report.listed_at != tracker_.report().listed_at;
  const auto& listed = tracker_.report().listing;
  const bool has_other_backups = !listed.empty() && report.listing != listed;
  const bool needed_backup = tracker_.backup_due().has_value();
  if (report.lost_revision != 0 && report.lost_revision != tracker_.report().lost_revision)
    parts_.host.set_lost_revision(parts_.cluster, report.lost_revision);
  tracker_.add(std::move(report), leader_revision(), now);
  log_changes(before);
  publish();
  reported_.set();
  if (tracker_.is_stuck(now.steady)) reload_.set();
  if (has_lost_base || has_other_backups || (!needed_backup && tracker_.backup_due()))
    parts_.on_change();
}

void CaptureProcess::log_changes(const backup::ChangeLogStatus& before) {
  const auto& logger = parts_.logger;
  const auto& cluster = parts_.cluster;
  const auto log = tracker_.status({});
  const bool was_stalled = before.state == CaptureState::kStalled;
  if (log.state == CaptureState::kStalled && !was_stalled)
    logger.warn("the change log has stalled", {{"cluster", cluster}, {"why", log.why}});
  if (log.state != CaptureState::kStalled && was_stalled)
    logger.info("the change log continues", {{"cluster", cluster}});
  if (!log.member.empty() && log.member != before.member)
    logger.info("capturing changes", {{"cluster", cluster}, {"member", log.member}});
  if (!log.open_gap || std::exchange(logged_gap_, log.open_gap->from) == log.open_gap->from) return;
  logger.warn("the change log has a gap", {{"cluster", cluster},
                                           {"since", to_rfc3339(log.open_gap->from)},
                                           {"why", log.open_gap->why}});
}

std::optional<std::int64_t> CaptureProcess::leader_revision() const {
  return revision_of_leader(parts_.host.view(parts_.cluster));
}

void CaptureProcess::publish() {
  auto& host = parts_.host;
  const auto now = SystemClock{}.now();
  std::vector<alert::Finding> findings;
  std::optional<model::ChangeLogFacts> facts;
  if (is_on()) {
    facts = tracker_.facts(now.wall);
    const bool has_leader = leader_revision().has_value();
    if (auto finding = tracker_.finding(parts_.cluster, has_leader, now.steady))
      findings.push_back(*std::move(finding));
  }
  host.set_changes(parts_.cluster, facts);
  if (std::exchange(published_.has_finding, !findings.empty()) || published_.has_finding)
    host.set_findings(parts_.cluster, alert::kChangeLogStalled, std::move(findings));
  if (std::exchange(published_.trouble, tracker_.trouble()) != tracker_.trouble())
    parts_.on_trouble();
}

}  // namespace etcdmon::archiver
