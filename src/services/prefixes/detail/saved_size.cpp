#include "prefixes/detail/saved_size.hpp"

#include <nlohmann/json.hpp>

namespace etcdmon::prefixes {

nlohmann::json encode_size(const DatabaseSize& size) {
  nlohmann::json saved{{"full", size.is_full}};
  if (size.keys) saved["keys"] = *size.keys;
  if (size.bytes) saved["bytes"] = *size.bytes;
  return saved;
}

DatabaseSize decode_size(const nlohmann::json& record) {
  const auto saved = record.find("database");
  if (saved == record.end()) return {};
  DatabaseSize size{.is_full = saved->at("full").get<bool>()};
  if (saved->contains("keys")) size.keys = saved->at("keys").get<std::int64_t>();
  if (saved->contains("bytes")) size.bytes = saved->at("bytes").get<std::int64_t>();
  return size;
}

}  // namespace etcdmon::prefixes
