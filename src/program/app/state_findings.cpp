#include "app/state_findings.hpp"

#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "base/shell_word.hpp"
#include "base/split.hpp"
#include "notify/text.hpp"
#include "os/machine.hpp"

namespace etcdmon::app {

namespace {

constexpr const char* kStateSubject = "state.db";

model::Advice step_for_unusable(store::UnusableState::Fault fault, const std::string& path) {
  using enum store::UnusableState::Fault;
  std::error_code unknown;
  const auto directory =
      shell_word(std::filesystem::absolute(path, unknown).parent_path().string());
  const auto replace_with = [&directory](const char* command, const char* text) {
    return model::Advice{
        .text = text,
        .host = os::host_name(),
        .command = fmt::format("etcd-monitor state {} --storage-directory={}", command, directory),
        .touches = "the monitor's state.db; the old file is kept"};
  };
  switch (fault) {
    case kDamaged:
      return replace_with("repair",
                          "Stop the monitor, recover the readable rows, and start it again.");
    case kDamagedRecord:
    case kGone:
      return replace_with("restore",
                          "Stop the monitor, return to the daily copy, and start it again.");
    case kNewer:
      return {.text = "Run the newer release again, or follow the manual's steps for a downgrade."};
    case kUnwritable:
      break;
  }
  return {.text = fmt::format("Make {} writable for the monitor, and restart the monitor. In a "
                              "container, mount a volume at this path.",
                              directory)};
}

}  // namespace

alert::Finding finding_about(const store::WriteFailure& failure, const std::string& path, Now now) {
  return {
      .subject = kStateSubject,
      .summary = fmt::format("The monitor cannot save its state: {}.", failure.why),
      .detail =
          "Alerts are still being sent. A restart would repeat some of them and lose recent "
          "silences and acknowledgements.",
      .since = now.steady - (now.wall - failure.since),
      .next = model::Advice{
          .text = "Free up space on the monitor's disk, and do not restart the monitor until then.",
          .host = os::host_name(),
          .command = fmt::format("df -h {}", path),
          .touches = "nothing"}};
}

alert::Finding finding_about(const store::UnusableState& state, const std::string& path) {
  constexpr std::string_view kFromMemory =
      "Alerts are still being sent, but repairs do not run. A restart loses new silences and "
      "acknowledgements.";
  if (!state.is_lost) {
    return {
        .subject = kStateSubject,
        .summary = fmt::format("The monitor cannot save its state: {}.", state.why),
        .detail = fmt::format("{} Pages that are open then must be closed by hand.", kFromMemory),
        .next = step_for_unusable(state.fault, path)};
  }
  return {.subject = kStateSubject,
          .severity = model::Severity::kCritical,
          .summary = fmt::format("The monitor has lost its silences, acknowledgements, "
                                 "maintenances, and stored users and tokens: {}.",
                                 state.why),
          .detail = fmt::format("{} Pages that were opened before this start will not be resolved, "
                                "and neither will this one: close them by hand.",
                                kFromMemory),
          .next = step_for_unusable(state.fault, path)};
}

alert::Finding finding_about(const store::HistoryRecorder::Loss& loss) {
  using enum store::HistoryRecorder::Loss::What;
  alert::Finding finding{.subject = "history"};
  switch (loss.what) {
    case kNewRows:
      finding.summary = fmt::format("Metrics and events are not being stored: {}.", loss.why);
      break;
    case kOldRows:
      finding.summary = fmt::format("Earlier metrics and events are lost: {}.", loss.why);
      finding.next = model::Advice{.text = "Check the monitor's disk for errors."};
      break;
    case kFile:
      finding.summary = fmt::format("Metrics and events are kept only in memory: {}.", loss.why);
      finding.next = model::Advice{.text = "Fix that cause, and restart the monitor."};
      break;
  }
  return finding;
}

std::vector<alert::Finding> findings_about(std::string subject, std::string_view problem,
                                           std::string_view why) {
  if (why.empty()) return {};
  // An error may quote a key of any length.
  constexpr std::size_t kLongest = 400;
  const auto shown = [](std::string_view text) {
    return notify::truncated(printable_line(text), kLongest);
  };
  const auto lines = non_empty_parts(why, "\n");
  auto summary = fmt::format("{}: {}", problem, shown(lines.front()));
  if (!summary.ends_with('.') && !summary.ends_with('?')) summary += '.';
  const auto others = lines.size() - 1;
  return {{.subject = std::move(subject),
           .summary = std::move(summary),
           .detail = others == 0 ? std::string()
                                 : fmt::format("{}{}", others == 1 ? "Also: " : "Among others: ",
                                               shown(lines[1]))}};
}

}  // namespace etcdmon::app
