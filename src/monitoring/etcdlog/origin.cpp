#include "etcdlog/origin.hpp"

#include <algorithm>
#include <filesystem>

#include <fmt/ranges.h>
#include <re2/re2.h>

namespace etcdmon::etcdlog {

namespace {

using PathParts = std::vector<std::string>;

// Empty: the kubelet did not name this file.
std::string pod_of_file(const std::string& path) {
  // NAMESPACE_POD_UID/CONTAINER/0.log, and the links POD_NAMESPACE_CONTAINER-ID.log to them.
  static const RE2 kPods(R"((?:^|/)[^/_]+_([^/_]+)_[-0-9a-f]+/[^/]+/\d+\.log[^/]*$)", RE2::Latin1);
  static const RE2 kLinks(R"((?:^|/)([^/_]+)_[^/_]+_[^/_]+-[0-9a-f]{64}\.log$)", RE2::Latin1);
  std::string pod;
  if (!RE2::PartialMatch(path, kPods, &pod)) RE2::PartialMatch(path, kLinks, &pod);
  return pod;
}

PathParts parts_of_log(const std::string& file) {
  auto path = std::filesystem::path(file).lexically_normal().string();
  // What rotation adds, from the right: "etcd-20260301.log.2.gz". Other numbers belong to the name:
  // "etcd-1.log", "10.0.0.1.log".
  static const RE2 kCompressed(R"(\.(gz|xz|zst|bz2|lz4)$)", RE2::Latin1);
  static const RE2 kExtension(R"(\.(log|txt|json|out)([-.][-.\d]*|\.old)?$)", RE2::Latin1);
  static const RE2 kDate(R"([-_.]20\d\d-?\d\d-?\d\d([-T_][-.:\d]+)?$)", RE2::Latin1);
  static const RE2 kNumber(R"(([A-Za-z][^/.]*)\.\d+$)", RE2::Latin1);
  RE2::Replace(&path, kCompressed, "");
  if (!RE2::Replace(&path, kExtension, "")) RE2::Replace(&path, kNumber, "\\1");
  RE2::Replace(&path, kDate, "");
  PathParts parts;
  for (const auto& part : std::filesystem::path(path).relative_path())
    parts.push_back(part.string());
  return parts;
}

// Leaves at least one part of each path.
void remove_common_beginning(std::vector<PathParts>& logs) {
  const auto first = logs.front();
  auto common = std::ssize(first);
  for (const auto& log : logs) {
    const auto same = std::ranges::mismatch(log, first).in1 - log.begin();
    common = std::min({common, same, std::max<std::ptrdiff_t>(std::ssize(log) - 1, 0)});
  }
  for (auto& log : logs) log.erase(log.begin(), log.begin() + common);
}

std::string_view peer_url_in(std::string_view line) {
  return quoted_after(line, "\"initial-advertise-peer-urls\":[\"");
}

}  // namespace

std::vector<std::string> members_of_files(std::span<const std::string> paths) {
  std::vector<PathParts> logs;
  for (const auto& path : paths) {
    const auto pod = pod_of_file(path);
    logs.push_back(pod.empty() ? parts_of_log(path) : PathParts{pod});
  }
  if (std::ranges::all_of(logs, [&](const auto& log) { return log == logs.front(); }))
    return std::vector<std::string>(paths.size());
  // First at the beginning, then at the end.
  for (int side = 0; side < 2; ++side) {
    remove_common_beginning(logs);
    for (auto& log : logs) std::ranges::reverse(log);
  }
  std::vector<std::string> members;
  members.reserve(logs.size());
  for (const auto& log : logs) members.push_back(fmt::format("{}", fmt::join(log, "/")));
  return members;
}

std::string_view peer_host_in(std::string_view line) {
  // Only names and addresses, since the host becomes part of a command.
  static const RE2 kHost(R"(https?://\[?([0-9A-Za-z][-.:\w]{0,252}?)\]?:\d+)", RE2::Latin1);
  const auto url = peer_url_in(line);
  re2::StringPiece host;
  if (!RE2::FullMatch({url.data(), url.size()}, kHost, &host)) return {};
  return {host.data(), host.size()};
}

void DistributionEvidence::add_prefix(const LogLine& line) {
  if (line.from_compose) by_prefix_.insert("docker");
  if (line.process == "k3s") by_prefix_.insert("k3s");
  if (line.process == "etcd" ||
      (line.process == "systemd" && line.text.find(" etcd.service") != std::string_view::npos))
    by_prefix_.insert("systemd");
}

void DistributionEvidence::add_settings(std::string_view line) {
  for (const auto* const each : distribution::all()) {
    const auto authority = each->client.ca_file;
    if (!authority.empty() && line.find(authority) != std::string_view::npos)
      by_settings_.insert(each->name);
  }
  const auto name = distribution::find_by_peer_url(peer_url_in(line)).name;
  if (!name.empty()) by_settings_.insert(name);
}

const distribution::Distribution& DistributionEvidence::result() const {
  // A systemd service may use the certificates of kubeadm.
  const auto& names = by_prefix_.empty() ? by_settings_ : by_prefix_;
  return names.size() == 1 ? distribution::find(*names.begin()) : distribution::unknown();
}

}  // namespace etcdmon::etcdlog
