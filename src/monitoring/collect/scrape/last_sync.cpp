#include "collect/scrape/last_sync.hpp"

#include <chrono>
#include <cmath>

namespace etcdmon::collect {

namespace {

// At most. Both streams to each peer send a heartbeat of their own, whatever raft does.
double bytes_of_idle_streams(std::size_t peers, Duration within) {
  constexpr double kHeartbeatBytes = 32;
  constexpr std::chrono::duration<double> kHeartbeatInterval{5.0 / 3};
  return 2 * static_cast<double>(peers) * kHeartbeatBytes * (within / kHeartbeatInterval + 1);
}

}  // namespace

std::optional<LastSync::Totals> LastSync::totals_of(const Digest& digest,
                                                    std::span<const double> row) {
  const auto value = [row](std::optional<series::SeriesId> column) {
    return column && !std::isnan(row[*column]) ? row[*column] : 0;
  };
  std::optional<Totals> totals;
  for (const auto& histogram : digest.histograms()) {
    if (histogram.family != Family::kWalFsync) continue;
    totals = Totals{};
    for (const auto bucket : histogram.buckets) totals->syncs += value(bucket);
  }
  if (!totals) return totals;
  for (const auto peer : digest.peers()) {
    totals->received_bytes += value(digest.column(Family::kPeerReceived, Group::kAll, peer));
    totals->sent_bytes += value(digest.column(Family::kPeerSent, Group::kAll, peer));
  }
  totals->peers = digest.peers().size();
  totals->has_pending_proposals = value(digest.column(Family::kProposalsPending)) > 0;
  totals->has_leader = value(digest.column(Family::kHasLeader)) > 0;
  return totals;
}

model::SinceLastSync LastSync::add(SteadyTime at, const std::optional<Totals>& totals) {
  // Smaller totals are those of a new process.
  const bool stands_still = totals && first_ && totals->syncs == first_->syncs &&
                            totals->has_leader == first_->has_leader &&
                            totals->sent_bytes >= first_->sent_bytes &&
                            totals->sent_bytes - first_->sent_bytes <=
                                bytes_of_idle_streams(totals->peers, at - first_at_);
  if (!stands_still) {
    first_ = totals;
    first_at_ = at;
    pending_since_.reset();
  }
  if (!totals) return {};
  if (!totals->has_pending_proposals)
    pending_since_.reset();
  else if (!pending_since_)
    pending_since_ = at;
  return {.lasted = at - first_at_,
          .received_bytes = totals->received_bytes - first_->received_bytes,
          .sent_bytes = totals->sent_bytes - first_->sent_bytes,
          .proposals_pending_for = at - pending_since_.value_or(at)};
}

}  // namespace etcdmon::collect
