#include "recovery/notices/object_watch.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <nlohmann/json.hpp>

#include "distribution/distribution.hpp"
#include "etcd/watch.hpp"
#include "model/member_position.hpp"
#include "recovery/notices/kubernetes_root.hpp"
#include "snapshot/kubernetes.hpp"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::recovery {

namespace {

// One API server has more than 50. WatchesLost uses the same limit.
constexpr double kWatchesOfApiServer = 20;
constexpr std::size_t kMaxObjectName = 253;
constexpr std::chrono::seconds kBetweenConnections{5};
constexpr std::chrono::minutes kAfterFailedRead{1};
constexpr std::chrono::seconds kLongestDelivery{15};

bool is_serving(const model::MemberFacts& member) {
  const auto position = model::position_of(member);
  const bool is_learner = member.status ? member.status->learner : member.entry.learner;
  return member.connection.state == model::ConnectionFacts::State::kUp && member.missed == 0 &&
         position && position->has_leader && !is_learner;
}

// False for an encrypted object, which is therefore reported when its key is deleted.
bool is_terminating(std::string_view value) {
  // A definition can be a megabyte of JSON.
  if (value.starts_with('{') && value.find("\"deletionTimestamp\"") == std::string_view::npos)
    return false;
  const auto text = snapshot::kubernetes_json(value);
  if (!text) return false;
  const auto object = nlohmann::json::parse(*text, nullptr, false);
  const nlohmann::json::json_pointer field("/metadata/deletionTimestamp");
  return object.contains(field) && object.at(field).is_string();
}

bool begins_deletion(const wire::Event& event) {
  return (event.type() == wire::Event::DELETE || is_terminating(event.kv().value())) &&
         !is_terminating(event.prev_kv().value());
}

}  // namespace

bool may_have_api_server(const model::ClusterView& view) {
  if (const auto watches = view.metrics.totals.get(model::Metric::kWatchers))
    return *watches >= kWatchesOfApiServer;
  return distribution::find(view.observation.distribution).is_kubernetes;
}

const model::MemberFacts* serving_member(const model::ClusterView& view) {
  const model::MemberFacts* chosen = nullptr;
  const auto rank = [](const model::MemberFacts& member) {
    const auto position = *model::position_of(member);
    return std::pair(!position.is_leader, position.revision);
  };
  for (const auto& member : view.observation.members)
    if (is_serving(member) && (chosen == nullptr || rank(member) > rank(*chosen))) chosen = &member;
  return chosen;
}

ObjectWatch::ObjectWatch(Parts parts)
    : parts_(std::move(parts)), scope_(parts_.executor, parts_.logger) {}

void ObjectWatch::follow(const model::ClusterView& view, std::int64_t keys) {
  const bool is_needed = may_have_api_server(view);
  const auto now = view.observation.at.steady;
  if (connection_) {
    const auto& members = view.observation.members;
    const auto watched = std::ranges::find_if(members, [this](const auto& member) {
      return member.entry.id == member_ && is_serving(member);
    });
    if (!is_needed || watched == members.end()) {
      ended_.set();
    } else if (!ended_.is_set() && now - reached_.at >= kLongestDelivery) {
      for (auto& position : resume_at_) position = std::max(position, reached_.revision + 1);
      reached_ = {.revision = model::position_of(*watched)->revision, .at = now};
    }
    return;
  }
  if (!is_needed || now < not_before_ || keys < fewest_keys_ || scope_.stopping()) return;
  const auto* const member = serving_member(view);
  if (member == nullptr) return;
  not_before_ = now + kBetweenConnections;
  auto connection = parts_.connect(member->endpoint);
  if (!connection) return;
  // After a restore, the old position may be in the future.
  const auto next = model::position_of(*member)->revision + 1;
  for (auto& position : resume_at_)
    if (root_.empty() || position > next || next - position > etcd::kMaxWatchBacklog)
      position = next;
  reached_ = {};
  connection_ = *std::move(connection);
  member_ = member->entry.id;
  ended_.reset();
  scope_.spawn("deleted objects of " + parts_.cluster, run(keys));
}

void ObjectWatch::reload() {
  fewest_keys_ = 0;
  not_before_ = {};
  ended_.set();
}

Task<> ObjectWatch::stop() {
  co_await scope_.close();
  if (watches_) co_await watches_->close();
  if (connection_) co_await connection_->close();
}

Task<> ObjectWatch::run(std::int64_t keys) {
  if (root_.empty()) {
    const auto root = co_await find_kubernetes_root(*connection_);
    if (root) root_ = *root;
    if (!root && !etcd::is_not_authorised(root.error())) {
      not_before_ += kAfterFailedRead;
    } else if (root_.empty()) {
      fewest_keys_ = 2 * keys + 1;
      if (!root) log_refusal("/registry/namespaces/", root.error());
    }
  }
  if (!root_.empty()) {
    watches_ = std::make_unique<async::TaskScope>(parts_.executor, parts_.logger);
    watches_->spawn("namespaces", watch(root_ + "namespaces/", "namespace/", resume_at_[0]));
    watches_->spawn("definitions", watch(root_ + "apiextensions.k8s.io/customresourcedefinitions/",
                                         "crd/", resume_at_[1]));
    co_await ended_.wait();
    co_await watches_->close();
  }
  co_await connection_->close();
  connection_.reset();
}

void ObjectWatch::log_refusal(const std::string& prefix, const Error& error) const {
  parts_.logger.info(
      "deleted Kubernetes objects cannot be watched: allow the monitor's user to "
      "read the prefix, and reload",
      {{"cluster", parts_.cluster}, {"prefix", prefix}, {"why", error.message}});
}

Task<> ObjectWatch::watch(std::string prefix, std::string kind, std::int64_t& position) {
  etcd::Watch changes(*connection_, {.range = etcd::KeyRange::prefix(prefix),
                                     .start_revision = position,
                                     .previous = true,
                                     .progress_notify = true,
                                     .reconnect = false});
  while (true) {
    const auto response = co_await changes.next();
    if (!response && etcd::is_not_authorised(response.error())) {
      log_refusal(prefix, response.error());
      co_return;
    }
    // An event at the compacted revision would lack its previous value.
    position = std::max({position, changes.next_revision(), changes.compact_revision() + 1});
    if (!response) break;
    for (const auto& event : response->events()) {
      if (!event.kv().key().starts_with(prefix) || !begins_deletion(event)) continue;
      const auto now = SystemClock{}.now().wall;
      parts_.on_deletion({.target = kind + event.kv().key().substr(prefix.size(), kMaxObjectName),
                          .from = now,
                          .until = now,
                          .intact_revision = event.kv().mod_revision() - 1,
                          .revision = event.kv().mod_revision()});
    }
  }
  ended_.set();
}

}  // namespace etcdmon::recovery
