// api/metrics/metrics_body.hpp: the text of /metrics, rendered while it is sent.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "api/metrics/exposition.hpp"
#include "api/metrics/prometheus.hpp"
#include "net/body_stream.hpp"

namespace etcdmon::api {

/// All values of the clusters are those of the views at the time of the request.
class MetricsBody final : public net::BodyStream {
 public:
  static constexpr std::size_t kPiece = 128U << 10U;

  /// `write_own` adds the series of the monitor itself, at the end.
  MetricsBody(std::vector<model::ClusterViewPtr> views, TextFormat format,
              std::function<void(ExpositionWriter&)> write_own);

  /// At least kPiece bytes, unless it is the last piece.
  std::optional<std::string> next() override;
  /// The last piece has been rendered.
  bool is_rendered() const { return is_rendered_; }
  /// Makes next() return this piece again.
  void put_back(std::string piece) { text_ = std::move(piece); }
  /// Releases the views. Unless it is rendered, the body cannot be completed then.
  void abandon() { clusters_.reset(); }

 private:
  std::optional<ClusterExposition> clusters_;
  std::function<void(ExpositionWriter&)> write_own_;
  std::string text_;
  TextWriter writer_;
  std::size_t part_ = 0;
  bool is_rendered_ = false;
};

/// Limits the views that slow clients keep in memory.
class MetricsReaders {
 public:
  static constexpr std::size_t kMax = 16;

  /// Beyond kMax bodies that are being sent, the oldest is abandoned.
  void add(const std::shared_ptr<MetricsBody>& body);

 private:
  std::vector<std::weak_ptr<MetricsBody>> bodies_;
};

}  // namespace etcdmon::api
