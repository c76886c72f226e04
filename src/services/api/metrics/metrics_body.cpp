#include "api/metrics/metrics_body.hpp"

#include <utility>

namespace etcdmon::api {

MetricsBody::MetricsBody(std::vector<model::ClusterViewPtr> views, TextFormat format,
                         std::function<void(ExpositionWriter&)> write_own)
    : clusters_(std::in_place, std::move(views)),
      write_own_(std::move(write_own)),
      writer_(text_, format) {}

std::optional<std::string> MetricsBody::next() {
  while (!is_rendered_ && text_.size() < kPiece) {
    if (!clusters_) return std::nullopt;
    if (part_ < clusters_->parts()) {
      clusters_->append(writer_, part_++);
      continue;
    }
    write_own_(writer_);
    writer_.finish();
    is_rendered_ = true;
    clusters_.reset();
  }
  return std::exchange(text_, {});
}

void MetricsReaders::add(const std::shared_ptr<MetricsBody>& body) {
  std::erase_if(bodies_, [](const auto& other) { return other.expired(); });
  if (bodies_.size() == kMax) {
    bodies_.front().lock()->abandon();
    bodies_.erase(bodies_.begin());
  }
  bodies_.push_back(body);
}

}  // namespace etcdmon::api
