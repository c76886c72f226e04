// app/recorded_fields.hpp: the fields of a recorded step by name, for writing and reading them.
#pragma once

#include <boost/preprocessor/seq/for_each.hpp>
#include <boost/preprocessor/stringize.hpp>
#include <boost/preprocessor/variadic/to_seq.hpp>

#include "app/recording.hpp"
#include "model/peer_finding.hpp"
#include "model/rejections.hpp"
#include "model/trends.hpp"

namespace etcdmon::app {

// Declares each member under its own name. The structured binding does not compile if a struct has
// a field that its row lacks.
#define ETCDMON_FIELD(unused, record, name) field(BOOST_PP_STRINGIZE(name), record.name);
#define ETCDMON_FIELDS(Type, ...)                                                       \
  static void fields(Type& record, const auto& field) {                                 \
    [[maybe_unused]] const auto& [__VA_ARGS__] = record;                                \
    BOOST_PP_SEQ_FOR_EACH(ETCDMON_FIELD, record, BOOST_PP_VARIADIC_TO_SEQ(__VA_ARGS__)) \
  }

/// A format as in base/stored_fields.hpp, but recordings are lines of text and not JSON.
struct StepFormat {
  ETCDMON_FIELDS(evaluation::Input, monitoring, is_overloaded, seen, views, series, reports,
                 maintenance, other_work, recovery, expired_leases, lost_revision, accepted_loss);
  static void fields(RecordedStep& step, const auto& field) {
    auto& [process, started, known, input] = step;
    field("process", process);
    field("started", started);
    field("known", known);
    fields(input, field);
  }
  ETCDMON_FIELDS(Now, steady, wall);
  ETCDMON_FIELDS(Error, code, message, cause, reason, is_from_login);
  ETCDMON_FIELDS(Bytes, value);
  ETCDMON_FIELDS(collect::MonitoringOptions, pulse_interval, health_check_interval,
                 metrics_interval, election_timeout, hash_check_interval, latency_probe,
                 write_probe, max_body);
  ETCDMON_FIELDS(model::KnownCluster, id, members, endpoints, distribution, revision, applied,
                 displaced);
  ETCDMON_FIELDS(model::KnownCluster::Displaced, id, revision, applied, at, lacked_data);
  ETCDMON_FIELDS(model::KnownCluster::Endpoint, url, answered);

  ETCDMON_FIELDS(model::Observation, cluster, at, members, membership, endpoints, rivals, alarms,
                 alarms_at, alarms_not_authorised, pulse_rounds, pulse_on, round_void, loop_lag,
                 voided_rounds, missed_ticks, last_health_check, last_health_check_wall,
                 auth_required, login_error, probes, longest_pause, distribution, token_rejections,
                 clusters, peer_findings, awaits_peer_ports);
  ETCDMON_FIELDS(model::PeerFinding, member, endpoint, peer_url, name, has_served, sign, awaited,
                 evidence, fault, fix, other_cluster, other_cluster_url);
  ETCDMON_FIELDS(model::EndpointFacts, url, answered, cluster_id, last_error, tried, client_url);
  ETCDMON_FIELDS(model::AlarmEntry, member, type);
  ETCDMON_FIELDS(model::MembershipFacts, members, confirmed_at, changed_at, cluster_id,
                 restored_as);
  ETCDMON_FIELDS(model::RivalServer, url, name, leader, revision);
  ETCDMON_FIELDS(model::AnsweringCluster, id, url, members, revision, keys);
  ETCDMON_FIELDS(model::TokenRejection, member, issuer);
  ETCDMON_FIELDS(model::ProbeLatencies, read, write);
  ETCDMON_FIELDS(model::ProbeLatency, samples, p50_ms, p95_ms, p99_ms, unavailable);
  ETCDMON_FIELDS(model::WritePause, length, at);

  ETCDMON_FIELDS(model::MemberFacts, entry, endpoint, fallback, fallback_reason, connection, path,
                 status, answers, missed, pulse, asked_since, second_probe, linearizable_read,
                 serializable_read, write_probe, new_connection, local_members, local_members_at,
                 hash, hash_history, certificates, peer_certificate_error, metrics, scrape,
                 metrics_url, answered_by, answered_cluster, grpc_proxy, has_gateway);
  ETCDMON_FIELDS(model::MemberEntry, id, name, peer_urls, client_urls, learner);
  ETCDMON_FIELDS(model::StatusSample, sent, received, cluster_id, member_id, version, leader,
                 raft_term, raft_index, raft_applied_index, revision, db_size, db_size_in_use,
                 db_size_quota, storage_version, learner, errors);
  ETCDMON_FIELDS(model::ProbeOutcome, sent, finished, error);
  ETCDMON_FIELDS(model::ConnectionFacts, state, since, last_error, last_up, last_ended, connects,
                 failures);
  ETCDMON_FIELDS(model::MetricsFacts, at, process_start_time, has_leader, is_leader, is_learner,
                 defrag_inflight, snapshot_apply_inflight, leader_changes_seen, server_id, quota,
                 compact_revision, auth_revision, watchers, leases, client_connections,
                 proposals_pending, commit_index, long_syncs, peers, link_heartbeat_bytes, revision,
                 put_bytes, leases_expired, leases_renewed, rejections, leader_transfers);
  ETCDMON_FIELDS(model::Rejections, answers_per_second, kinds, latest_per_second);
  ETCDMON_FIELDS(model::Rejections::Kind, code, method, total, per_second);
  ETCDMON_FIELDS(model::MetricsFacts::Peer, id, active, known, disconnected_total,
                 sent_failures_total, received_failures_total, received_bytes_total, rtt_count,
                 rtt_sum_seconds, receives_snapshot);
  ETCDMON_FIELDS(model::HashSample, at, revision, compact_revision, hash, version);
  ETCDMON_FIELDS(model::CertificateFacts, where, subject, issuer, not_before, not_after);
  ETCDMON_FIELDS(model::PathFacts, round_trip, tried_at, silent_at, losses, lost_at);

  ETCDMON_FIELDS(model::MemberView, values, recent, latencies, read_probe_median_1m_ms,
                 metrics_time_1m, durations, scrapes, scrape_failures, malformed_lines,
                 read_latency_source, write_latency_source, client_connections_source, short_values,
                 reads_fail, writes_fail, has_lossy_link, trends, counters);
  ETCDMON_FIELDS(model::MemberTrends, rises, exits);
  ETCDMON_FIELDS(model::Rise, indicator, usual, now, since);
  ETCDMON_FIELDS(model::MemoryBeforeExit, usual, last, at);
  ETCDMON_FIELDS(model::ShortValues, now, last_interval);
  ETCDMON_FIELDS(model::RecentRates, error_ratio, failed_proposals, failed_heartbeats, cpu_cores,
                 client_sent_bytes, client_received_bytes, read_requests, requests, events, syncs,
                 commits, reads, writes, since_last_sync, failing_method);
  ETCDMON_FIELDS(model::RecentTimes, count, p50, p90, p95, p99);
  ETCDMON_FIELDS(model::SinceLastSync, lasted, received_bytes, sent_bytes, proposals_pending_for);
  ETCDMON_FIELDS(model::LatencySummary, operation, source, origin, count, window, p50_ms, p95_ms,
                 p99_ms);
  ETCDMON_FIELDS(model::DurationBucket, timed, up_to, count);

  ETCDMON_FIELDS(evaluation::Reports, benchmark, backup, changes, forecasts, findings, filling,
                 circumstances, given_verdicts, is_health_unproven, without_latency);
  ETCDMON_FIELDS(evaluation::Recovery, damage, step);
  ETCDMON_FIELDS(evaluation::ExpiredLeases, count, since);
  ETCDMON_FIELDS(alert::BenchmarkTrend, worse_percent, what);
  ETCDMON_FIELDS(model::BackupFacts, last, source, trouble, none_since, verification, restore_time,
                 unread);
  ETCDMON_FIELDS(model::ChangeLogFacts, is_whole, lag, lag_revisions, covered_from, covered_until,
                 gaps, bytes, max_bytes);
  ETCDMON_FIELDS(model::Forecasts, db_full, disk_full, fd_limit);
  ETCDMON_FIELDS(model::LimitForecast, earliest, expected, latest, member, horizon, based_on);
  ETCDMON_FIELDS(alert::Finding, subject, member, severity, summary, detail, value, threshold,
                 labels, runbook, annotations, since, stays_pending, member_state, next, culprit,
                 figures, summary_after_outage);
  ETCDMON_FIELDS(model::Verdict, check, severity, member, subject, summary, detail, since,
                 monitor_only, value, threshold, is_data_at_risk, summary_after_outage);
  ETCDMON_FIELDS(alert::Filling, prefix, text, last_writes, last_written, repair, live_bytes,
                 are_keys_small);
  ETCDMON_FIELDS(alert::Circumstances, recent_writes, retained_writes, risen_reads, filling,
                 growing, deletion, benchmark_since, backup_since, repair_since, had_slow_disk);
  ETCDMON_FIELDS(alert::LeadingWrites, group, sentence, addition, per_second, before_per_second,
                 has_risen, since, until, began);
  ETCDMON_FIELDS(alert::RisenReads, sentence, load, member, since, has_become_usual);
  ETCDMON_FIELDS(alert::ReportedKeys, prefix, sentence, culprit);

  ETCDMON_FIELDS(model::Maintenance, id, cluster, members, starts_at, until, by, reason, ended_at,
                 ended_by, has_unplanned_loss, next, steps, unsent, longest_pause);
  ETCDMON_FIELDS(model::MaintainedMember, id, name, state, stopped_at, back_at, done_at,
                 version_before, process_start);
  ETCDMON_FIELDS(model::NextStop, member, obstacle, reason, wait);
  ETCDMON_FIELDS(model::UnsentAlert, alert_id, rule, subject, severity, is_resolved, text, at);
  ETCDMON_FIELDS(model::Advice, text, host, command, touches, title, where, then, then_command,
                 instruction);
};

#undef ETCDMON_FIELDS
#undef ETCDMON_FIELD

}  // namespace etcdmon::app
