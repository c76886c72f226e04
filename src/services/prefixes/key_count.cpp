#include "prefixes/key_count.hpp"

#include <chrono>
#include <stdexcept>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/base64.hpp"
#include "prefixes/detail/saved_size.hpp"

namespace etcdmon::prefixes {

namespace {

using nlohmann::json;

json encode_usage(const Usage& usage) {
  return json::array({usage.keys, usage.bytes, usage.writes_per_second});
}

Usage decode_usage(const json& values) {
  return {.keys = values.at(0).get<std::int64_t>(),
          .bytes = values.at(1).get<std::int64_t>(),
          .writes_per_second = values.at(2).get<double>()};
}

// Keys are bytes, not always text.
std::string decode_key(std::string_view text) {
  auto key = decode_base64(text);
  if (!key) throw std::invalid_argument("a key is not valid Base64");
  return *std::move(key);
}

json encode_groups(const UsageCounter::Groups& groups) {
  auto encoded = json::object();
  for (const auto& [prefix, usage] : groups) encoded[encode_base64(prefix)] = encode_usage(usage);
  return encoded;
}

UsageCounter::Groups decode_groups(const json& encoded) {
  UsageCounter::Groups groups;
  for (const auto& [prefix, usage] : encoded.items())
    groups.emplace(decode_key(prefix), decode_usage(usage));
  return groups;
}

}  // namespace

std::string KeyCount::to_json() const {
  const auto& counts = counter.counts();
  auto merged = json::array();
  for (const auto& prefix : counts.merged) merged.push_back(encode_base64(prefix));
  return json{{"begun", std::chrono::floor<std::chrono::seconds>(begun).time_since_epoch().count()},
              {"expected", expected},
              {"database", encode_size(database)},
              {"next", encode_base64(next)},
              {"total", encode_usage(counts.total)},
              {"merged", std::move(merged)},
              {"groups", encode_groups(counts.groups)},
              {"parts", encode_groups(counts.parts)}}
      .dump();
}

Result<KeyCount> KeyCount::parse(std::string_view text) {
  try {
    const auto document = json::parse(text);
    UsageCounter::Counts counts{.total = decode_usage(document.at("total"))};
    for (const auto& prefix : document.at("merged"))
      counts.merged.insert(decode_key(prefix.get<std::string>()));
    counts.groups = decode_groups(document.at("groups"));
    // Releases up to 0.6.0 did not save them.
    counts.parts = decode_groups(document.value("parts", json::object()));
    return KeyCount{
        .begun = WallTime(std::chrono::seconds(document.at("begun").get<std::int64_t>())),
        .expected = document.at("expected").get<std::int64_t>(),
        .next = decode_key(document.at("next").get<std::string>()),
        .counter = UsageCounter::restore(std::move(counts)),
        .database = decode_size(document)};
  } catch (const std::exception& error) {
    return Error{ErrorCode::kDataLoss, error.what()};
  }
}

}  // namespace etcdmon::prefixes
