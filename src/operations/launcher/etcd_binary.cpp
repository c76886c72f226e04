#include "launcher/etcd_binary.hpp"

#include <cstdlib>
#include <filesystem>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "async/subprocess.hpp"
#include "os/paths.hpp"
#include "os/permissions.hpp"

namespace etcdmon::launcher {

namespace fs = std::filesystem;

namespace {

constexpr const char* kFetched = ".deps/etcd-3.5/usr/bin/etcd";

// "etcd Version: 3.4.23\nGit SHA: …"
bool read_version(std::string_view text, EtcdBinary& binary) {
  constexpr std::string_view kIntro = "etcd Version: ";
  const auto start = text.find(kIntro);
  if (start == std::string_view::npos) return false;
  text.remove_prefix(start + kIntro.size());
  binary.version = text.substr(0, text.find('\n'));
  return std::sscanf(binary.version.c_str(), "%d.%d", &binary.major, &binary.minor) == 2;
}

}  // namespace

Task<Result<EtcdBinary>> query_etcd(std::string path, Deadline deadline) {
  EtcdBinary binary;
  std::error_code ignored;
  const fs::path program =
      fs::is_directory(path, ignored) ? fs::path(path) / "etcd" : fs::path(path);
  if (!os::is_executable(program)) {
    co_return Error{ErrorCode::kNotFound, fmt::format("etcd not found at {}", program.string())};
  }
  binary.etcd = fs::absolute(program).lexically_normal().string();
  binary.etcdctl = (fs::path(binary.etcd).parent_path() / "etcdctl").string();
  if (!os::is_executable(binary.etcdctl)) {
    co_return Error{ErrorCode::kNotFound, fmt::format("etcdctl not found next to {}", binary.etcd)};
  }
  async::Subprocess::Options options;
  options.argv = {binary.etcd, "--version"};
  options.unset = {"ETCD_*"};
  auto output = co_await async::capture(std::move(options), "", deadline);
  if (!output) co_return output.error();
  if (!output->status.ok() || !read_version(output->out, binary)) {
    co_return Error{ErrorCode::kFailedPrecondition,
                    fmt::format("unexpected output from {} --version", binary.etcd)};
  }
  co_return binary;
}

Task<Result<EtcdBinary>> find_etcd(Deadline deadline) {
  // A version that was requested by name is used or refused, never replaced.
  if (const char* chosen = std::getenv("ETCD_BIN"); chosen != nullptr && *chosen != '\0')
    co_return co_await query_etcd(chosen, deadline);
  if (auto found = os::find_program("etcd"); !found.empty())
    co_return co_await query_etcd(std::move(found), deadline);
  if (os::is_executable(kFetched)) co_return co_await query_etcd(kFetched, deadline);
  co_return Error{ErrorCode::kNotFound, "etcd not found in $ETCD_BIN, PATH or .deps/etcd-3.5"};
}

}  // namespace etcdmon::launcher
