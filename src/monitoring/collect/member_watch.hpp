// collect/member_watch.hpp: sends requests to one member and keeps the facts that they show.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "collect/advertised_urls.hpp"
#include "collect/member_certificates.hpp"
#include "collect/member_connection.hpp"
#include "collect/member_scraper.hpp"
#include "collect/membership.hpp"
#include "collect/path_check.hpp"
#include "collect/watch_context.hpp"
#include "model/cluster_view.hpp"
#include "model/member.hpp"

namespace etcdmon::collect {

/// Writes that pass through raft and change nothing.
enum class WriteProbe : std::uint8_t {
  kEmpty,  ///< a transaction without keys
  kPut,    ///< a Put whose condition is never true: needs permission for its key, and space
};

/// Whether a linearizable read finds a quorum.
Task<bool> reads_with_quorum(etcd::Client& client, Deadline deadline);

/// Watches a member, or an endpoint whose member is not known yet. Each request has its own
/// deadline. Except for samples, at most one of each kind is running.
///
/// After 900 ms without an answer a pulse counts as missed. Then a Status call on a new connection
/// and a scrape show whether the member hangs or is busy.
///
/// Threads:  the loop only.
/// Lifetime: a caller holds a shared_ptr until its request has ended. retire() must have completed
/// before destruction.
class MemberWatch : public std::enable_shared_from_this<MemberWatch> {
 public:
  MemberWatch(WatchContext& context, WatchTarget target);

  void start();
  /// Closes all connections; running requests are cancelled.
  Task<> retire();
  bool is_retired() const { return retired_; }
  /// Takes a new entry of the member list. New URLs are used when the present one fails.
  void update(WatchTarget target);

  /// Calls Status.
  Task<> pulse();
  /// The result of the last pulse was discarded, because this process was late.
  bool discarded_pulse() const { return discarded_pulse_; }
  Task<> health_check();
  Task<> linearizable_read();
  /// Sets MemberFacts::local_members. It does not pass through raft.
  Task<> read_local_members(Duration timeout);
  /// Sends a linearizable read that does not change facts(). False: it failed, or was not sent.
  Task<bool> works_with_quorum(Deadline deadline);
  /// nullopt: nothing was learned, because the connection ended or this process was late.
  Task<std::optional<model::ProbeOutcome>> write(WriteProbe kind);
  /// A linearizable read that only adds to the latency percentiles, and does not change facts().
  /// Returns the revision; nullopt: the read failed.
  Task<std::optional<std::int64_t>> sample_read();
  /// The same for an empty write. nullopt: as for write().
  Task<std::optional<model::ProbeOutcome>> sample_write();
  /// Whether a linearizable read has succeeded, and later samples have not been failing for
  /// model::kLongestStall. After that time, the member has an outage and no latency.
  bool answers_reads(SteadyTime now) const;
  /// If the member is asked at another URL: whether its advertised client URLs work.
  Task<> check_advertised() { return advertised_.check(); }
  /// Status with the privileged login, if there is one.
  Task<Result<model::StatusSample>> privileged_status(Deadline deadline);
  /// HashKV at `revision` with the privileged login, if there is one. Revision 0: the latest.
  Task<Result<model::HashSample>> hash(std::int64_t revision, Deadline deadline);
  /// The member list through quorum (3.5+; on 3.4 this member's own).
  Task<Result<etcd::MemberListReply>> quorum_members(Deadline deadline);
  Task<Result<etcd::AlarmReply>> alarms(bool is_privileged, Deadline deadline);

  const model::MemberFacts& facts() const { return facts_; }
  MemberConnection& connections() { return connection_; }
  MemberId id() const { return facts_.entry.id; }
  bool has_url() const { return !connection_.urls().empty(); }
  const std::string& url() const { return connection_.url(); }
  bool busy() const { return facts_.asked_since.has_value(); }
  /// True if the last pulse reached the member, even if it answered with an error.
  bool answering() const;
  /// It refused a request, since the monitor has no login or its user lacks a permission.
  bool refuses_login() const;
  /// True if a pulse found another leader or term since the last call.
  bool take_leader_view_changed() { return std::exchange(leader_view_changed_, false); }
  model::MemberView view(Now now) const { return scraper_.metrics().view(now, facts_.status); }
  void record_hash(model::HashSample sample);
  /// Takes over the hashes of an earlier watch: the next comparison may be hours away.
  void restore_hashes(const model::MemberFacts& before);
  /// After a restore, they describe data that the member no longer has.
  void forget_hashes() { restore_hashes({}); }
  MemberScraper& scraper() { return scraper_; }
  const MemberScraper& scraper() const { return scraper_; }

 private:
  void on_connection_event(const etcd::ConnectionEvent& event);
  Task<std::optional<model::StatusSample>> find_other_member(MemberConnection::Ptr connection,
                                                             SteadyTime sent, Deadline deadline);
  void forget_old_endpoint();
  void forget_other_member();
  void on_status(const model::StatusSample& sample, bool is_measured);
  void add_latency(ProbeKind kind, const TimedRequest& probe);
  /// False: the probe has no latency.
  bool add_sample(ProbeKind kind, const TimedRequest& timed);
  void on_other_member(const model::StatusSample& sample);
  void on_missed(const model::ProbeOutcome& pulse);
  Task<> second_probe();
  Task<> check_new_connections();
  Task<> read_rejected_certificate();
  Task<model::ProbeOutcome> try_new_connection(Duration timeout);
  void scrape_now();
  Task<> read(MemberConnection::Ptr connection, etcd::Consistency consistency);
  Duration read_timeout() const;
  void check_path_if_slow();
  Task<> check_own_path();

  WatchContext& context_;
  model::MemberFacts facts_;
  MemberConnection connection_;
  MemberScraper scraper_;
  MemberCertificates certificates_;
  std::size_t other_members_ = 0;  ///< URLs in a row at which another member answered
  AdvertisedUrls advertised_;
  SteadyTime reads_answered_until_{};  ///< see answers_reads()
  LossCounter losses_;
  bool read_by_other_member_ = false;
  bool reading_ = false;
  bool probing_ = false;
  bool checks_new_connections_ = false;
  bool retired_ = false;
  bool discarded_pulse_ = false;
  bool leader_view_changed_ = false;
};

}  // namespace etcdmon::collect
