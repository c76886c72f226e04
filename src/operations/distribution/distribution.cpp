#include "distribution/distribution.hpp"

#include <algorithm>
#include <array>

#include <fmt/ranges.h>

#include "base/url.hpp"
#include "distribution/detail/known.hpp"

namespace etcdmon::distribution {

namespace {

// Its name exists only inside the containers, and the monitor uses a published port instead.
bool is_published_container(const model::MemberFacts& member) {
  if (!member.fallback || member.entry.peer_urls.empty()) return false;
  const auto name = split_url(member.entry.peer_urls.front()).host;
  const auto used = split_url(member.endpoint).host;
  return name.find_first_of(".:") == std::string_view::npos && name != "localhost" &&
         member.fallback_reason.find(name) != std::string::npos &&
         (used == "localhost" || used.starts_with("127."));
}

}  // namespace

std::span<const Distribution* const> all() {
  using namespace detail;
  static const std::array kAll{&openshift(), &rke2(),    &k3s(),    &talos(),       &kops(),
                               &kubeadm(),   &systemd(), &docker(), &statefulset(), &demo()};
  return kAll;
}

const Distribution& unknown() {
  static constexpr Distribution kUnknown{.name = {}, .note = "The command is for systemd."};
  return kUnknown;
}

const Distribution& find(std::string_view name) {
  const auto found = std::ranges::find(all(), name, &Distribution::name);
  return found == all().end() ? unknown() : **found;
}

std::string names() {
  std::vector<std::string_view> sorted;
  for (const auto* const each : all()) sorted.push_back(each->name);
  std::ranges::sort(sorted);
  return fmt::format("{}", fmt::join(sorted, ", "));
}

std::string describe_unknown(std::string_view name) {
  return fmt::format("unknown distribution \"{}\"; use one of {}", name, names());
}

// The pods of a StatefulSet are POD.SERVICE.NAMESPACE.svc.
const Distribution& find_by_peer_url(std::string_view url) {
  const auto host = split_url(url).host;
  const auto suffix = host.ends_with(".svc") ? host.size() - 4 : host.find(".svc.");
  const bool is_pod =
      suffix != std::string_view::npos && std::ranges::count(host.substr(0, suffix), '.') == 2;
  return is_pod ? detail::statefulset() : unknown();
}

const Distribution& find_by_addresses(const model::Observation& seen) {
  if (std::ranges::any_of(seen.members, is_published_container)) return detail::docker();
  const auto& members = seen.membership.members;
  if (members.empty() || members.front().peer_urls.empty()) return unknown();
  return find_by_peer_url(members.front().peer_urls.front());
}

const ContainerAccess* container_access(const Distribution& run_by) {
  if (&run_by == &detail::docker()) return &detail::docker_access();
  return &run_by == &detail::statefulset() ? &detail::statefulset_access() : nullptr;
}

std::string detail::static_pod_log(std::string_view pod, std::string_view container, int lines) {
  return fmt::format(R"sh(tail -n {} "$(ls -t /var/log/pods/{}-*/{}/*.log | head -n 1)")sh", lines,
                     pod, container);
}

std::string detail::end_process(std::string_view pattern) {
  return fmt::format(
      "for pid in $(pgrep -f {}); do kill $pid; timeout 20 tail --pid=$pid -f /dev/null || kill "
      "-KILL $pid; done",
      shell_word(pattern));
}

}  // namespace etcdmon::distribution
