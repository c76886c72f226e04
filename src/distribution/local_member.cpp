#include "distribution/local_member.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "base/trim.hpp"
#include "distribution/detail/known.hpp"
#include "distribution/presets.hpp"

namespace etcdmon::distribution {

namespace {

using Found = Result<std::optional<LocalMember>>;

// The rest of the last line that starts with `prefix`, without quotes. Empty: there is none.
std::string_view value_after(std::string_view prefix, std::string_view text) {
  std::string_view value;
  while (!text.empty()) {
    const auto end = std::min(text.find('\n'), text.size());
    const auto line = trim(text.substr(0, end));
    if (line.starts_with(prefix)) value = trim(line.substr(prefix.size()), " \"'");
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return value;
}

// etcd does not start with more than 50 s.
std::optional<std::chrono::milliseconds> election_timeout_in(std::string_view text) {
  int number = 0;
  const auto* const end = text.data() + text.size();
  const auto [last, error] = std::from_chars(text.data(), end, number);
  if (error != std::errc{} || last != end || number < 50 || number > 50'000) return std::nullopt;
  return std::chrono::milliseconds(number);
}

Found absent_or_unreadable(const Error& error) {
  if (error.code == ErrorCode::kNotFound) return std::optional<LocalMember>();
  return error;
}

// The names of the certificates contain the host's name in the Ansible inventory, so only this
// file tells them. Its template is roles/etcd/templates/etcd.env.j2.
Found find_kubespray(const ReadFile& read_file) {
  const auto text = read_file("/etc/etcd.env");
  if (!text) return absent_or_unreadable(text.error());
  LocalMember member{
      .installer = "Kubespray",
      .distribution = detail::systemd().name,
      .ca_file = std::string(value_after("ETCDCTL_CACERT=", *text)),
      .cert_file = std::string(value_after("ETCDCTL_CERT=", *text)),
      .key_file = std::string(value_after("ETCDCTL_KEY=", *text)),
      .election_timeout = election_timeout_in(value_after("ETCD_ELECTION_TIMEOUT=", *text))};
  if (member.ca_file.empty() || member.cert_file.empty() || member.key_file.empty())
    return std::optional<LocalMember>();
  return std::optional(std::move(member));
}

// The CA alone is no evidence: control-plane nodes also have that of an external etcd.
Found find_by_certificate(const Distribution& run_by, std::string_view installer,
                          const ReadFile& read_file) {
  const auto& client = run_by.client;
  if (const auto text = read_file(std::string(client.cert_file)); !text)
    return absent_or_unreadable(text.error());
  return std::optional(LocalMember{
      .installer = installer,
      .distribution = find_preset(run_by.name)->may_be_external ? std::string_view() : run_by.name,
      .ca_file = std::string(client.ca_file),
      .cert_file = std::string(client.cert_file),
      .key_file = std::string(client.key_file)});
}

Found find_kubeadm(const ReadFile& read_file) {
  ETCDMON_TRY(auto member, find_by_certificate(detail::kubeadm(), "kubeadm", read_file));
  if (!member) return member;
  if (const auto pod = read_file("/etc/kubernetes/manifests/etcd.yaml"))
    member->election_timeout = election_timeout_in(value_after("- --election-timeout=", *pod));
  return member;
}

Found find_rke2(const ReadFile& read_file) {
  return find_by_certificate(detail::rke2(), "RKE2", read_file);
}

Found find_k3s(const ReadFile& read_file) {
  return find_by_certificate(detail::k3s(), "k3s", read_file);
}

}  // namespace

Result<std::optional<LocalMember>> find_local_member(const ReadFile& read_file) {
  std::optional<Error> unreadable;
  // Kubespray runs kubeadm, so its hosts may have the files of both.
  for (const auto search : std::array{&find_kubespray, &find_rke2, &find_k3s, &find_kubeadm}) {
    auto found = search(read_file);
    if (found && found->has_value()) return found;
    if (!found && !unreadable) unreadable = found.error();
  }
  if (unreadable) return *unreadable;
  return std::optional<LocalMember>();
}

}  // namespace etcdmon::distribution
