// `ctl snapshot status` and `ctl snapshot restore`, which need no server.
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <future>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "async/run_on.hpp"
#include "async/subprocess.hpp"
#include "ctl/command_line/command_table.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/files/staged_data_dir.hpp"
#include "ctl/output/output_options.hpp"
#include "os/file.hpp"
#include "os/paths.hpp"
#include "snapshot/files/database.hpp"
#include "snapshot/files/snapshot_header.hpp"
#include "snapshot/key_log.hpp"
#include "snapshot/snapshot_contents.hpp"

namespace etcdmon::ctl {

namespace {

constexpr std::chrono::seconds kVersionTimeout{5};

// Prevents an endless loop: the `etcdctl` in PATH may be a script that calls this program.
constexpr const char* kRestoreMarker = "ETCD_MONITOR_CTL_RESTORES";

// etcdctl 3.6 and later cannot restore snapshots.
bool can_restore(const std::string& program) {
  Loop loop{1};
  async::Subprocess::Options version{.argv = {program, "version"}};
  version.environment = {{"ETCDCTL_API", "3"}};
  const auto result = run_on(
      loop,
      async::capture(std::move(version), {}, std::chrono::steady_clock::now() + kVersionTimeout));
  return result && (result->out.find("etcdctl version: 3.4") != std::string::npos ||
                    result->out.find("etcdctl version: 3.5") != std::string::npos);
}

std::string find_restore_program() {
  if (std::getenv(kRestoreMarker) != nullptr) return {};
  if (auto file = os::find_program("etcdutl"); !file.empty()) return file;
  const auto file = os::find_program("etcdctl");
  return !file.empty() && can_restore(file) ? file : std::string();
}

// `data_dir`: replaces that of the flags, unless it is empty.
async::Subprocess::Options restore_command(const std::string& program, const std::string& file,
                                           const FlagValues& flags, const std::string& data_dir) {
  // This program compares the checksum, or the user has asked not to compare it.
  async::Subprocess::Options options{
      .argv = {program, "snapshot", "restore", file, "--skip-hash-check"}};
  for (const auto& flag : find_command_spec("snapshot restore")->flags) {
    const bool is_replaced =
        flag.name == "skip-hash-check" || (flag.name == "data-dir" && !data_dir.empty());
    if (flags.is_set(flag.name) && !is_replaced)
      options.argv.push_back(fmt::format("--{}={}", flag.name, flags.text(flag.name)));
  }
  if (!data_dir.empty()) options.argv.push_back("--data-dir=" + data_dir);
  options.in = async::Stdio::inherit();
  options.environment = {{"ETCDCTL_API", "3"}, {kRestoreMarker, "1"}};
  return options;
}

// The tools up to 3.5 count every entry of every bucket, those from 3.6 on only existing keys,
// among them the marker of a raised revision.
SnapshotFile as_printed(const snapshot::SnapshotContents& contents, Compat compat) {
  return {.hash = contents.hash,
          .revision = contents.newest_entry,
          .total_keys = compat >= Compat::k3_6 ? contents.keys + int{contents.has_bump_marker}
                                               : contents.entries,
          .total_size = contents.size,
          .version = contents.storage_version};
}

// Unlike --file, these commands accept the database of a running member.
Result<snapshot::MappedDatabase> map_snapshot_argument(const std::string& path) {
  auto file = snapshot::map_database(path);
  if (file || file.error().code != ErrorCode::kFailedPrecondition) return file;
  fmt::print(stderr, "Warning: {} is in use by a running etcd, and may change while it is read.\n",
             path);
  ETCDMON_TRY(auto mapping, snapshot::MappedFile::open(path));
  return snapshot::MappedDatabase{std::move(mapping)};
}

// Follows every page, but does not read the values. Without a checksum, only parsing the entries
// shows damage to them.
Result<void> check_pages(std::string_view bytes, bool parses_entries) {
  if (parses_entries) {
    if (const auto log = snapshot::KeyLog::read(bytes); !log) return log.error();
  }
  ETCDMON_TRY(const auto file, snapshot::BoltFile::read(bytes));
  return file.visit(
      {[](std::string_view) { return Result<void>(); },
       [](std::string_view, std::string_view, std::string_view) { return Result<void>(); }});
}

Result<void> check_for_restore(const Request& request, std::string_view bytes) {
  const auto& path = request.arguments[0];
  const bool skips_hash = request.flags.on("skip-hash-check");
  if (const auto intact = check_pages(bytes, skips_hash); !intact)
    return with_context(intact.error(), path);
  if (skips_hash) return {};
  const auto kind = snapshot::check_database(bytes);
  if (!kind) return with_context(kind.error(), path);
  if (*kind == snapshot::DatabaseKind::kSnapshot) return {};
  return Error{ErrorCode::kFailedPrecondition,
               fmt::format("{} has no checksum; if it was copied from a data directory, use "
                           "--skip-hash-check",
                           path)};
}

// nullopt: etcd's tool must write to the final place, or refuse it in its own words.
std::optional<StagedDataDir> stage_restore(const FlagValues& flags) {
  // A write-ahead log on another disk cannot be moved into place together with the database.
  if (!flags.text("wal-dir").empty()) return std::nullopt;
  const auto data_dir = flags.text("data-dir");
  return StagedDataDir::make(data_dir.empty() ? flags.text("name") + ".etcd" : data_dir);
}

// The tool's messages are held back: it may report a success for a file that proves to be damaged.
void print_held_back(const std::filesystem::path& file, const StagedDataDir& stage,
                     std::FILE* stream) {
  constexpr std::size_t kMostBytes = 16U << 20U;
  const auto opened = os::File::open(file);
  if (opened)
    fmt::print(stream, "{}", stage.with_final_paths(opened->read_to_end(kMostBytes).value_or("")));
}

// etcd's tool copies the database, and only then syncs it. With this object, the disk works during
// the copying.
class EarlyWriteback {
 public:
  explicit EarlyWriteback(std::filesystem::path database)
      : running_(std::async(std::launch::async, &run, std::move(database), stop_.get_future())) {}
  EarlyWriteback(const EarlyWriteback&) = delete;
  EarlyWriteback& operator=(const EarlyWriteback&) = delete;
  ~EarlyWriteback() { stop_.set_value(); }

 private:
  static void run(const std::filesystem::path& database, const std::future<void>& stop) {
    constexpr std::chrono::milliseconds kInterval{10};
    while (stop.wait_for(kInterval) == std::future_status::timeout)
      if (const auto file = os::File::open(database)) os::start_writeback(*file);
  }

  std::promise<void> stop_;
  std::future<void> running_;  ///< its destructor waits
};

// For a file without a checksum.
bool is_truncated_snapshot(const std::string& path, std::string_view bytes, std::int64_t size) {
  std::error_code ignored;
  return std::ssize(bytes) == size && snapshot::has_snapshot_header(bytes) &&
         !std::filesystem::canonical(path, ignored).string().ends_with("/snap/db");
}

}  // namespace

Exit run_snapshot_status(const Request& request, Printer& printer) {
  if (request.arguments.size() != 1) {
    return bad_arguments("snapshot status requires exactly one argument");
  }
  const auto file = map_snapshot_argument(request.arguments[0]);
  if (!file) return failed(file.error());
  const auto compat = parse_compat(request.flags.text("compat"));
  if (!compat) return failed(compat.error());
  // The SHA-256 takes longer than everything else, so it has a thread of its own.
  auto checking = std::async(std::launch::async, &snapshot::check_database, file->mapping.bytes());
  const auto contents = snapshot::read_snapshot(file->mapping.bytes());
  if (!contents) return failed(with_context(contents.error(), request.arguments[0]));
  const auto kind = checking.get();
  if (!kind) return failed(with_context(kind.error(), request.arguments[0]));
  if (*kind == snapshot::DatabaseKind::kMember) {
    const auto& path = request.arguments[0];
    if (is_truncated_snapshot(path, file->mapping.bytes(), contents->size))
      return {ExitCode::kError, path + ": truncated: the SHA-256 at its end is missing"};
    fmt::print(stderr, "Warning: {} is a member's database file, which has no checksum.\n", path);
  }
  printer.print(as_printed(*contents, *compat));
  return printed(printer);
}

// Leaves the restore itself to etcd's own tool. If that can write to a temporary place, it runs
// while the file is checked.
Exit run_snapshot_restore(const Request& request, Printer& /*printer*/) {
  if (request.arguments.size() != 1) {
    return bad_arguments("snapshot restore requires exactly one argument");
  }
  const auto& flags = request.flags;
  if ((flags.number("bump-revision") > 0) != flags.on("mark-compacted")) {
    return bad_arguments("--mark-compacted required if --revision-bump > 0");
  }
  const auto file = map_snapshot_argument(request.arguments[0]);
  if (!file) return failed(file.error());
  const auto program = find_restore_program();
  const auto& source = file->unpacked ? *file->unpacked : request.arguments[0];
  auto stage = program.empty() ? std::nullopt : stage_restore(flags);
  Loop loop{1};
  std::optional<Result<async::Subprocess>> tool;
  std::optional<EarlyWriteback> writeback;
  if (stage) {
    writeback.emplace(stage->path() / "member/snap/db");
    auto command = restore_command(program, source, flags, stage->path().string());
    command.out = async::Stdio::file(stage->temporary_file("out").string());
    command.err = async::Stdio::file(stage->temporary_file("err").string());
    tool = async::Subprocess::start(loop.get_executor(), std::move(command));
  }
  if (const auto valid = check_for_restore(request, file->mapping.bytes()); !valid)
    return failed(valid.error());
  if (program.empty()) {
    return failed({ErrorCode::kUnavailable,
                   "the file is valid, but to restore it, etcdutl (etcd 3.5 and later) or etcdctl "
                   "3.4 or 3.5 must be in PATH"});
  }
  fmt::print(stderr, "The file is valid. Restoring it with {}.\n", program);
  if (!tool)
    tool =
        async::Subprocess::start(loop.get_executor(), restore_command(program, source, flags, {}));
  if (!*tool) return failed(tool->error());
  const auto status = run_on(loop, (*tool)->wait());
  writeback.reset();
  if (stage) {
    print_held_back(stage->temporary_file("out"), *stage, stdout);
    print_held_back(stage->temporary_file("err"), *stage, stderr);
  }
  if (!stage || !status.ok()) return {static_cast<ExitCode>(status.code)};
  const auto committed = stage->commit();
  return committed ? Exit{} : failed(committed.error());
}

}  // namespace etcdmon::ctl
