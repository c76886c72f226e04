#include "backup/distribution/container_volume.hpp"

#include <fmt/format.h>

#include "backup/distribution/common_steps.hpp"

namespace etcdmon::backup {

namespace {

// etcd refuses a data directory that has both `member` and `proxy`. With `proxy` alone, 3.6 and
// later exit too, and earlier releases fail to create the directory of a v2 proxy in its place.
constexpr std::string_view kBlockingFile = "proxy";

}  // namespace

std::string block_start(const DataDirectory& data) {
  return "touch " + data.file(kBlockingFile);
}

std::string unblock_start(const DataDirectory& data) {
  return "rm -f " + data.file(kBlockingFile);
}

std::string unblock_if_complete(const DataDirectory& data) {
  return fmt::format("[ ! -d {} ] || {}", data.member(), unblock_start(data));
}

// Debian's BusyBox lacks flock. NFS grants only shared locks on a file that is open for reading.
std::string require_unlocked(const DataDirectory& data) {
  return require(
      fmt::format("[ ! -e {0} ] || ! command -v flock >/dev/null || flock -s -n {0} true",
                  data.database()),
      "etcd is still running: its database is locked.");
}

// The copies keep the owner and the mode, and get their names only when they are complete.
std::vector<std::string> store_member_id(const DataDirectory& data,
                                         std::optional<MemberId> restored) {
  const auto file = data.file("member_id");
  const auto draft = data.file("member_id.new");
  const auto keep = fmt::format(
      "[ ! -s {0} ] || [ ! -d {2} ] || [ -e {2}/member_id ] || {{ cp -p {0} {1} && sync {1} && mv "
      "{1} {2}/member_id; }}",
      file, draft, data.old_data());
  if (!restored) return {keep, "rm -f " + file};
  // An image may create the file after the first start. It then has the new ID already.
  const auto is_current = fmt::format("grep -qsx {} {}", to_hex(*restored), file);
  return {fmt::format("{} || {}", is_current, keep),
          fmt::format("{0} || [ ! -s {1} ] || {{ cp -p {1} {2} && echo {3} >{2} && sync {2} && mv "
                      "{2} {1}; }}",
                      is_current, file, draft, to_hex(*restored))};
}

std::vector<std::string> bring_back_member_id(const DataDirectory& data,
                                              std::optional<MemberId> restored) {
  const auto file = data.file("member_id");
  std::vector lines{
      fmt::format("[ ! -e {0} ] || mv -f {0} {1}", data.file("member/member_id"), file),
      "rm -f " + data.file("member_id.new")};
  if (restored)
    lines.push_back(fmt::format("! grep -qsx {0} {1} || rm {1}", to_hex(*restored), file));
  return lines;
}

}  // namespace etcdmon::backup
