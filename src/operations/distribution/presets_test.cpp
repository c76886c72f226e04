#include "distribution/presets.hpp"

#include <cstdlib>
#include <fstream>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "base/testing/folders.hpp"

namespace etcdmon::distribution {
namespace {

std::string chart_certificates(const Client& client) {
  const auto name = [](std::string_view path) { return path.substr(path.rfind('/') + 1); };
  return fmt::format("  certificates: {{path: {}, ca: {}, cert: {}, key: {}}}\n",
                     client.ca_file.substr(0, client.ca_file.rfind('/')), name(client.ca_file),
                     name(client.cert_file), name(client.key_file));
}

// The chart writes these values into the configuration, because its image may be an older release.
std::string chart_settings(const Preset& preset) {
  std::vector<std::string> etcd;
  if (!preset.may_be_external) etcd.push_back(fmt::format("distribution: {}", preset.run_by->name));
  if (!preset.metrics_url.empty())
    etcd.push_back(fmt::format("metrics_url: \"{}\"", preset.metrics_url));
  std::vector<std::string> monitoring;
  if (preset.election_timeout)
    monitoring.push_back("election_timeout: " + format_duration(*preset.election_timeout));
  if (preset.max_metrics_size)
    monitoring.push_back("max_body: " + format_bytes(*preset.max_metrics_size));
  std::string text;
  if (!etcd.empty()) text += fmt::format("  etcd: {{{}}}\n", fmt::join(etcd, ", "));
  if (!monitoring.empty())
    text += fmt::format("  monitoring: {{{}}}\n", fmt::join(monitoring, ", "));
  return text;
}

std::string chart_entry(const Preset& preset) {
  auto text = fmt::format("{}:\n", preset.run_by->name);
  if (!preset.pod_component.empty())
    text += fmt::format("  etcdPods: {{component: {}}}\n", preset.pod_component);
  if (const auto& client = preset.run_by->client; !client.ca_file.empty())
    text +=
        fmt::format("  endpoints: {{host: [\"{}\"]}}\n", kLoopbackUrl) + chart_certificates(client);
  if (!preset.service_url.empty())
    text += fmt::format("  endpoints: {{secret: [\"{}\"]}}\n", preset.service_url);
  text += chart_settings(preset);
  if (preset.assigns_user) text += "  assignsUser: true\n";
  if (!preset.local_clusters.empty()) text += "  clusters:\n";
  for (const auto& [name, url] : preset.local_clusters) {
    text += fmt::format(
        "    - {{name: {}, endpoints: [\"{}\"], tls: {{server_name: 127.0.0.1}}}}\n", name, url);
  }
  return text;
}

TEST(Presets, HaveAMetricsUrlWhereTheAdviceIsToExposeMetrics) {
  for (const auto* const each : all()) {
    const auto* const preset = find_preset(each->name);
    const bool has_url = preset != nullptr && !preset->metrics_url.empty();
    EXPECT_TRUE(has_url || each->expose_metrics.empty()) << each->name;
  }
}

TEST(Presets, AreTheTableOfTheHelmChart) {
  std::string table = "# Generated from src/operations/distribution/presets.cpp. Do not edit.\n";
  for (const auto& preset : presets()) table += chart_entry(preset);
  table += "none: {}\n";
  const auto path =
      testing_folders::source() + "/deploy/helm/etcd-monitor/files/distributions.yaml";
  if (std::getenv("ETCDMON_UPDATE_CHART") != nullptr) std::ofstream(path) << table;
  std::ostringstream committed;
  committed << std::ifstream(path).rdbuf();
  EXPECT_EQ(committed.str(), table) << "Run this test with ETCDMON_UPDATE_CHART=1.";
}

}  // namespace
}  // namespace etcdmon::distribution
