#include "collect/scrape/digest.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

namespace etcdmon::collect {

using series::SeriesId;

namespace {

template <class T>
std::uint16_t find_or_append(std::vector<T>& values, T value) {
  auto found = std::ranges::find(values, value);
  if (found == values.end()) found = values.insert(found, value);
  return static_cast<std::uint16_t>(found - values.begin());
}

constexpr double kNaN = std::numeric_limits<double>::quiet_NaN();
constexpr Duration kKeepAbsent = std::chrono::hours(1);

std::optional<double> known(double value) {
  return std::isnan(value) ? std::nullopt : std::optional(value);
}

std::optional<bool> known_flag(double value) {
  return std::isnan(value) ? std::nullopt : std::optional(value > 0.5);
}

// etcd prints sums of seconds with 17 digits. Rounded to microseconds they take a third of the
// memory.
double to_microseconds(double seconds) {
  constexpr double kMillion = 1e6;
  const double scaled = seconds * kMillion;
  return std::abs(scaled) < 9e15 ? std::nearbyint(scaled) / kMillion : seconds;
}

std::optional<double> count_long_syncs(const Digest& digest, std::span<const double> row) {
  constexpr double kLongSync = 2;  // seconds; etcd's nearest bound is 2.048
  const auto histograms = digest.histograms();
  const auto syncs = std::ranges::find(histograms, Family::kWalFsync, &HistogramColumns::family);
  if (syncs == histograms.end()) return std::nullopt;
  double count = 0;
  for (std::size_t i = 1; i < syncs->buckets.size(); ++i) {
    if (digest.bound_of(syncs->buckets[i - 1]) >= kLongSync) count += row[syncs->buckets[i]];
  }
  return known(count);
}

}  // namespace

ColumnMeanings::ColumnMeanings(std::span<const Meaning> meanings) {
  columns_.reserve(meanings.size());
  for (const auto& meaning : meanings) {
    columns_.push_back({meaning.family, meaning.part, meaning.group,
                        find_or_append(peers_, meaning.peer),
                        find_or_append(bounds_, meaning.bound)});
  }
  bounds_.shrink_to_fit();
}

std::size_t ColumnMeanings::memory_bytes() const {
  return columns_.capacity() * sizeof(Column) + peers_.capacity() * sizeof(std::uint64_t) +
         bounds_.capacity() * sizeof(double);
}

void Digest::bind(const PageReader& reader, series::MemberSeries& series, SteadyTime now) {
  std::map<Meaning, SeriesId> known;
  std::vector<Meaning> meanings(columns_.size());
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    const auto series = static_cast<SeriesId>(i);
    meanings[i] = columns_[i];
    if (is_in_use(series)) known.emplace(meanings[i], series);
  }
  std::vector<bool> present(columns_.size());
  slots_.assign(reader.slots(), kNone);
  server_id_ = 0;
  second_columns_.clear();
  const auto column_for = [&](const Meaning& meaning) {
    auto found = known.find(meaning);
    if (found == known.end()) {
      const auto fresh = series.add_column();
      if (!fresh) return kNone;
      if (*fresh >= meanings.size()) meanings.resize(*fresh + std::size_t{1});
      present.resize(meanings.size());
      meanings[*fresh] = meaning;
      found = known.emplace(meaning, *fresh).first;
    }
    present[found->second] = true;
    return found->second;
  };
  reader.for_each_slot([&](std::size_t slot, Meaning meaning) {
    if (meaning.family == Family::kServerId) {
      server_id_ = meaning.peer;
      return;
    }
    meaning.method = 0;
    meaning.rejection = ErrorCode::kOk;
    const auto also = std::exchange(meaning.also, Group::kAll);
    slots_[slot] = column_for(meaning);
    if (also == Group::kAll) return;
    meaning.group = also;
    if (const auto second = column_for(meaning); second != kNone)
      second_columns_.push_back({static_cast<std::uint32_t>(slot), second});
  });
  slots_.shrink_to_fit();
  second_columns_.shrink_to_fit();
  release_columns(meanings, present, series, now);
  columns_ = ColumnMeanings(meanings);
  group_columns();
}

void Digest::release_columns(std::span<Meaning> meanings, const std::vector<bool>& present,
                             series::MemberSeries& series, SteadyTime now) {
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    const auto column = static_cast<SeriesId>(i);
    if (present[i]) absent_.erase(column);
    if (present[i] || !is_in_use(column)) continue;
    const auto since = absent_.try_emplace(column, now).first;
    if (now - since->second <= kKeepAbsent) continue;
    absent_.erase(since);
    meanings[i] = Meaning{};
    series.drop_column(column);
  }
}

void Digest::group_columns() {
  struct Bucket {
    double bound;
    SeriesId series;
  };
  std::map<Meaning, std::pair<HistogramColumns, std::vector<Bucket>>> groups;
  peers_.clear();
  by_meaning_.clear();
  plain_.fill(kNone);
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    const auto series = static_cast<SeriesId>(i);
    if (!is_in_use(series) || absent_.contains(series)) continue;
    const auto meaning = columns_[i];
    if (meaning.peer != 0) peers_.push_back(meaning.peer);
    if (meaning.part == Part::kValue) {
      if (meaning.peer == 0 && meaning.group == Group::kAll) {
        plain_[static_cast<std::size_t>(meaning.family)] = series;
      } else {
        by_meaning_.push_back(series);
      }
      continue;
    }
    auto& [histogram, buckets] =
        groups[{.family = meaning.family, .group = meaning.group, .peer = meaning.peer}];
    histogram.family = meaning.family;
    histogram.group = meaning.group;
    histogram.peer = meaning.peer;
    if (meaning.part == Part::kSum) histogram.sum = series;
    if (meaning.part == Part::kCount) histogram.count = series;
    if (meaning.part == Part::kBucket) buckets.push_back({meaning.bound, series});
  }
  std::ranges::sort(by_meaning_, {}, [this](SeriesId series) { return columns_[series]; });
  std::ranges::sort(peers_);
  peers_.erase(std::ranges::unique(peers_).begin(), peers_.end());
  peers_.shrink_to_fit();

  histograms_.clear();
  histograms_.reserve(groups.size());
  for (auto& [key, group] : groups) {
    auto& [histogram, buckets] = group;
    std::ranges::sort(buckets, {}, &Bucket::bound);
    histogram.buckets.reserve(buckets.size());
    for (const auto& bucket : buckets) histogram.buckets.push_back(bucket.series);
    histograms_.push_back(std::move(histogram));
  }
}

void Digest::fill(std::span<const double> slots, std::vector<double>& row) const {
  row.assign(columns_.size(), kNaN);
  for (const auto series : slots_) {
    if (series != kNone) row[series] = 0;
  }
  for (std::size_t slot = 0; slot < slots_.size(); ++slot) {
    if (slots_[slot] != kNone) row[slots_[slot]] += slots[slot];
  }
  for (const auto& second : second_columns_) row[second.column] = 0;
  for (const auto& second : second_columns_) row[second.column] += slots[second.slot];
  for (const auto& histogram : histograms_) {
    for (std::size_t i = histogram.buckets.size(); i-- > 1;) {
      row[histogram.buckets[i]] -= row[histogram.buckets[i - 1]];
    }
    if (histogram.sum) row[*histogram.sum] = to_microseconds(row[*histogram.sum]);
  }
}

std::optional<SeriesId> Digest::column(Family family, Group group, std::uint64_t peer) const {
  if (group == Group::kAll && peer == 0) {
    if (columns_.empty()) return std::nullopt;
    const auto series = plain_[static_cast<std::size_t>(family)];
    return series == kNone ? std::nullopt : std::optional(series);
  }
  const Meaning wanted{.family = family, .group = group, .peer = peer};
  const auto meaning_of = [this](SeriesId series) { return columns_[series]; };
  const auto found = std::ranges::lower_bound(by_meaning_, wanted, {}, meaning_of);
  if (found == by_meaning_.end() || meaning_of(*found) != wanted) return std::nullopt;
  return *found;
}

double Digest::value(std::span<const double> row, Family family, Group group,
                     std::uint64_t peer) const {
  const auto series = column(family, group, peer);
  return series ? row[*series] : kNaN;
}

model::MetricsFacts Digest::facts(SteadyTime at, std::span<const double> row) const {
  const auto value = [&](Family family, std::uint64_t peer = 0) {
    return this->value(row, family, Group::kAll, peer);
  };
  model::MetricsFacts facts;
  facts.at = at;
  facts.process_start_time = known(value(Family::kStartTime));
  facts.has_leader = known_flag(value(Family::kHasLeader));
  facts.is_leader = known_flag(value(Family::kIsLeader));
  facts.is_learner = known_flag(value(Family::kIsLearner));
  facts.defrag_inflight = known_flag(value(Family::kDefragInflight));
  facts.snapshot_apply_inflight = known_flag(value(Family::kSnapshotApplyInflight));
  facts.leader_changes_seen = known(value(Family::kLeaderChanges));
  facts.leader_transfers = known(this->value(row, Family::kGrpcHandled, Group::kLeaderTransfer));
  if (server_id_ != 0) facts.server_id = MemberId{server_id_};
  const double quota = value(Family::kQuota);
  if (quota >= 0 && quota < 1.8e19) facts.quota = static_cast<std::uint64_t>(quota);
  facts.compact_revision = known(value(Family::kCompactRevision));
  facts.revision = known(value(Family::kRevision));
  facts.put_bytes = known(value(Family::kPutBytes));
  facts.leases_expired = known(value(Family::kLeasesExpired));
  facts.leases_renewed = known(value(Family::kLeasesRenewed));
  facts.auth_revision = known(value(Family::kAuthRevision));
  facts.watchers = known(value(Family::kWatchers));
  facts.proposals_pending = known(value(Family::kProposalsPending));
  facts.commit_index = known(value(Family::kProposalsCommitted));
  facts.long_syncs = count_long_syncs(*this, row);
  facts.link_heartbeat_bytes = known(value(Family::kPeerReceived));

  std::vector<model::MetricsFacts::Peer> peers;
  peers.reserve(peers_.size());
  for (const auto id : peers_) {
    model::MetricsFacts::Peer peer;
    peer.id = MemberId{id};
    peer.active = known(value(Family::kPeerActive, id));
    peer.known = known(value(Family::kPeerKnown, id));
    peer.disconnected_total = known(value(Family::kPeerDisconnected, id)).value_or(0);
    peer.sent_failures_total = known(value(Family::kPeerSentFailures, id)).value_or(0);
    peer.received_failures_total = known(value(Family::kPeerReceivedFailures, id)).value_or(0);
    peer.received_bytes_total = known(value(Family::kPeerReceived, id)).value_or(0);
    peer.receives_snapshot = value(Family::kSnapshotSends, id) > 0;
    for (const auto& histogram : histograms_) {
      if (histogram.family != Family::kPeerRtt || histogram.peer != id) continue;
      if (histogram.count) peer.rtt_count = known(row[*histogram.count]);
      if (histogram.sum) peer.rtt_sum_seconds = known(row[*histogram.sum]);
    }
    peers.push_back(peer);
  }
  facts.peers = std::move(peers);
  return facts;
}

std::size_t Digest::memory_bytes() const {
  std::size_t bytes = sizeof(Digest) + columns_.memory_bytes() +
                      (slots_.capacity() + by_meaning_.capacity()) * sizeof(SeriesId) +
                      second_columns_.capacity() * sizeof(SecondColumn) +
                      histograms_.capacity() * sizeof(HistogramColumns);
  for (const auto& histogram : histograms_) {
    bytes += histogram.buckets.capacity() * sizeof(SeriesId);
  }
  return bytes;
}

}  // namespace etcdmon::collect
