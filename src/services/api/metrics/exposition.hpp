// api/metrics/exposition.hpp: writes metrics in the text formats of Prometheus and OpenMetrics.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/metrics.hpp"

namespace etcdmon::api {

/// Appends `name="value"` with the value escaped, after a comma unless `labels` is empty.
void append_label(std::string& labels, std::string_view name, std::string_view value);

/// The inverse of append_label().
std::vector<std::pair<std::string, std::string>> split_labels(std::string_view labels);

/// Receives one family after the other. Families without samples are left out.
class ExpositionWriter {
 public:
  ExpositionWriter() = default;
  virtual ~ExpositionWriter() = default;
  ExpositionWriter(const ExpositionWriter&) = delete;
  ExpositionWriter& operator=(const ExpositionWriter&) = delete;

  /// `name` and `help` must stay valid until the next family.
  void family(std::string_view name, std::string_view help, metrics::Kind kind);
  /// `labels` is made by append_label(). NaN means "unknown" and is left out.
  void sample(std::string_view labels, double value);
  void sample(std::string_view labels, std::uint64_t value);
  void histogram(const std::string& labels, const metrics::Histogram::Snapshot& snapshot);

 protected:
  const metrics::Family& family() const { return family_; }

 private:
  /// Before the first sample of a family.
  virtual void begin_family() = 0;
  virtual void write(std::string_view labels, double value) = 0;
  virtual void write(std::string_view labels, std::uint64_t value) = 0;
  virtual void write(const std::string& labels, const metrics::Histogram::Snapshot& snapshot) = 0;
  void begin_once();

  metrics::Family family_;
  bool begun_ = false;
};

enum class TextFormat : std::uint8_t { kPrometheus, kOpenMetrics };

/// Prometheus text format 0.0.4, or OpenMetrics 1.0. Both have the same series.
class TextWriter final : public ExpositionWriter {
 public:
  /// Appends to `out`, which outlives it.
  explicit TextWriter(std::string& out, TextFormat format = TextFormat::kPrometheus)
      : out_(out), format_(format) {}

  /// After the last family; OpenMetrics needs an end marker.
  void finish();

 private:
  void begin_family() override;
  void write(std::string_view labels, double value) override;
  void write(std::string_view labels, std::uint64_t value) override;
  void write(const std::string& labels, const metrics::Histogram::Snapshot& snapshot) override;
  void begin_sample(std::string_view suffix, std::string_view labels);

  std::string& out_;
  TextFormat format_;
};

/// The unit at the end of a family's name, before `_total`: "seconds", "bytes", "ratio"; else
/// empty.
std::string_view unit_of(std::string_view family);
/// The bound of a histogram bucket, as in the label `le`: "0.5", "1.0", "+Inf".
std::string bound_label(double bound);

/// All metrics of the registry.
void append_registry(ExpositionWriter& out, const metrics::Registry& registry);

}  // namespace etcdmon::api
