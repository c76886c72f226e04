#include <algorithm>
#include <chrono>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "api/push/formats.hpp"
#include "base/json_writer.hpp"

namespace etcdmon::api {

namespace {

using metrics::Kind;

// About 2 MB; a family is never split.
constexpr std::size_t kMaxBody = 2U << 20U;
constexpr int kCumulative = 2;  // AGGREGATION_TEMPORALITY_CUMULATIVE

// The UCUM code of a unit.
std::string_view ucum(std::string_view unit) {
  if (unit == "seconds") return "s";
  if (unit == "bytes") return "By";
  return unit == "ratio" ? "1" : "";
}

void write_attribute(JsonWriter& out, std::string_view name, std::string_view value) {
  out.begin_object().member("key", name).key("value");
  out.begin_object().member("stringValue", value).end_object().end_object();
}

std::string unix_nanoseconds(WallTime time) {
  return fmt::format("{}", std::chrono::nanoseconds(time.time_since_epoch()).count());
}

class OtlpWriter final : public PushWriter {
 public:
  explicit OtlpWriter(PushOrigin origin)
      : instance_(std::move(origin.instance)),
        at_(unix_nanoseconds(origin.at)),
        // The wall clock may have been set back since then.
        counted_since_(unix_nanoseconds(std::min(origin.counted_since, origin.at))) {}

  std::vector<std::string> take() override {
    end_request();
    return std::move(bodies_);
  }

 private:
  void begin_family() override {
    end_family();
    if (out_.text().size() > kMaxBody) end_request();
    if (out_.text().empty()) begin_request();
    const bool counter = family().kind == Kind::kCounter;
    const bool histogram = family().kind == Kind::kHistogram;
    out_.begin_object().member("name", family().name).member("description", family().help);
    out_.member("unit", ucum(unit_of(family().name)));
    out_.key(counter ? "sum" : histogram ? "histogram" : "gauge").begin_object();
    if (counter || histogram) out_.member("aggregationTemporality", kCumulative);
    if (counter) out_.member("isMonotonic", true);
    out_.key("dataPoints").begin_array();
    in_family_ = true;
  }
  void write(std::string_view labels, double value) override {
    // JSON has no infinity.
    if (!std::isfinite(value)) return;
    begin_point(labels).member("asDouble", value).end_object();
  }
  void write(std::string_view labels, std::uint64_t value) override {
    begin_point(labels).member("asInt", fmt::format("{}", value)).end_object();
  }
  void write(const std::string& labels, const metrics::Histogram::Snapshot& snapshot) override {
    begin_point(labels).member("count", fmt::format("{}", snapshot.count));
    out_.member("sum", snapshot.sum).key("bucketCounts").begin_array();
    std::uint64_t below = 0;
    for (const auto cumulative : snapshot.cumulative) {
      out_.value(fmt::format("{}", cumulative - below));
      below = cumulative;
    }
    // The count is read after the buckets, and may include a newer value.
    out_.value(fmt::format("{}", snapshot.count > below ? snapshot.count - below : 0)).end_array();
    out_.key("explicitBounds").begin_array();
    for (const auto bound : snapshot.bounds) out_.value(bound);
    out_.end_array().end_object();
  }

  JsonWriter& begin_point(std::string_view labels) {
    out_.begin_object().key("attributes").begin_array();
    for (const auto& [name, value] : split_labels(labels)) write_attribute(out_, name, value);
    out_.end_array();
    if (family().kind == Kind::kCounter || family().kind == Kind::kHistogram)
      out_.member("startTimeUnixNano", counted_since_);
    return out_.member("timeUnixNano", at_);
  }
  void begin_request() {
    out_.begin_object().key("resourceMetrics").begin_array().begin_object();
    out_.key("resource").begin_object().key("attributes").begin_array();
    write_attribute(out_, "service.name", "etcd-monitor");
    write_attribute(out_, "service.instance.id", instance_);
    out_.end_array().end_object().key("scopeMetrics").begin_array().begin_object();
    out_.key("scope").begin_object().member("name", "etcd-monitor").end_object();
    out_.key("metrics").begin_array();
  }
  void end_family() {
    if (std::exchange(in_family_, false)) out_.end_array().end_object().end_object();
  }
  void end_request() {
    end_family();
    if (out_.text().empty()) return;
    out_.end_array().end_object().end_array().end_object().end_array().end_object();
    bodies_.push_back(std::exchange(out_, JsonWriter()).take());
  }

  std::string instance_;
  std::string at_;
  std::string counted_since_;
  JsonWriter out_;
  bool in_family_ = false;
  std::vector<std::string> bodies_;
};

}  // namespace

PushFormat otlp_format() {
  return {
      .name = "otlp",
      .headers = {{"Content-Type", "application/json"}},
      .writer = [](PushOrigin origin) { return std::make_unique<OtlpWriter>(std::move(origin)); },
      // The specification forbids to send again after any other status.
      .is_temporary =
          [](int status) {
            return status == 429 || status == 502 || status == 503 || status == 504;
          }};
}

}  // namespace etcdmon::api
