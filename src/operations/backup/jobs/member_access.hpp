// backup/jobs/member_access.hpp: how a job receives a snapshot from a member.
#pragma once

#include <string>
#include <vector>

#include "backup/job.hpp"
#include "backup/source_member.hpp"
#include "etcd/client.hpp"
#include "net/tls.hpp"

namespace etcdmon::backup {

struct MemberAccess {
  net::TlsOptions tls{};
  Duration dial_timeout{};
  etcd::Credentials login{};  ///< snapshots need the root role; no user: no login
};

/// The voters of `view` that have the hash of a majority. Empty: there is no majority.
/// Errors: those of Job::wait().
Result<std::vector<MemberId>> ask_for_majority(Job& job, const MemberAccess& access,
                                               const model::ClusterView& view);

/// Compares the snapshot in `path`, which has `revision`, with the data of the `witnesses`. Takes
/// at most a minute, and half of the job's remaining time.
HashComparison compare_snapshot(Job& job, const MemberAccess& access, const Witnesses& witnesses,
                                const std::string& path, std::int64_t revision);

/// Writes the member's snapshot to `path`, and checks its SHA-256.
/// Errors: those of etcd::save_snapshot() and Job::wait().
Result<void> receive_snapshot(Job& job, const MemberAccess& access, const SourceMember& member,
                              const std::string& path, bool may_lack_quorum = false);

}  // namespace etcdmon::backup
