// api/rest/common.hpp: fields that several JSON pages share.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/json_writer.hpp"
#include "model/cluster_view.hpp"
#include "model/headline.hpp"

namespace etcdmon::api::rest {

/// "leader_id":17,"leader_id_hex":"11"; both null for none().
template <class Tag>
void write_id(JsonWriter& json, std::string_view name, HexId<Tag> id) {
  std::optional<std::uint64_t> number;
  if (!id.none()) number = id.value;
  json.member(name, number);
  json.member_or_null(std::string(name) + "_hex", id.none() ? std::string() : to_hex(id));
}

/// RFC 3339; null for the epoch, which means "not set".
void write_time(JsonWriter& json, std::string_view name, WallTime time);
void write_time(JsonWriter& json, std::string_view name, std::optional<WallTime> time);
/// A time of the steady clock, converted to wall time with `at`, the time of the view.
void write_time(JsonWriter& json, std::string_view name, const Now& at, SteadyTime time);

double milliseconds(Duration duration);
double seconds(Duration duration);
/// From `since` to the time of the view; nullopt if `since` is not set.
std::optional<double> seconds_since(const Now& at, SteadyTime since);

/// "healthy", "unhealthy" or "unknown".
std::string_view state_of(const model::ClusterView& view);
/// The member's name, else its endpoint, else its id.
std::string display_name(const model::MemberFacts& facts);
/// "leader", "follower", "learner", "unstarted" or "unknown".
std::string_view role_of(const model::MemberFacts& facts, const model::MemberAssessment& judged);
/// Of the member at this position; unknown before the first evaluation.
const model::MemberDisplay& display_of(const model::ClusterView& view, std::size_t member);
/// The name of a member by id; empty if it is not in the view.
std::string name_in(const model::ClusterView& view, MemberId id);

std::string_view name_of(model::AlarmType type);  ///< "NOSPACE"

/// The lowest and highest etcd version of the members; empty strings if none is known.
std::pair<std::string, std::string> version_range(const model::Observation& seen);

/// The member `headline`.
void write_headline(JsonWriter& json, const model::Headline& headline);

/// Fields of the current object: what to do, with the command. Empty ones are null.
void write_advice(JsonWriter& json, const model::Advice& advice);

/// `"cluster":…,"view_version":…,"timestamp":…`: part of every page about one cluster.
void write_heading(JsonWriter& json, const model::ClusterView& view);

}  // namespace etcdmon::api::rest
