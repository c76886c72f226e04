#include <map>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "app/load_settings.hpp"
#include "distribution/local_member.hpp"

namespace etcdmon::app {
namespace {

using HostFiles = std::map<std::string, std::string>;

config::ReadFile host_with(HostFiles files) {
  return [files = std::move(files)](const std::string& path) -> Result<std::string> {
    const auto found = files.find(path);
    if (found == files.end()) return Error{ErrorCode::kNotFound, "no " + path};
    if (found->second == "only for root") return Error{ErrorCode::kPermissionDenied, path};
    return found->second;
  };
}

// "DISTRIBUTION|CERTIFICATE|METRICS|ELECTION TIMEOUT|MAX BODY" of the first cluster.
std::string implied_settings(const HostFiles& files, std::vector<std::string> flags) {
  const auto loaded = load_settings({std::move(flags), {}, host_with(files)});
  if (!loaded.issues.empty()) return config::to_string(loaded.issues);
  const auto& cluster = loaded.settings.clusters.front();
  const auto& monitoring = loaded.settings.monitoring;
  return fmt::format("{}|{}|{}|{}|{}", cluster.distribution, cluster.tls.cert_file,
                     cluster.metrics_url, format_duration(monitoring.election_timeout),
                     format_bytes(monitoring.max_body));
}

TEST(DistributionDefaults, FollowFromTheFilesOfTheHost) {
  const std::string kubeadm = "/etc/kubernetes/pki/etcd/healthcheck-client.crt";
  const std::string k3s = "/var/lib/rancher/k3s/server/tls/etcd/client.crt";
  const std::string rke2 = "/var/lib/rancher/rke2/server/tls/etcd/client.crt";
  const std::string env =
      "ETCD_ELECTION_TIMEOUT=5000\n#ETCDCTL_CERT=/old.pem\nETCDCTL_CACERT=/ssl/ca.pem\n"
      "ETCDCTL_KEY=/ssl/admin-n1-key.pem\r\nETCDCTL_CERT=\"/ssl/admin-n1.pem\"";
  const struct {
    HostFiles files;
    std::vector<std::string> flags;
    std::string expected;
  } table[] = {
      {{}, {}, "|||1s|16MiB"},
      {{{kubeadm, ""}}, {}, "|" + kubeadm + "||1s|16MiB"},
      {{{kubeadm, ""}, {"/etc/kubernetes/manifests/etcd.yaml", "    - --election-timeout=2500\n"}},
       {},
       "kubeadm|" + kubeadm + "||2.5s|16MiB"},
      {{{"/etc/kubernetes/pki/etcd/ca.crt", ""}}, {}, "|||1s|16MiB"},
      {{{k3s, ""}}, {}, "k3s|" + k3s + "|http://{host}:2381/metrics|5s|64MiB"},
      {{{rke2, ""}}, {}, "rke2|" + rke2 + "|http://{host}:2381/metrics|5s|16MiB"},
      {{{k3s, "only for root"}}, {}, "|||1s|16MiB"},
      {{{k3s, ""}}, {"--endpoints=other:2379"}, "|||1s|16MiB"},
      {{{k3s, ""}},
       {"--cert=own.crt", "--key=own.key", "--election-timeout=1s",
        "--metrics-url=http://{host}:1"},
       "k3s|own.crt|http://{host}:1|1s|64MiB"},
      {{{"/etc/etcd.env", env}, {kubeadm, ""}}, {}, "systemd|/ssl/admin-n1.pem||5s|16MiB"},
      {{{"/etc/etcd.env", env}}, {"--election-timeout=2s"}, "systemd|/ssl/admin-n1.pem||2s|16MiB"},
      {{{"/etc/etcd.env", env + "\nETCD_ELECTION_TIMEOUT=99999999999"}},
       {},
       "systemd|/ssl/admin-n1.pem||1s|16MiB"},
      {{{"/etc/etcd.env", "ETCD_NAME=m1\nETCD_ELECTION_TIMEOUT=5000\n"}}, {}, "|||1s|16MiB"}};
  for (const auto& [files, flags, expected] : table)
    EXPECT_EQ(implied_settings(files, flags), expected);
}

TEST(DistributionDefaults, DoNotDependOnLineEndsQuotesOrComments) {
  const std::string kubeadm = "/etc/kubernetes/pki/etcd/healthcheck-client.crt";
  for (const std::string_view end : {"\n", "\r\n", "\r"}) {
    for (const std::string_view item :
         {"--election-timeout=2500", "\"--election-timeout=2500\"", "'--election-timeout=2500'",
          "--election-timeout=\"2500\"", "--election-timeout=2500  # slow disks"}) {
      const auto pod = fmt::format(
          "spec:{0}  containers:{0}  - command:{0}    - etcd{0}    - {1}{0}"
          "    # - --election-timeout=9000{0}",
          end, item);
      EXPECT_EQ(implied_settings({{kubeadm, ""}, {"/etc/kubernetes/manifests/etcd.yaml", pod}}, {}),
                "kubeadm|" + kubeadm + "||2.5s|16MiB")
          << pod;
    }
    for (const std::string_view value : {"2500", " 2500 # slow disks", "\"2500\" # slow disks"}) {
      const auto env = fmt::format(
          "\uFEFFETCD_ELECTION_TIMEOUT={1}{0}ETCDCTL_CACERT=/ca{0}export ETCDCTL_CERT='/a #1'{0}"
          "ETCDCTL_KEY=/key{0}#ETCD_ELECTION_TIMEOUT=9000{0}",
          end, value);
      EXPECT_EQ(implied_settings({{"/etc/etcd.env", env}}, {}), "systemd|/a #1||2.5s|16MiB") << env;
    }
  }
}

TEST(DistributionDefaults, FollowFromTheConfiguredDistribution) {
  const std::pair<std::string, std::string> table[] = {
      {"etcd: {endpoints: [a], distribution: k3s}", "k3s||http://{host}:2381/metrics|5s|64MiB"},
      {"etcd: {endpoints: [a], distribution: talos, metrics_url: ''}", "talos|||1s|16MiB"},
      {"clusters: [{name: a, endpoints: [a], distribution: talos, metrics_url: ''}]",
       "talos|||1s|16MiB"},
      {"etcd: {endpoints: [a], distribution: k3s}\n"
       "monitoring: {election_timeout: 1s, max_body: 16MiB}",
       "k3s||http://{host}:2381/metrics|1s|16MiB"},
      {"clusters: [{name: a, endpoints: [a], distribution: k3s}, {name: b, endpoints: [b]}]",
       "k3s||http://{host}:2381/metrics|1s|64MiB"}};
  for (const auto& [text, expected] : table)
    EXPECT_EQ(implied_settings({{"config.yaml", text}}, {}), expected) << text;
}

TEST(DistributionDefaults, AnUnreadableFileIsReportedUnlessAnotherInstallerIsFound) {
  HostFiles files{{"/etc/etcd.env", "only for root"}};
  EXPECT_EQ(distribution::find_local_member(host_with(files)).error().message, "/etc/etcd.env");
  files["/etc/kubernetes/pki/etcd/healthcheck-client.crt"] = "";
  EXPECT_TRUE(distribution::find_local_member(host_with(files)).has_value());
}

}  // namespace
}  // namespace etcdmon::app
