#include "store/detail/row_codec.hpp"

#include <memory>
#include <string_view>

namespace etcdmon::store::detail {

static_assert(std::endian::native == std::endian::little);

namespace {

void append(ByteVector& body, MetricKey metric, std::uint64_t bits) {
  std::array<std::uint8_t, kOpenValueBytes> bytes{};
  const auto key = static_cast<std::uint16_t>(metric);
  std::memcpy(bytes.data(), &key, sizeof key);
  std::memcpy(bytes.data() + sizeof key, &bits, sizeof bits);
  body.insert(body.end(), bytes.begin(), bytes.end());
}

std::uint64_t bits_of(const model::DurationBucket& bucket) {
  return std::uint64_t{bucket.count} << 32U | std::bit_cast<std::uint32_t>(bucket.up_to);
}

}  // namespace

Result<void> RowCodec::load() {
  std::vector<std::string_view> names;
  for (const auto& doc : model::metric_definitions()) names.push_back(doc.name);
  for (std::size_t i = 0; i < model::kTimedCount; ++i)
    names.push_back(name_of(static_cast<model::Timed>(i)));
  ETCDMON_TRY(const auto known, tables_.metrics(names));
  for (std::size_t i = 0; i < model::kTimedCount; ++i)
    timed_[i] = known.at(std::string(name_of(static_cast<model::Timed>(i))));
  value_metrics_.clear();
  for (const auto& [name, key] : known) {
    if (counts_durations(key)) continue;
    value_metrics_.push_back(key);
    if (const auto metric = model::parse_metric(name))
      keys_[static_cast<std::size_t>(*metric)] = key;
  }
  ETCDMON_TRY(auto stored, tables_.sources());
  sources_.clear();
  for (auto& source : stored) {
    sources_[{std::move(source.cluster), source.member}] = {source.key, std::move(source.name)};
  }
  return {};
}

Result<OpenRow> RowCodec::encode(const MetricsRow& row) {
  auto& source = sources_[{row.cluster, row.member}];
  if (source.key == 0 || source.name != row.member_name) {
    ETCDMON_TRY(source.key, tables_.put_source({0, row.cluster, row.member, row.member_name}));
    source.name = row.member_name;
  }
  OpenRow coded{.source = source.key, .at = to_ms(row.at), .body = {}};
  coded.body.reserve(model::kMetricCount * kOpenValueBytes);
  for (std::size_t i = 0; i < model::kMetricCount; ++i) {
    if (const auto value = row.values.get(static_cast<model::Metric>(i)))
      append(coded.body, keys_[i], std::bit_cast<std::uint64_t>(rounded(*value)));
  }
  if (row.durations) {
    for (const auto& bucket : *row.durations)
      append(coded.body, key_of(bucket.timed), bits_of(bucket));
  }
  return coded;
}

MetricsRow RowCodec::decode(const std::pair<std::string, MemberId>& member, const Source& source,
                            EpochMs at, std::span<const std::uint8_t> body) const {
  MetricsRow row{.cluster = member.first,
                 .member = member.second,
                 .member_name = source.name,
                 .at = from_ms(at)};
  model::Durations durations;
  for_each_value(body, [&](MetricKey key, std::uint64_t bits) {
    if (const auto timed = std::ranges::find(timed_, key); timed != timed_.end()) {
      durations.push_back(
          {static_cast<model::Timed>(timed - timed_.begin()), bound_of(bits), count_of(bits)});
    } else if (const auto known = std::ranges::find(keys_, key); known != keys_.end()) {
      row.values.set(static_cast<model::Metric>(known - keys_.begin()), value_of(bits));
    }
  });
  if (!durations.empty())
    row.durations = std::make_shared<const model::Durations>(std::move(durations));
  return row;
}

}  // namespace etcdmon::store::detail
