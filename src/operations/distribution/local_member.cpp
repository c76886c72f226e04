#include "distribution/local_member.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include "base/integer_text.hpp"
#include "base/split.hpp"
#include "base/trim.hpp"
#include "config/encoding.hpp"
#include "config/yaml.hpp"
#include "distribution/detail/known.hpp"
#include "distribution/presets.hpp"

namespace etcdmon::distribution {

namespace {

using Found = Result<std::optional<LocalMember>>;

// Without its quotes, and without a comment after it.
std::string_view unquoted_value(std::string_view text) {
  if (text.starts_with('"') || text.starts_with('\''))
    return text.substr(1, text.find(text.front(), 1) - 1);
  return trim(text.substr(0, std::min(text.find(" #"), text.find("\t#"))));
}

// The last value of a variable in an environment file. Empty: there is none.
std::string_view value_of_variable(std::string_view name, std::string_view text) {
  constexpr std::string_view kExport = "export ";
  std::string_view value;
  for (auto line : split_at(text, "\n")) {
    line = trim(line);
    if (line.starts_with(kExport)) line.remove_prefix(kExport.size());
    const auto equals = line.find('=');
    if (equals != std::string_view::npos && trim(line.substr(0, equals)) == name)
      value = unquoted_value(trim(line.substr(equals + 1)));
  }
  return value;
}

void add_scalars(const config::Node& node, std::vector<std::string_view>& scalars) {
  if (node.children.empty()) scalars.emplace_back(node.text);
  for (const auto& child : node.children) add_scalars(child, scalars);
}

// The value follows the flag in the same item of a list or in the next one, and a variable's value
// follows its name. Empty: there is none, or the manifest is invalid.
std::string election_timeout_of_pod(std::string_view manifest) {
  constexpr std::string_view kFlag = "--election-timeout=";
  const auto pod = config::parse_yaml(manifest);
  std::vector<std::string_view> scalars;
  if (pod) add_scalars(*pod, scalars);
  std::string_view value;
  std::string_view previous;
  for (const auto scalar : scalars) {
    if (scalar.starts_with(kFlag)) value = unquoted_value(scalar.substr(kFlag.size()));
    if (previous == "--election-timeout" || previous == "ETCD_ELECTION_TIMEOUT") value = scalar;
    previous = scalar;
  }
  return std::string(value);
}

// etcd does not start with more than 50 s.
std::optional<std::chrono::milliseconds> election_timeout_in(std::string_view text) {
  const auto number = parse_integer<int>(text);
  if (!number || *number < 50 || *number > 50'000) return std::nullopt;
  return std::chrono::milliseconds(*number);
}

Found absent_or_unreadable(const Error& error) {
  if (error.code == ErrorCode::kNotFound) return std::optional<LocalMember>();
  return error;
}

// The names of the certificates contain the host's name in the Ansible inventory, so only this
// file tells them. Its template is roles/etcd/templates/etcd.env.j2.
Found find_kubespray(const ReadFile& read_file) {
  const auto file = read_file("/etc/etcd.env");
  if (!file) return absent_or_unreadable(file.error());
  const auto text = config::decode_text(*file);
  LocalMember member{
      .installer = "Kubespray",
      .distribution = detail::systemd().name,
      .ca_file = std::string(value_of_variable("ETCDCTL_CACERT", text)),
      .cert_file = std::string(value_of_variable("ETCDCTL_CERT", text)),
      .key_file = std::string(value_of_variable("ETCDCTL_KEY", text)),
      .election_timeout = election_timeout_in(value_of_variable("ETCD_ELECTION_TIMEOUT", text))};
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
  if (const auto pod = read_file("/etc/kubernetes/manifests/etcd.yaml")) {
    // With an external etcd, kubeadm writes no such manifest.
    member->distribution = detail::kubeadm().name;
    member->election_timeout =
        election_timeout_in(election_timeout_of_pod(config::decode_text(*pod)));
  }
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
