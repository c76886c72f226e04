// Causes on a member's host, or in what runs its container.
#include <algorithm>
#include <array>
#include <set>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/shell_word.hpp"
#include "base/units.hpp"
#include "distribution/container_access.hpp"
#include "startup/fixes/steps.hpp"
#include "startup/rules/rules.hpp"

namespace etcdmon::startup {

namespace {

std::string describe(const HostProcess& process) {
  return fmt::format("{} (process {}{}{})", process.name, process.pid,
                     process.service.empty() ? "" : " of ", process.service);
}

FixStep stop_other(const Subject& subject, const HostProcess& other) {
  auto step = step_for(subject,
                       fmt::format("If nothing needs {}, stop it, and keep it from starting again.",
                                   describe(other)));
  // Other programs, such as Docker's proxy, belong to a service that does much more.
  if (other.name == "etcd") {
    const bool has_own_service =
        contains(other.service, "etcd") && other.service != subject.report().service + ".service";
    // Another program may have the process ID by the time the command is run.
    step.command = has_own_service ? "systemctl disable --now " + shell_word(other.service)
                                   : fmt::format("grep -qx etcd /proc/{0}/comm && kill {0}",
                                                 shell_word(other.pid));
    if (has_own_service)
      step.undo = fmt::format("Run `systemctl enable --now {}`.", shell_word(other.service));
  }
  if (step.undo.empty())
    step.undo = "Ending the other process cannot be undone, so note its command line first.";
  return step;
}

MaybeFinding port_in_use(const Situation& /*situation*/, const Subject& subject) {
  static const Pattern kBind(R"(listen tcp\w* (\S+): bind: address already in use)");
  std::string address;
  if (!kBind.find(subject.start().failure, address)) return {};
  auto finding = finding_for(
      subject, "port-in-use",
      fmt::format("Another process listens on {}, which {} needs.", address, subject.name()),
      std::string(address));
  const auto port = port_in(address);
  auto step = step_for(subject, "Find that process, and stop it or give it another port.");
  if (subject.run_by().has_shell)
    step.command = fmt::format("ss -tlnp 'sport = :{}'", shell_word(port));
  for (const auto& other : subject.report().listeners) {
    if (port_in(other.address) != port) continue;
    finding.evidence.push_back({fmt::format("{} listens on {}.", describe(other), other.address)});
    step = stop_other(subject, other);
    if (other.address == address) break;
  }
  finding.fix = change_host("Free the port.", subject, std::move(step));
  return finding;
}

MaybeFinding locked_database(const Situation& /*situation*/, const Subject& subject) {
  if (!subject.start().waits_for_lock || !subject.start().member.none()) return {};
  const auto& locks = subject.report().locks;
  // With its files at hand and no lock on them, the disk is only slow.
  if (locks.empty() && subject.report().files != HostReport::Files::kUnknown) return {};
  auto finding = finding_for(
      subject, "database-locked",
      fmt::format("{} waits for its database, which another process {}.", subject.name(),
                  locks.empty() ? "has locked or which opens very slowly" : "has locked"),
      locks.empty() ? "may be slow" : "");
  finding.evidence.push_back(
      subject.quote("db file is flocked by another process, or taking too long"));
  finding.fix = {
      "End the other process. etcd then continues by itself.",
      {locks.empty()
           ? by_hand(step_for(subject,
                              "Stop any other etcd that uses the same data directory or volume. "
                              "If there is none, check the disk."))
           : stop_other(subject, locks.front())}};
  return finding;
}

bool is_within(const std::string& path, const std::string& directory) {
  return !directory.empty() && (path + "/").starts_with(directory + "/");
}

std::string account_of(const Subject& subject) {
  const auto& user = subject.report().user;
  return !user.empty() ? user : subject.is_bitnami() ? "1001" : "etcd";
}

// Empty: unknown.
std::string owner_of(const Subject& subject, const std::string& path) {
  const auto found = subject.report().owners.find(path);
  return found == subject.report().owners.end() ? std::string() : found->second.user;
}

// A file of any other user may be one that another program needs.
bool may_change(const Subject& subject, const std::string& path) {
  const auto owner = owner_of(subject, path);
  return owner == "root" || owner == account_of(subject);
}

void add_owner(StartFinding& finding, const Subject& subject, const std::string& path) {
  const auto& owners = subject.report().owners;
  if (const auto found = owners.find(path); found != owners.end()) {
    finding.evidence.push_back({fmt::format("{} belongs to {} and has the mode {}.", path,
                                            found->second.user, found->second.mode)});
  }
}

FixStep give_volume_to_etcd(const Subject& subject, const distribution::ContainerAccess& access,
                            const std::string& directory) {
  const auto& user = subject.report().user;
  if (!can_be_stopped(subject) && subject.is_bitnami())
    return by_hand(step_for(subject, "Set volumePermissions.enabled=true in the chart."));
  if (!can_be_stopped(subject)) {
    return by_hand(step_for(
        subject,
        fmt::format("Set securityContext.fsGroup to {} in {}. For a hostPath or NFS volume, "
                    "change the owner of its directory instead.",
                    user.empty() ? "etcd's group" : user,
                    access.settings_place(subject.installation().member))));
  }
  // The owners in a container were not read, so the command looks at them itself.
  const auto script = fmt::format(
      "mkdir -p {1} && cd {1} && ls -lan && find . -maxdepth 0 -user 0 -exec chown {0} {{}} + && "
      "for own in member{2}; do [ ! -e $own ] || chown -R {0} $own; done",
      shell_word(account_of(subject)), shell_word(directory),
      subject.is_bitnami() ? " member_id" : "");
  auto step =
      step_for(subject,
               fmt::format("Give {0}/member to the container's user, and {0} too if root owns it.",
                           directory),
               access.with_volumes(subject.installation().member, "sh -c " + shell_word(script)));
  step.undo = "The command lists the earlier owners: give the files back to them with chown.";
  return automatic(std::move(step));
}

// Other programs may keep their files in the same directory, so only etcd's own are changed.
Steps give_data_to_etcd(const Subject& subject, const std::string& directory) {
  if (const auto* const access = distribution::container_access(subject.run_by()))
    return {give_volume_to_etcd(subject, *access, directory)};
  const auto user = account_of(subject);
  const auto owner = owner_of(subject, directory);
  const auto path = shell_word(directory);
  const auto files = subject.report().files;
  Steps steps;
  if (owner == "root" || (owner.empty() && files == HostReport::Files::kNone)) {
    steps.push_back(
        step_for(subject, fmt::format("Give the directory {} to the user {}.", directory, user),
                 fmt::format("{}chown {} {}", owner.empty() ? "mkdir -p " + path + " && " : "",
                             shell_word(user), path)));
    steps.back().undo = fmt::format("Run `chown root {}`.", path);
  } else if (owner != user) {
    steps.push_back(by_hand(step_for(
        subject, fmt::format("Let the user {} write to {}, or give etcd a directory of its own. "
                             "Another program may need the present owner.",
                             user, directory))));
  }
  if (directory != subject.data_dir() && files == HostReport::Files::kWal) {
    steps.push_back(step_for(
        subject, fmt::format("Give the write-ahead log to the user {}.", user),
        fmt::format(
            R"(find -H {} -maxdepth 1 \( -name '*.wal' -o -name '[01].tmp' \) -exec chown {}: {{}} +)",
            path, shell_word(user))));
    steps.back().undo = "The owners of the log files cannot be brought back unless you note them.";
  } else if (directory == subject.data_dir() && files != HostReport::Files::kNone) {
    const auto member = directory + "/member";
    const auto earlier = owner_of(subject, member);
    steps.push_back(step_for(subject, fmt::format("Give {} to the user {}.", member, user),
                             fmt::format("chown -R {}: {}", shell_word(user), shell_word(member))));
    steps.back().undo =
        earlier.empty() || earlier == user
            ? "The owners in `member` cannot be brought back unless you note them."
            : fmt::format("Run `chown -R {}: {}`.", shell_word(earlier), shell_word(member));
  }
  for (auto& step : steps) step = automatic(std::move(step));
  return steps;
}

FixStep give_file_to_etcd(const Subject& subject, const std::string& path) {
  const auto user = account_of(subject);
  auto step = step_for(subject, fmt::format("Let the user {} read {}.", user, path));
  if (!may_change(subject, path)) {
    step.text += " Another program may need its owner, so use a group or a copy.";
    return by_hand(std::move(step));
  }
  const bool is_own = owner_of(subject, path) == user;
  step.command =
      fmt::format("{} {}", is_own ? "chmod u+r" : "chown " + shell_word(user), shell_word(path));
  step.undo = fmt::format("Run `{} {}`.", is_own ? "chmod u-r" : "chown root", shell_word(path));
  return automatic(std::move(step));
}

// The directories above `path` that etcd may not enter.
Steps open_directories(StartFinding& finding, const Subject& subject, const std::string& path) {
  const auto& report = subject.report();
  Steps steps;
  for (const auto& directory : std::set(report.closed.begin(), report.closed.end())) {
    if (!is_within(path, directory)) continue;
    add_owner(finding, subject, directory);
    auto step = step_for(
        subject, fmt::format("Let the user {} pass through {}.", account_of(subject), directory));
    if (may_change(subject, directory)) {
      step.text += " This lets all users do that, but not list it.";
      step.command = "chmod a+x " + shell_word(directory);
      step.undo = fmt::format("Run `chmod {} {}`.", shell_word(report.owners.at(directory).mode),
                              shell_word(directory));
    }
    steps.push_back(automatic(by_hand(std::move(step))));
  }
  return steps;
}

MaybeFinding no_permission(const Situation& situation, const Subject& subject) {
  static const Pattern kDenied(
      R"((?:open|mkdir|stat|chmod|rename|remove) (/[^ :"]+)[^:"]*: permission denied)");
  std::string path;
  // etcd 3.4 does not give the reason here.
  static const Pattern kUnlisted(R"(error listing data dir: (/\S+))");
  const auto& failure = subject.start().failure;
  if (!kDenied.find(failure, path) && !kUnlisted.find(failure, path)) return {};
  auto data = subject.data_dir();
  const auto wal = subject.setting("wal-dir");
  if (is_within(path, wal) || path == wal + ".tmp") data = wal;
  const bool is_data = data.size() > 1 && (is_within(path, data) || is_within(data, path));
  if (is_data) path = data;
  auto finding = finding_for(
      subject, is_data ? "data-not-writable" : "file-not-readable",
      is_data ? fmt::format("{} may not write to its data directory {}.", subject.name(), path)
              : fmt::format("{} may not read {}.", subject.name(), path),
      path);
  const auto& report = subject.report();
  if (!report.user.empty())
    finding.evidence.push_back({fmt::format("etcd runs as the user {}.", report.user)});
  if (!is_data || owner_of(subject, path) != report.user) add_owner(finding, subject, path);
  if (is_data) add_owner(finding, subject, path + "/member");
  auto steps = open_directories(finding, subject, path);
  const bool is_closed = !steps.empty();
  if (!is_closed && !is_data) steps = {give_file_to_etcd(subject, path)};
  if (!is_closed && is_data && !report.owns_data.is_yes()) steps = give_data_to_etcd(subject, path);
  if (steps.empty()) {
    finding.fix = change_host(
        "The owner is right. Check the modes, ReadWritePaths in the unit, and denials by SELinux "
        "or AppArmor.",
        subject,
        step_for(subject, "Look at the modes, and correct what keeps etcd from writing.",
                 fmt::format("namei -l {0}; ls -lR {0}/member", shell_word(path))));
    return finding;
  }
  if (is_data)
    for (auto& step : steps) step = declare(Action::kChangeOwner, subject, std::move(step));
  // A new disk belongs to root, and is empty as well.
  if (!is_closed && is_data && subject.has_data().is_no() && situation.had_data(subject).is_yes()) {
    finding = without_data(situation, subject);
    if (finding.cause == "data-lost" && situation.quorum_for(subject) != nullptr)
      finding.fix.steps.insert(finding.fix.steps.begin(), steps.begin(), steps.end());
    return finding;
  }
  finding.fix = {is_closed ? "Open the directory above it." : "Give etcd access.", steps,
                 "When its data is safe: " + steps.back().text};
  add_restart(finding.fix.steps, subject);
  return finding;
}

MaybeFinding missing_file(const Situation& /*situation*/, const Subject& subject) {
  static const Pattern kMissing(R"((?:open|stat) ([^ :"]+): no such file or directory)");
  std::string path;
  if (!kMissing.find(subject.start().failure, path) || is_within(path, subject.setting("data-dir")))
    return {};
  auto finding =
      finding_for(subject, "file-missing",
                  fmt::format("{} needs {}, which does not exist.", subject.name(), path), path);
  std::string setting = "the setting that names it";
  for (const auto name : etcdlog::printable_settings())
    if (subject.setting(name) == path) setting = fmt::format("--{}", name);
  finding.fix = change_host(
      "Provide the file.", subject,
      step_for(subject, fmt::format("Put the file at {}, or correct {}.", path, setting)));
  return finding;
}

void add_events(StartFinding& finding, const Subject& subject,
                std::initializer_list<std::string_view> words) {
  const auto& events = subject.report().events;
  const auto found = std::find_if(events.rbegin(), events.rend(), [&](const std::string& event) {
    return std::ranges::any_of(words, [&](std::string_view word) { return contains(event, word); });
  });
  if (found != events.rend()) finding.evidence.push_back({"Its host reports: " + *found});
}

// The starts in a row, up to the last one, that did not become ready.
std::size_t count_unfinished_starts(const HostReport& report) {
  const auto finished =
      std::find_if(report.starts.rbegin(), report.starts.rend(), [](const Start& start) {
        return start.was_ready || start.has_failed() || !start.has_beginning;
      });
  return static_cast<std::size_t>(finished - report.starts.rbegin());
}

MaybeFinding out_of_memory(const Situation& /*situation*/, const Subject& subject) {
  const auto& report = subject.report();
  const auto& start = subject.start();
  const bool has_ended = !subject.is_running() || count_unfinished_starts(report) > 1;
  const bool is_reported = report.ended == "OOMKilled" || report.ended == "oom-kill" ||
                           std::ranges::any_of(report.events, [](const auto& event) {
                             return contains(event, "Killed process");
                           });
  if (start.ending != Ending::kOutOfMemory && !start.failed_with("out of memory") &&
      !start.failed_with("cannot allocate memory") &&
      !(is_reported && has_ended && !start.has_failed()))
    return {};
  auto finding =
      finding_for(subject, "out-of-memory",
                  fmt::format("{} was killed because it ran out of memory.", subject.name()));
  if (start.ending == Ending::kOutOfMemory)
    finding.evidence.push_back({"Its log names the OOM killer."});
  else if (contains(report.ended, "OOM") || contains(report.ended, "oom"))
    finding.evidence.push_back({fmt::format("Its last exit is recorded as {}.", report.ended)});
  add_events(finding, subject, {"Killed process"});
  if (!report.memory_limit.empty())
    finding.evidence.push_back({fmt::format("Its memory limit is {}.", report.memory_limit)});
  if (report.db_bytes)
    finding.evidence.push_back(
        {fmt::format("Its database has {}.", human_bytes(*report.db_bytes))});
  const auto& run_by = subject.run_by();
  const auto* const limit = run_by.name == "docker" ? "mem_limit"
                            : run_by.is_started_by_kubelet || is_container(subject)
                                ? "resources.limits.memory"
                                : "MemoryMax";
  finding.fix = change_host(
      "Give it more memory, and keep its data.", subject,
      step_for(subject,
               fmt::format(
                   "Raise its memory limit ({}) to at least twice its present value, or add memory "
                   "to the machine if it has no limit.",
                   limit)));
  return finding;
}

Fix find_what_ends_it(const Subject& subject) {
  const auto& run_by = subject.run_by();
  Fix fix{"etcd has not logged an error, so find what ends it. Keep its data."};
  if (run_by.is_started_by_kubelet) {
    fix.steps = {
        step_for(subject, "Look for a failed probe in the kubelet's log.",
                 "journalctl -u kubelet --since=-15min --no-pager | grep etcd | tail -n 30"),
        step_for(subject,
                 "If there is none, compare the cgroup drivers. With `cgroupDriver: systemd`, "
                 "containerd needs `SystemdCgroup = true` in /etc/containerd/config.toml.",
                 "grep cgroupDriver /var/lib/kubelet/config.yaml; containerd config dump | grep "
                 "SystemdCgroup")};
  } else {
    fix.steps = {step_for(
        subject, "Look for a probe, a watchdog, a health check or the OOM killer.",
        subject.installation().is_service() || run_by.status == nullptr
            ? "journalctl --since=-15min --no-pager | grep -iE 'etcd.service|kill' | tail -n 30"
            : run_by.status(subject.installation().member))};
  }
  return fix;
}

MaybeFinding ended_while_starting(const Situation& /*situation*/, const Subject& subject) {
  const auto& report = subject.report();
  const auto& start = subject.start();
  const auto count = count_unfinished_starts(report);
  const auto unfinished = std::span(report.starts).last(count);
  // A member that waits for its peers is ended too, but more time would not help it.
  if (count == 0 || std::ranges::any_of(unfinished, &Start::waits_for_peers) ||
      (start.is_bitnami && start.version.empty()) ||
      std::ranges::any_of(unfinished,
                          [](const Start& each) { return each.ending == Ending::kRequested; }) ||
      (count == 1 && (start.ending == Ending::kNone && report.restarts.value_or(0) == 0)) ||
      (count == 1 && subject.is_running()))
    return {};
  const auto is_timed_out = [](const Start& each) { return each.ending == Ending::kTimedOut; };
  // A readiness probe does not end a container.
  const auto probe =
      std::find_if(report.events.rbegin(), report.events.rend(), [](const std::string& event) {
        return contains(event, "robe") && !contains(event, "eadiness");
      });
  const bool has_timeout =
      std::ranges::any_of(unfinished, is_timed_out) || probe != report.events.rend();
  const bool is_loop = count - (subject.is_running() ? 1 : 0) >= 3;
  auto finding =
      has_timeout
          ? finding_for(subject, "ended-while-starting",
                        fmt::format("{} is ended before it has finished starting.", subject.name()))
      : is_loop
          ? finding_for(subject, "restarted-repeatedly",
                        fmt::format("{} keeps being ended while it starts.", subject.name()))
          : finding_for(subject, kUnknownCause,
                        fmt::format("{} was ended, and the cause is not known.", subject.name()));
  const auto ended = std::find_if(unfinished.rbegin(), unfinished.rend(), [&](const Start& each) {
    return has_timeout ? is_timed_out(each) : !each.ending_quote.empty();
  });
  if (ended != unfinished.rend()) finding.evidence.push_back(subject.quote(ended->ending_quote));
  finding.evidence.push_back(
      {count == 1 ? std::string("Its last start logged neither an error nor that it was ready.")
                  : fmt::format("None of its last {} starts logged an error or that it was ready.",
                                count)});
  if (probe != report.events.rend()) finding.evidence.push_back({"Its host reports: " + *probe});
  if (!has_timeout) {
    finding.fix = find_what_ends_it(subject);
    if (!subject.is_running())
      finding.fix.steps.push_back({.text = start_as_it_is(subject).mention});
    return finding;
  }
  const auto& run_by = subject.run_by();
  const auto* const where = run_by.is_started_by_kubelet || run_by.name == "statefulset"
                                ? "Raise failureThreshold of its startupProbe, or add such a "
                                  "probe, so that a start may take 10 minutes."
                            : run_by.name == "systemd"
                                ? "Set TimeoutStartSec=infinity in its unit."
                                : "Give the probe, health check or timeout that ends it more time: "
                                  "up to 10 minutes for a large database.";
  finding.fix =
      change_host("Give it more time to load its data.", subject, step_for(subject, where));
  return finding;
}

struct Obstacle {
  std::string_view reason;  ///< a part of HostReport::waiting
  std::string_view cause;
  std::string_view headline;
  std::string_view step;
  std::string_view command{};
};

constexpr auto kObstacles = std::to_array<Obstacle>({
    {"KubeletStopped", "kubelet-stopped",
     "The kubelet of {} is not running, so nothing starts etcd.",
     "Start the kubelet. If it exits, `journalctl -u kubelet` has the reason.",
     "systemctl start kubelet"},
    {"NoManifest", "manifest-missing", "{} has no manifest, so the kubelet does not start etcd.",
     "Move etcd.yaml back into /etc/kubernetes/manifests."},
    {"BadManifest", "manifest-invalid",
     "The manifest of {} is invalid, so the kubelet does not start etcd.",
     "Correct /etc/kubernetes/manifests/etcd.yaml. The kubelet then starts etcd by itself."},
    {"Masked", "service-masked", "The service of {} is masked.",
     "Unmask the service with `systemctl unmask`, and start it."},
    {"Unschedulable", "container-not-started", "The pod of {} is not scheduled on a node.",
     "Provide what the scheduler lacks: a node, or the pod's volume."},
    {"Image", "container-not-started", "The image of {} cannot be pulled.",
     "Correct the image's name or the access to its registry."},
    {"Error", "container-not-started", "The container of {} cannot be created.",
     "Correct what the message names."},
    {"Creating", "container-not-started", "The container of {} has not been created yet.",
     "If this lasts for more than a minute, correct what the pod's events name."},
});

MaybeFinding not_launched(const Situation& /*situation*/, const Subject& subject) {
  const auto& report = subject.report();
  // The kubelet also rejects a manifest that is valid YAML, but not a valid pod.
  const auto rejection = std::ranges::find_if(report.events, [](const std::string& event) {
    return contains(event, "Could not process manifest") && contains(event, "/etcd.yaml");
  });
  const bool is_rejected = rejection != report.events.end() && report.waiting.empty();
  const auto waiting = is_rejected ? "BadManifest" : report.waiting;
  const auto* const obstacle = std::ranges::find_if(
      kObstacles, [&](const Obstacle& each) { return contains(waiting, each.reason); });
  if (obstacle == kObstacles.end() || subject.is_running()) return {};
  // A failure of its own remains when the obstacle is gone, so it is named first.
  if (subject.start().has_failed() && obstacle->cause == "kubelet-stopped") return {};
  StartFinding finding{obstacle->cause,
                       {subject.name()},
                       fmt::format(fmt::runtime(obstacle->headline), subject.name())};
  const auto& message = report.waiting_message;
  if (!is_rejected) {
    finding.evidence.push_back(
        {fmt::format("Its state is {}{}{}.", waiting, message.empty() ? "" : ": ", message)});
  }
  add_events(finding, subject, {"ount", "ttach", "sandbox", "process manifest"});
  finding.fix = {"Let etcd be started. Its data is not the problem.",
                 {declare(Action::kChangeHost, subject,
                          automatic(step_for(subject, std::string(obstacle->step),
                                             std::string(obstacle->command))))}};
  if (obstacle->command.empty()) finding.fix.steps.front() = by_hand(finding.fix.steps.front());
  return finding;
}

MaybeFinding service_not_executed(const Situation& /*situation*/, const Subject& subject) {
  if (!subject.start().failed_with("Failed at step ") &&
      !subject.start().failed_with("Failed to load environment"))
    return {};
  auto finding = finding_for(subject, "service-not-executed",
                             fmt::format("systemd cannot run the program of {}.", subject.name()));
  finding.fix = change_host(
      "Correct the unit.", subject,
      step_for(subject, "Provide the program, user, directory or file that the message names."));
  return finding;
}

}  // namespace

// After etcd has failed to reserve its next log file, it serves until the present one is full. It
// does not try again, so free space alone does not help.
MaybeFinding disk_full(const Situation& situation, const Subject& subject) {
  constexpr std::string_view kNoSpace = "no space left on device";
  constexpr std::uint64_t kAlmostNothing = 10'000'000;
  const auto& report = subject.report();
  const auto& start = subject.start();
  const bool is_serving = subject.is_serving();
  const bool has_logged =
      is_serving ? contains(start.last_error, kNoSpace) : start.failed_with(kNoSpace);
  const bool is_full = report.free_bytes && *report.free_bytes < kAlmostNothing;
  if (!has_logged && !(is_serving && is_full)) return {};
  auto finding = finding_for(subject, "disk-full",
                             fmt::format("The disk of {} {} full.", subject.name(),
                                         is_serving && !is_full ? "has been" : "is"),
                             is_serving && !is_full ? "over" : "");
  if (is_serving && has_logged) finding.evidence.push_back(subject.quote(start.last_error));
  if (report.free_bytes)
    finding.evidence.push_back(
        {fmt::format("{} has {} free.", report.data, human_bytes(*report.free_bytes))});
  if (!report.large_files.empty())
    finding.evidence.push_back(
        {fmt::format("The largest other files: {}.", fmt::join(report.large_files, ", "))});
  // etcd reserves its next log file in advance, and a snapshot from the leader arrives beside the
  // db.
  constexpr std::uint64_t kTwoLogFiles = 128'000'000;
  auto step = step_for(
      subject,
      fmt::format("Free at least {} on the disk of {}: move other files elsewhere, or enlarge it. "
                  "Do not touch the folder `member`.",
                  human_bytes(kTwoLogFiles + report.db_bytes.value_or(0)),
                  subject.data_dir().empty() ? "its data directory" : subject.data_dir()));
  step.undo = "Move the files back. Deleting them, or enlarging the disk, cannot be undone.";
  if (!is_serving) {
    finding.fix = change_host("Make room, and keep the member's data.", subject, std::move(step));
    return finding;
  }
  finding.fix = {"It still serves, but stops when a write fails. Make room, and keep its data.",
                 {std::move(step)}};
  if (!has_logged) return finding;
  finding.fix.summary += " It also needs a restart. Restart only one member at a time.";
  if (std::ranges::all_of(situation.subjects(), &Subject::is_serving))
    add_restart(finding.fix.steps, subject);
  else
    finding.fix.steps.push_back(
        {.text = "Bring the other members back, and run this check again."});
  return finding;
}

MaybeFinding restarted_repeatedly(const Situation& situation, const Subject& subject) {
  const auto& report = subject.report();
  const auto& [starts, now] = std::tie(report.starts, situation.facts().now);
  constexpr std::chrono::minutes kStable{10};
  if (!subject.is_restarted_repeatedly().is_yes() ||
      (subject.is_running() &&
       (!now || !starts.back().first || *now - *starts.back().first > kStable)))
    return {};
  auto finding = finding_for(
      subject, "restarted-repeatedly",
      fmt::format("{} starts, but is ended and started again and again.", subject.name()));
  finding.evidence.push_back({report.restarts
                                  ? fmt::format("It has been restarted {} times.", *report.restarts)
                                  : fmt::format("Its log has {} starts.", starts.size())});
  const auto& ended = starts[starts.size() - (subject.is_running() ? 2 : 1)];
  finding.evidence.push_back(
      ended.ending_quote.empty()
          ? Evidence{"It logged neither an error nor a signal, as after SIGKILL."}
          : subject.quote(ended.ending_quote));
  if (!report.ended.empty())
    finding.evidence.push_back({fmt::format("Its last exit is recorded as {}.", report.ended)});
  add_events(finding, subject, {"robe", "andbox", "Killed process"});
  finding.fix = find_what_ends_it(subject);
  return finding;
}

MaybeFinding find_host_cause(const Situation& situation, const Subject& subject) {
  for (const auto rule :
       {&volume_not_mounted, &not_launched, &service_not_executed, &port_in_use, &no_permission,
        &missing_file, &disk_full, &out_of_memory, &locked_database, &ended_while_starting}) {
    if (auto finding = rule(situation, subject)) return finding;
  }
  return {};
}

}  // namespace etcdmon::startup
