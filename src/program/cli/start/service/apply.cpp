// `service apply`: sets up the systemd service, and restarts it with the present files.
#include <algorithm>
#include <charconv>
#include <filesystem>

#include <fmt/format.h>

#include "app/file_check.hpp"
#include "app/lost_coverage.hpp"
#include "app/settings_check.hpp"
#include "async/call_within.hpp"
#include "async/run_on.hpp"
#include "base/service_copy.hpp"
#include "cli/commands.hpp"
#include "cli/start/doctor/systemd_unit.hpp"
#include "cli/start/service/host.hpp"
#include "cli/start/service/remove.hpp"
#include "cli/start/service/units.hpp"
#include "os/permissions.hpp"
#include "os/temporary_file.hpp"

namespace etcdmon::cli {

namespace service {

namespace {

namespace fs = std::filesystem;
using doctor::systemctl;

constexpr int kOldestSystemd = 247;
// systemd's limit for all credentials of a unit.
constexpr std::uintmax_t kMostBytes = 1U << 20U;
constexpr std::chrono::seconds kDiskAnswersWithin{10};
constexpr const char* kOwner = "etcd-monitor:etcd-monitor";
constexpr const char* kRecipeDropIn = "/etc/systemd/system/etcd-monitor.service.d/credentials.conf";

struct ApplyOptions : Options {
  Switch force{
      *this, "force",
      "Restart the service even if the check fails, for example because the "
      "configuration needs a variable or credential that you have just added to the unit."};
  Switch if_renewed{*this, "if-renewed",
                    "Do nothing unless a certificate has been renewed. The timer uses this."};
};

std::vector<HandedFile> handed_files() {
  std::vector<HandedFile> files;
  std::error_code unknown;
  for (const auto& copy : fs::directory_iterator(kCredentials, unknown)) {
    const auto path = path_of_credential(copy.path().filename().string());
    if (path.empty()) continue;
    // Read before the time, so that a write in between counts as recent.
    HandedFile file{path, text_or_empty(copy.path().string()), text_or_empty(path)};
    const auto written = fs::last_write_time(path, unknown);
    file.age = unknown ? Duration::max() : Duration(fs::file_time_type::clock::now() - written);
    files.push_back(std::move(file));
  }
  return files;
}

Result<doctor::SystemdUnit> find_unit() {
  ETCDMON_TRY(const auto text, systemctl({"--version"}));
  int version = 0;  // "systemd 252 (252.38-1)"
  std::from_chars(text.data() + (text.find(' ') + 1), text.data() + text.size(), version);
  if (version < kOldestSystemd)
    return command_error("this host has systemd {}, but needs {} or later", version,
                         kOldestSystemd);
  if (auto unit = doctor::ask_systemd()) return *std::move(unit);
  return command_error("systemd is not running, or does not have {}: install the package", kUnit);
}

app::Loaded check_as_service(const doctor::SystemdUnit& unit) {
  auto loaded = app::load_and_check(request_of(unit));
  if (auto issue = app::empty_file_issue(loaded)) loaded.issues.push_back(*std::move(issue));
  // The user's own credentials exist only while the service is running.
  std::erase_if(loaded.issues, [&unit](const config::Issue& issue) {
    // lint: allow(message-search): searches for a path, not for a wording
    return unit.pid == 0 && issue.message.find(kCredentials) != std::string::npos;
  });
  return loaded;
}

// A disabled channel may name a file that does not exist.
Result<Words> existing_files(const Words& named) {
  Words files;
  std::uintmax_t total = 0;
  for (const auto& path : named) {
    const auto status = os::file_status(path);
    if (!status || !status->is_regular) continue;
    files.push_back(path);
    total += status->size;
  }
  if (total <= kMostBytes) return files;
  return usage_error("the configuration and its files have {}, but systemd takes at most {}",
                     human_bytes(total), human_bytes(kMostBytes));
}

Result<void> write_unit_file(const UnitFile& file) {
  if (text_or_empty(file.path) == file.text) return {};
  std::error_code error;
  fs::create_directories(fs::path(file.path).parent_path(), error);
  if (!error) error = os::write_atomically(file.path, file.text);
  // systemd warns about a private unit file.
  if (!error) fs::permissions(file.path, fs::perms(0644), error);
  if (error) return command_error("cannot write {}: {}", file.path, error.message());
  fmt::print("Wrote {}\n", file.path);
  return {};
}

// Its variables would override later changes of the configuration.
Result<void> remove_old_recipe() {
  const auto drop_in = text_or_empty(kRecipeDropIn);
  if (drop_in.empty()) return {};
  ETCDMON_TRY(auto others, systemctl({"cat", kUnit}));
  if (const auto at = others.find(drop_in); at != std::string::npos)
    others.erase(at, drop_in.size());
  others += text_or_empty(std::string(app::kServiceConfigFile));
  std::error_code ignored;
  const bool is_removed = is_unused_recipe(drop_in, others) && fs::remove(kRecipeDropIn, ignored);
  fmt::print(fmt::runtime(is_removed ? "Removed {}, which is no longer needed.\n"
                                     : "Kept {}, since your own settings depend on it.\n"),
             kRecipeDropIn);
  return {};
}

Result<void> check_old_state() {
  std::error_code unknown;
  if (!fs::is_symlink(kStateDirectory, unknown) ||
      !is_old_state_mounted(text_or_empty("/proc/self/mounts"), text_or_empty("/etc/fstab")))
    return {};
  return command_error(
      "a disk is mounted at or below /var/lib/private/etcd-monitor, which the service no longer "
      "uses. Stop the service, replace the link /var/lib/etcd-monitor with that directory or disk, "
      "correct /etc/fstab, and run this command again");
}

// Only the Debian package does this when it is installed. The service of release 0.9.0 may be
// running as a dynamic user of the same name, which must not count as an existing one.
Result<void> create_user() {
  const auto done = doctor::output_of_program(
      {"env", "SYSTEMD_NSS_DYNAMIC_BYPASS=1", "systemd-sysusers", "etcd-monitor.conf"});
  return done ? Result<void>() : done.error();
}

void find_target(WritableDirectory& directory) {
  const auto resolve = [path = directory.path] {
    std::error_code unknown;
    return fs::weakly_canonical(path, unknown).string();
  };
  directory.target = async::call_within(kDiskAnswersWithin, resolve).value_or("");
}

// A disk that has failed or hangs is no reason to leave the clusters unwatched.
Result<void> give_to_service(const WritableDirectory& directory) {
  const auto create = [directory] { return create_writable(directory); };
  const auto owned = async::call_within(kDiskAnswersWithin, create)
                         .value_or(command_error("{} does not respond", directory.path));
  if (!owned && owned.error().code == ErrorCode::kInvalidArgument) return owned.error();
  if (!owned) {
    print_warning("backups will fail until the disk works: {}", owned.error().message);
    return {};
  }
  for (const auto& path : *owned) {
    Words chown{"chown", "--no-dereference", kOwner, path};
    // Earlier backups belong to root, or to the dynamic user of release 0.9.0.
    if (path != directory.path) chown.insert(chown.begin() + 1, "--recursive");
    // An NFS server may refuse this, and let the service write all the same.
    if (const auto done = doctor::output_of_program(chown); !done)
      print_warning("backups may fail: {}", done.error().message);
  }
  return {};
}

Result<void> prepare_host(const std::vector<WritableDirectory>& directories) {
  if (auto checked = check_old_state(); !checked) return checked;
  if (auto created = create_user(); !created) return created;
  for (const auto& directory : directories)
    if (auto given = give_to_service(directory); !given) return given;
  return {};
}

Result<void> install(const app::Loaded& loaded) {
  ETCDMON_TRY(const auto files, existing_files(files_to_hand_over(loaded)));
  auto directories = writable_directories(loaded.settings);
  for (auto& directory : directories) find_target(directory);
  const auto mounts = text_or_empty("/proc/self/mounts") + text_or_empty("/etc/fstab");
  ETCDMON_TRY(const auto units, unit_files(files, directories, mounts));
  if (auto ready = prepare_host(directories); !ready) return ready;
  for (const auto& file : units)
    if (auto written = write_unit_file(file); !written) return written;
  if (const auto done = systemctl({"daemon-reload"}); !done) return done.error();
  if (auto removed = remove_old_recipe(); !removed) return removed;
  // This also makes systemd read the unit files again.
  if (const auto done = systemctl({"enable", kUnit}); !done) return done.error();
  return {};
}

Result<void> restart_service(const char* verb) {
  // Earlier failures count against systemd's limit of starts. This fails if there were none.
  static_cast<void>(systemctl({"reset-failed", kUnit}));
  const auto done = systemctl({verb, kUnit});
  return done ? Result<void>() : done.error();
}

// The settings of the running service, from its copies. nullopt: they are unknown.
std::optional<app::Settings> running_settings(const doctor::SystemdUnit& unit) {
  const auto copy_of = [](std::string_view path) {
    return fmt::format("{}{}", kCredentials, credential_name(path));
  };
  if (unit.pid == 0 || !os::file_status(copy_of(app::kServiceConfigFile))) return std::nullopt;
  auto request = request_of(unit);
  request.read_file = [&copy_of](const std::string& path) {
    return config::read_file(os::file_status(copy_of(path)) ? copy_of(path) : path);
  };
  // The service has started with these files, so at most a deleted rule file is an issue.
  return app::load_settings(request).settings;
}

// The restarted service does not know the channels that it had before.
void announce_lost_coverage(const app::Settings& before, const app::Settings& after) {
  if (const auto lost = app::to_string(app::lost_coverage(before, after)); !lost.empty())
    print_warning("{}", lost);
  const auto notices = app::coverage_notices(before, after, SystemClock{}.now().wall);
  if (notices.empty()) return;
  Loop loop(1);
  net::OutboundTransport outbound(loop.get_executor());
  for (const auto& notice : notices) {
    const auto outcome = run_on(loop, app::send_notice(notice, outbound));
    if (!outcome.delivered())
      print_warning("{} could not be told: {}", notice.message.channel, outcome.why);
  }
}

// The service raises FileUnusable for them. systemd deletes the note when the service stops.
void note_file_problems(const std::string& problems) {
  const auto note = fs::path("/run/etcd-monitor") / app::kFileProblems;
  std::error_code failure;
  if (problems.empty())
    fs::remove(note, failure);
  else
    failure = os::write_atomically(note, problems, {.for_owner_of_parent = true});
  if (failure) print_warning("cannot write {}: {}", note.string(), failure.message());
}

// Leaves the unit files and the directories as they were applied: a disk may be missing just now.
Result<Exit> renew(const ApplyOptions& options) {
  const auto files = handed_files();
  if (std::ranges::all_of(files, [](const auto& file) { return file.copy == file.original; })) {
    note_file_problems({});
    return Exit::kOk;
  }
  const auto renewal = judge_renewal(files);
  ETCDMON_TRY(const auto unit, find_unit());
  const auto loaded = check_as_service(unit);
  const auto blocked = command_error(
      "a certificate was renewed, but {} has changes that are not applied yet: run "
      "`etcd-monitor service apply`",
      app::kServiceConfigFile);
  const bool is_blocked = renewal == Renewal::kBlocked;
  note_file_problems(loaded.issues.empty() && is_blocked ? blocked.message
                                                         : config::to_string(loaded.issues));
  if (renewal == Renewal::kNone) return Exit::kOk;
  if (is_blocked) return blocked;
  print_issues(loaded.issues);
  if (!loaded.issues.empty() && !options.force)
    return usage_error("nothing was changed, and the service keeps running");
  if (const auto done = restart_service("try-restart"); !done) return done.error();
  fmt::print("Restarted the service with the renewed certificate.\n");
  return Exit::kOk;
}

Result<Exit> apply(const ApplyOptions& options) {
  if (os::user_name() != "root") return command_error("run this command as root");
  if (options.if_renewed) return renew(options);
  ETCDMON_TRY(const auto unit, find_unit());
  const auto loaded = check_as_service(unit);
  for (const auto& warning : loaded.warnings) print_warning("{}", warning);
  print_issues(loaded.issues);
  if (loaded.config_file.empty())
    return usage_error("write it with `etcd-monitor config init --config={}`",
                       app::kServiceConfigFile);
  if (!loaded.issues.empty() && !options.force)
    return usage_error("nothing was changed{}",
                       unit.pid == 0 ? "; if the unit sets what is missing, add --force"
                                     : ", and the service keeps running");
  const auto before = loaded.issues.empty() ? running_settings(unit) : std::nullopt;
  if (const auto done = install(loaded); !done) return done.error();
  if (const auto done = restart_service("restart"); !done) return done.error();
  if (before) announce_lost_coverage(*before, loaded.settings);
  fmt::print("{} the service. Check that everything works:\n    etcd-monitor doctor\n",
             unit.pid == 0 ? "Started" : "Restarted");
  return Exit::kOk;
}

}  // namespace

}  // namespace service

Command service_command() {
  return {
      .name = "service",
      .summary = "set up or remove the systemd service, or apply a change to it",
      .examples = "  etcd-monitor service apply\n  etcd-monitor service remove\n",
      .subcommands = {
          {.name = "apply",
           .summary = "check the service's configuration, and start or restart the service with it",
           .action = service::apply,
           .about =
               "Checks /etc/etcd-monitor/config.yaml, has systemd pass every file that it names to "
               "the sandboxed service, gives the service its user and the backup directory, and "
               "enables and restarts the service. Also installs a timer "
               "that does the same after a certificate is renewed. Names each file that it "
               "changes.\n\nRun it as root, and again after each change. It needs systemd 247 or "
               "later.\n\nExit code 0: applied; 1: systemd or the permission is missing, or "
               "systemctl failed; 2: the configuration is invalid, and nothing was changed."},
          service::remove_command()}};
}

}  // namespace etcdmon::cli
