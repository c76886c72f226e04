#include <algorithm>
#include <bit>
#include <chrono>
#include <cmath>
#include <cstdint>
#include <functional>
#include <memory>
#include <unordered_map>
#include <utility>

#include <snappy.h>

#include "api/push/formats.hpp"
#include "remote_write/remote_write.pb.h"

namespace etcdmon::api {

namespace {

using remote_write::Metadata;
using remote_write::TimeSeries;
using remote_write::WriteRequest;

// About 2 MB uncompressed; receivers limit the size.
constexpr int kMaxSeries = 5'000;

std::string compress(const std::string& plain) {
  std::string out;
  snappy::Compress(plain.data(), plain.size(), &out);
  return out;
}

Metadata::Type type_of(metrics::Kind kind) {
  switch (kind) {
    case metrics::Kind::kCounter:
      return Metadata::COUNTER;
    case metrics::Kind::kGauge:
      return Metadata::GAUGE;
    case metrics::Kind::kHistogram:
      return Metadata::HISTOGRAM;
  }
  return Metadata::UNKNOWN;
}

// Marks the end of a series. Without it, Prometheus shows the last value for five minutes.
constexpr auto kStale = std::bit_cast<double>(std::uint64_t{0x7FF0000000000002});

// The series of the last push. Many have the same name or the same labels, which are stored once.
class SentSeries {
 public:
  void begin_push() { ++push_; }
  void add(std::string_view name, std::string_view labels) {
    series_.insert_or_assign({stored(name), stored(labels)}, push_);
  }
  /// Calls `ended(name, labels)` for each series that this push does not contain.
  template <class Ended>
  void take_ended(const Ended& ended) {
    const auto is_old = [this](const auto& entry) { return entry.second != push_; };
    for (const auto& series : series_) {
      if (is_old(series)) ended(*series.first.first, *series.first.second);
    }
    std::erase_if(series_, is_old);
    std::erase_if(texts_, is_old);
  }

 private:
  struct TextHash {
    using is_transparent = void;
    std::size_t operator()(std::string_view text) const {
      return std::hash<std::string_view>{}(text);
    }
  };
  using Texts = std::pair<const std::string*, const std::string*>;
  struct TextsHash {
    std::size_t operator()(const Texts& texts) const {
      const std::hash<const void*> hash;
      return hash(texts.first) * 31 + hash(texts.second);
    }
  };
  const std::string* stored(std::string_view text) {
    auto found = texts_.find(text);
    if (found == texts_.end()) found = texts_.emplace(text, push_).first;
    found->second = push_;
    return &found->first;
  }

  // Both with the last push that had them.
  std::unordered_map<std::string, std::uint64_t, TextHash, std::equal_to<>> texts_;
  std::unordered_map<Texts, std::uint64_t, TextsHash> series_;
  std::uint64_t push_ = 0;
};

class RemoteWriter final : public PushWriter {
 public:
  RemoteWriter(const PushOrigin& origin, std::shared_ptr<SentSeries> sent)
      : instance_(origin.instance), sent_(std::move(sent)) {
    sent_->begin_push();
    const auto since = origin.at.time_since_epoch();
    at_ = std::chrono::duration_cast<std::chrono::milliseconds>(since).count();
  }

  std::vector<std::string> take() override {
    sent_->take_ended([this](std::string_view name, std::string_view labels) {
      write_sample(name, labels, kStale);
    });
    finish_request();
    return std::move(bodies_);
  }

 private:
  void begin_family() override {
    auto* metadata = request_.add_metadata();
    metadata->set_type(type_of(family().kind));
    metadata->set_metric_family_name(std::string(family().name));
    metadata->set_help(std::string(family().help));
    metadata->set_unit(std::string(unit_of(family().name)));
  }
  void write(std::string_view labels, double value) override { add({}, labels, value); }
  void write(std::string_view labels, std::uint64_t value) override {
    add({}, labels, static_cast<double>(value));
  }
  void write(const std::string& labels, const metrics::Histogram::Snapshot& snapshot) override {
    const auto bucket = [&](double bound, std::uint64_t count) {
      auto with_bound = labels;
      append_label(with_bound, "le", bound_label(bound));
      add("_bucket", with_bound, static_cast<double>(count));
    };
    for (std::size_t i = 0; i < snapshot.bounds.size(); ++i)
      bucket(snapshot.bounds[i], snapshot.cumulative[i]);
    bucket(INFINITY, snapshot.count);
    add("_sum", labels, snapshot.sum);
    add("_count", labels, static_cast<double>(snapshot.count));
  }

  void add(std::string_view suffix, std::string_view labels, double value) {
    const auto name = std::string(family().name) + std::string(suffix);
    sent_->add(name, labels);
    write_sample(name, labels, value);
  }
  void write_sample(std::string_view name, std::string_view text, double value) {
    if (request_.timeseries_size() >= kMaxSeries) finish_request();
    auto labels = split_labels(text);
    labels.emplace_back("__name__", name);
    labels.emplace_back("instance", instance_);
    labels.emplace_back("job", "etcd-monitor");
    std::ranges::sort(labels);
    auto* series = request_.add_timeseries();
    for (auto& [label_name, content] : labels) {
      // Prometheus treats an empty label as missing, and receivers may reject it.
      if (content.empty()) continue;
      auto* label = series->add_labels();
      label->set_name(std::move(label_name));
      label->set_value(std::move(content));
    }
    auto* sample = series->add_samples();
    sample->set_value(value);
    sample->set_timestamp(at_);
  }

  void finish_request() {
    if (request_.timeseries_size() == 0) return;
    bodies_.push_back(compress(request_.SerializeAsString()));
    request_.Clear();
  }

  std::string instance_;
  std::shared_ptr<SentSeries> sent_;
  std::int64_t at_ = 0;
  WriteRequest request_;
  std::vector<std::string> bodies_;
};

}  // namespace

PushFormat remote_write_format() {
  return {.name = "remote_write",
          .headers = {{"Content-Type", "application/x-protobuf"},
                      {"Content-Encoding", "snappy"},
                      {"X-Prometheus-Remote-Write-Version", "0.1.0"}},
          .writer =
              [sent = std::make_shared<SentSeries>()](const PushOrigin& origin) {
                return std::make_unique<RemoteWriter>(origin, sent);
              },
          .is_temporary = [](int status) { return status == 429 || status >= 500; }};
}

}  // namespace etcdmon::api
