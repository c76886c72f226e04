#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/push/formats.hpp"

namespace etcdmon::api {
namespace {

using nlohmann::json;

TEST(Otlp, WritesEveryKind) {
  metrics::Registry registry;
  registry.counter("etcdmon_sent_bytes_total", "Sent.", {{"cluster", "prod"}}).add(2);
  registry.gauge("etcdmon_things", "Things.").set(1.5);
  auto& histogram = registry.histogram("etcdmon_wait_seconds", "Waits.", {0.1, 1});
  histogram.observe(0.5);
  histogram.observe(5);
  const auto writer = otlp_format().writer({.at = WallTime(std::chrono::seconds(7)),
                                            .instance = "here",
                                            .counted_since = WallTime(std::chrono::seconds(2))});
  append_registry(*writer, registry);
  const auto bodies = writer->take();
  ASSERT_EQ(bodies.size(), 1U);
  const auto resource = json::parse(bodies[0])["resourceMetrics"][0];
  EXPECT_EQ(resource["resource"]["attributes"][1], json::parse(R"json(
    {"key": "service.instance.id", "value": {"stringValue": "here"}})json"));
  EXPECT_EQ(resource["scopeMetrics"][0]["metrics"], json::parse(R"json([
    {"name": "etcdmon_sent_bytes_total", "description": "Sent.", "unit": "By",
     "sum": {"aggregationTemporality": 2, "isMonotonic": true, "dataPoints": [
       {"attributes": [{"key": "cluster", "value": {"stringValue": "prod"}}],
        "startTimeUnixNano": "2000000000", "timeUnixNano": "7000000000", "asInt": "2"}]}},
    {"name": "etcdmon_things", "description": "Things.", "unit": "",
     "gauge": {"dataPoints": [{"attributes": [], "timeUnixNano": "7000000000", "asDouble": 1.5}]}},
    {"name": "etcdmon_wait_seconds", "description": "Waits.", "unit": "s",
     "histogram": {"aggregationTemporality": 2, "dataPoints": [
       {"attributes": [], "startTimeUnixNano": "2000000000", "timeUnixNano": "7000000000",
        "count": "2", "sum": 5.5,
        "bucketCounts": ["0", "1", "1"], "explicitBounds": [0.1, 1.0]}]}}])json"));
  EXPECT_TRUE(writer->take().empty());
}

}  // namespace
}  // namespace etcdmon::api
