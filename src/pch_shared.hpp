// pch_shared.hpp: our own headers and template instances that most sources need, compiled once.
//
// Only unity builds with clang on Linux precompile this file, so a source must still include what
// it uses. A change to one of these headers recompiles everything: list only those that a quarter
// of all units include anyway, or that are expensive and rarely change.
#pragma once

#include <cmath>
#include <filesystem>
#include <sstream>

#include <fmt/ranges.h>

#include "async/blocking_pool.hpp"
#include "async/retry.hpp"
#include "async/task_scope.hpp"
#include "async/timeout.hpp"
#include "async/when_all.hpp"
#include "base/log.hpp"
#include "base/units.hpp"
#include "config/schema.hpp"
#include "etcd/cluster_connection.hpp"
#include "etcd/kv.hpp"
#include "model/alert.hpp"
#include "model/cluster_view.hpp"
#include "model/notification.hpp"
#include "net/http_server_message.hpp"
#include "os/file.hpp"
#include "pch.hpp"
#include "wire/rpc.pb.h"

// Nothing calls these functions. The compiler keeps the instances of the templates that they use in
// the precompiled header, and the other sources take them from there.
namespace etcdmon::precompiled {

template <class T>
void use_value(T& value) {
  T made{};
  T copy = value;
  T moved = std::move(copy);
  made = moved;
  value = std::move(made);
}

template <class T>
void use_optional(std::optional<T>& optional, T value) {
  use_value(optional);
  std::optional<T> copy = value;
  copy = std::nullopt;
  copy = value;
  optional = std::optional<T>(std::move(value));
  if (optional && optional.has_value()) value = *optional;
  copy = std::as_const(optional).value_or(T{});
  value = *std::as_const(optional).operator->();
  copy.reset();
}

template <class T>
void use_vector(std::vector<T>& vector, const T& value) {
  use_value(vector);
  const std::vector<T> listed{value};
  vector.reserve(listed.size());
  vector.push_back(listed.front());
  vector.push_back(T(listed.back()));
  vector.insert(vector.end(), listed.begin(), listed.end());
  for (const T& each : listed) vector[0] = each;
  for (T& each : vector) each = listed[0];
  vector.erase(vector.begin(), vector.end());
  if (!vector.empty()) vector.clear();
}

template <class T>
Task<T> use_task_of(Task<T> task) {
  T value = co_await std::move(task);
  co_return value;
}

template <class T>
Task<Result<T>> use_result(Task<Result<T>> task, Task<Result<void>> step, Error error) {
  Result<T> result = co_await std::move(task);
  const auto stepped = co_await std::move(step);
  if (!stepped) co_return stepped.error();
  if (!result) co_return std::move(result).error();
  result = std::move(error);
  co_return result;
}

template <class... Types>
void use_types() {
  (static_cast<void>(&use_optional<Types>), ...);
  (static_cast<void>(&use_vector<Types>), ...);
}

template <class... Types>
void use_results() {
  (static_cast<void>(&use_result<Types>), ...);
  (use_task_of(Task<Result<Types>>()), ...);
}

template <class Map>
void use_map(Map& map, const std::string& key) {
  use_value(map);
  const Map listed{{key, key}};
  map[key] = listed.at(key);
  map[std::string(key)] = listed.find(key)->second;
  map.emplace(key, key);
  for (const auto& [name, value] : listed) map.insert_or_assign(name, value);
  if (map.contains(key) && map.find(key) != map.end() && map == listed) map.erase(key);
}

template <class Json>
std::string use_json(Json& json, const std::string& text, std::vector<std::string> texts) {
  use_value(json);
  json = {{"", text},
          {"", true},
          {"", 1},
          {"", 1.0},
          {"", nullptr},
          {"", texts},
          {"", std::string()},
          {"", std::int64_t{}},
          {"", std::uint64_t{}},
          {"", std::string_view()},
          {"", Json::array()},
          {"", Json::object()}};
  const Json parsed = Json::parse(text, nullptr, false);
  json[text] = Json::parse(std::string_view(text), nullptr, false);
  json[""] = parsed.at("");
  json.push_back(parsed[0]);
  json.push_back(Json(parsed.value("", text)));
  for (const auto& each : parsed) texts.push_back(each.template get<std::string>());
  for (const auto& each : parsed.items()) json[each.key()] = each.value().template get<double>();
  if (const auto found = parsed.find(""); found != parsed.end() && parsed.contains(""))
    json = found->template get<std::int64_t>() + parsed.template get<bool>();
  return json == parsed ? json.dump() : parsed.template get_ref<const std::string&>();
}

inline void use_texts(std::vector<std::string>& texts, std::set<std::string>& set) {
  std::ranges::sort(texts);
  texts.emplace_back(std::string_view());
  set.insert(texts.begin(), texts.end());
  set.insert(*std::ranges::find(texts, texts.front()));
  use_value(set);
  if (!set.contains(texts.back())) set.insert(fmt::format("{}", fmt::join(texts, "")));
  set.erase(fmt::format("{}{}{}{}{}{}{}{}", texts[0], std::string_view(), "", 1, 1.0, 'c',
                        std::int64_t{}, std::size_t{}));
  fmt::format_to(std::back_inserter(texts[0]), "{}", texts[1]);
}

inline void use_all() {
  use_types<std::string, std::string_view, double, int, std::int64_t, std::uint64_t, WallTime,
            Duration, Deadline, MemberId, Error, std::pair<std::string, std::string>, net::Endpoint,
            model::MemberEntry, model::Verdict, model::Alert, model::Notification>();
  use_results<void, bool, std::string, std::int64_t, std::size_t, std::vector<std::string>,
              wire::RangeResponse, wire::HeaderResponse>();
  static_cast<void>(&use_task_of<bool>);
  static_cast<void>(&use_task_of<std::string>);
  static_cast<void>(&use_task_of<net::Response>);
  static_cast<void>(&use_value<model::ClusterView>);
  static_cast<void>(&use_value<model::Observation>);
  static_cast<void>(&use_value<config::Field>);
  static_cast<void>(&use_map<std::map<std::string, std::string>>);
  static_cast<void>(&use_map<std::map<std::string, std::string, std::less<>>>);
  static_cast<void>(&use_json<nlohmann::json>);
  static_cast<void>(&use_json<nlohmann::ordered_json>);
}

}  // namespace etcdmon::precompiled
