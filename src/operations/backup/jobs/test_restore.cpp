#include "backup/jobs/test_restore.hpp"

#include <chrono>
#include <filesystem>
#include <sstream>
#include <utility>

#include <fmt/format.h>

#include "async/keep_value.hpp"
#include "async/subprocess.hpp"
#include "async/with_cleanup.hpp"
#include "backup/jobs/one_time_certificate.hpp"
#include "backup/restore/verification.hpp"
#include "etcd/endpoint_connection.hpp"
#include "etcd/kv.hpp"
#include "launcher/etcd_binary.hpp"
#include "launcher/failure_line.hpp"
#include "launcher/local_etcd.hpp"
#include "launcher/scratch_dir.hpp"
#include "model/etcd_release.hpp"
#include "net/endpoint.hpp"
#include "net/resolver.hpp"
#include "os/paths.hpp"
#include "os/permissions.hpp"
#include "os/platform.hpp"
#include "snapshot/bolt_file.hpp"
#include "snapshot/snapshot_contents.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::backup {

namespace {

using namespace std::chrono_literals;
using State = Verification::State;
using std::chrono::steady_clock;

// The programs of one minor release of etcd.
struct RestoreTools {
  launcher::EtcdBinary etcd{};
  std::string restore{};  // etcdutl; of 3.4 etcdctl
};

Task<std::optional<Verification>> restore_files(const RestoreTools& tools, std::string file,
                                                std::string data_dir, Deadline deadline) {
  // The member never contacts its own peer URL. check_file() has compared the checksum, which a
  // member/snap/db does not have.
  async::Subprocess::Options options{
      .argv = {tools.restore, "snapshot", "restore", std::move(file), "--data-dir=" + data_dir,
               "--skip-hash-check", "--name=restored",
               "--initial-cluster=restored=https://127.0.0.1:1",
               "--initial-advertise-peer-urls=https://127.0.0.1:1"},
      .unset = {"ETCDCTL_*"},
      .environment = {{"ETCDCTL_API", "3"}}};
  const auto result = co_await async::capture(std::move(options), {}, deadline);
  if (!result) co_return not_verified(result.error().message);
  if (result->status.ok()) co_return std::nullopt;
  std::istringstream output(result->err.empty() ? result->out : result->err);
  const auto line = launcher::failure_line(output);
  co_return judge_tool_failure(fmt::format("{} snapshot restore: {}",
                                           std::filesystem::path(tools.restore).filename().string(),
                                           line.empty() ? to_string(result->status) : line));
}

// What the restored member answers.
struct RestoredData {
  std::int64_t revision = 0;
  std::int64_t keys = 0;
  etcd::HashKvReply hash{};
  SteadyTime first_read{};
};

Task<Result<RestoredData>> read_restored(etcd::Client& client, std::int64_t revision,
                                         Deadline deadline) {
  etcd::GetOptions all{.range = etcd::KeyRange::all(), .revision = revision, .count_only = true};
  const auto range = co_await etcd::Kv(client).get(std::move(all), deadline);
  if (!range) co_return range.error();
  RestoredData data{.revision = range->header().revision(),
                    .keys = range->count(),
                    .first_read = steady_clock::now()};
  auto hash = co_await client.hash_kv(revision, deadline);
  // HashKV rejects the compacted revision, even if it is the latest.
  if (!hash && hash.error().code == ErrorCode::kOutOfRange)
    hash = co_await client.hash_kv(0, deadline);
  if (!hash) co_return hash.error();
  data.hash = *std::move(hash);
  co_return data;
}

Verification compare_restored(const RestoreTest& test, const RestoredData& data) {
  const auto& expected = test.backup;
  if (auto fault = judge_restored_keys(expected, data.revision, data.keys))
    return *std::move(fault);
  const auto file = snapshot::MappedFile::open(test.file);
  if (!file) return not_verified(file.error().message);
  const auto hash = snapshot::kv_hash(file->bytes(), expected.revision, data.hash.compact_revision);
  return judge_restored_hash(hash, data.hash.hash);
}

Task<Verification> query_restored(const RestoreTest& test, const launcher::LocalEtcd& server,
                                  const launcher::LocalEtcd::Tls& tls, SteadyTime started,
                                  Deadline deadline) {
  const auto endpoint = net::parse_endpoint(server.member(0).client_url);
  auto context = net::TlsContext::client(
      {.ca_file = tls.ca, .cert_file = tls.client_cert, .key_file = tls.client_key});
  if (!endpoint || !context) co_return not_verified("cannot connect to the restored etcd");
  const auto executor = co_await async::this_executor();
  net::Resolver resolver(executor);
  etcd::EndpointConnection connection(
      executor, resolver, {.endpoint = *endpoint, .tls = *std::move(context)}, Logger{});
  std::optional<Result<RestoredData>> answer;
  auto reading = read_restored(connection.client(), test.backup.revision, deadline);
  co_await async::with_cleanup(async::keep_value(std::move(reading), answer), connection.close());
  const auto& data = *answer;
  if (!data) co_return judge_read_error(data.error());
  auto result = compare_restored(test, *data);
  if (result.state == State::kRestored) result.restore_time = data->first_read - started;
  co_return result;
}

Task<Verification> start_and_compare(const RestoreTest& test, const RestoreTools& tools,
                                     Deadline deadline) {
  auto scratch =
      launcher::ScratchDir::make(test.scratch_directory, launcher::ScratchDir::Fate::kRemove);
  if (!scratch) co_return not_verified(scratch.error().message);
  const auto tls = make_one_time_certificate(scratch->path());
  if (!tls) co_return not_verified(tls.error().message);
  const auto started = steady_clock::now();
  const auto data_dir = (scratch->path() / "data").string();
  auto failure = co_await restore_files(tools, test.file, data_dir, deadline);
  if (failure) co_return *std::move(failure);

  const auto executor = co_await async::this_executor();
  launcher::LocalEtcd server(executor, {.binary = tools.etcd,
                                        .members = 1,
                                        .parent_directory = scratch->path().string(),
                                        .flags = {{"data-dir", data_dir}, {"name", "restored"}},
                                        .tls = *tls,
                                        .quota_bytes = quota_for_verification(test.backup)});
  const auto ready = co_await server.start(deadline);
  if (!ready) co_return judge_tool_failure(ready.error().message);
  auto result = co_await query_restored(test, server, *tls, started, deadline);
  co_await server.stop_all(5s);
  co_return result;
}

// The file itself, before etcd's tools read it. nullopt: it is as it was written.
std::optional<Verification> check_file(RestoreTest& test) {
  const auto file = test.contents ? Result<DatabaseFile>(*test.contents)
                                  : read_database_file(test.file, Accept::kAnyDatabase);
  if (auto fault = judge_file(test.backup, test.file, file)) return fault;
  test.backup = expected_from_file(test.backup, file->record);
  return std::nullopt;
}

// Searches `directories`, then those in PATH. nullopt: this minor release is not there.
Task<std::optional<RestoreTools>> find_restore_tools(std::vector<std::string> directories,
                                                     std::string version, Deadline deadline) {
  for (auto& directory : os::program_directories()) directories.push_back(std::move(directory));
  const auto wanted = model::minor_release(version);
  for (const auto& directory : directories) {
    auto etcd = co_await launcher::query_etcd(directory, deadline);
    if (!etcd || model::minor_release(etcd->version) != wanted) continue;
    const auto folder = std::filesystem::path(etcd->etcd).parent_path();
    auto restore = etcd->at_least(3, 5) ? (folder / "etcdutl").string() : etcd->etcdctl;
    if (!os::is_executable(restore)) continue;
    co_return RestoreTools{*std::move(etcd), std::move(restore)};
  }
  co_return std::nullopt;
}

}  // namespace

Task<Verification> restore_and_compare(RestoreTest test, Deadline deadline) {
  if (auto fault = check_file(test)) co_return *std::move(fault);
  if (!os::supports(os::kRestoreTest)) co_return not_verified(os::refusal(os::kRestoreTest));
  const auto version = model::minor_release(test.backup.etcd_version);
  if (version.empty()) co_return not_verified("its etcd version is unknown");
  const auto tools = co_await find_restore_tools(test.etcd_dirs, version, deadline);
  if (!tools) co_return not_verified(std::string(kNeedsEtcd) + version);
  if (!test.space) co_return not_verified(test.space.error().message);
  co_return co_await start_and_compare(test, *tools, deadline);
}

Task<bool> has_restore_tools(std::vector<std::string> etcd_dirs, std::string version,
                             Deadline deadline) {
  const auto tools =
      co_await find_restore_tools(std::move(etcd_dirs), std::move(version), deadline);
  co_return tools.has_value();
}

}  // namespace etcdmon::backup
