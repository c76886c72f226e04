// model/diagnosis.hpp: the cause of a problem, with the evidence for and against it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::model {

/// The kinds of cause that the status, incidents and `explain` name.
enum class CauseKind : std::uint8_t {
  kUnknown,
  // What somebody did, or what happened outside the cluster.
  kBackup,
  kBenchmark,
  kCertificate,
  kChange,
  kClock,
  kMonitor,
  kQuota,
  // Work for etcd.
  kCompaction,
  kDefragmentation,
  kLargeReads,
  kLoad,
  kSnapshot,
  kWatcher,
  // Resources.
  kCpu,
  kMemory,
  kNetwork,
  kData,
  kDatabase,
  kDisk,
  kDiskFull,
  // Members.
  kMember,
  kMemberDown,
  // Symptoms.
  kLeader,
  kAlert,
  kAnomaly,
  kErrors,
  kLatency,
  kOther,
};
std::string_view name_of(CauseKind kind);           ///< "large_reads"; empty for kUnknown
CauseKind parse_cause_kind(std::string_view name);  ///< kUnknown if there is none with this name
/// Whether it only repeats what was observed, and so explains nothing.
bool is_symptom(CauseKind kind);

enum class Certainty : std::uint8_t { kPossible, kLikely, kCertain };
std::string_view name_of(Certainty certainty);     ///< "likely"
Certainty parse_certainty(std::string_view name);  ///< kPossible if there is none with this name
std::string_view label_of(Certainty certainty);    ///< "Most likely cause"

/// A value or an event that speaks for or against a cause.
struct CauseEvidence {
  std::string text;                ///< "Free disk space of m3"
  std::string metric{};            ///< whose chart shows it; empty: `text` has the values
  std::string member{};            ///< name; empty: the cluster
  std::optional<double> before{};  ///< the usual value
  std::optional<double> now{};     ///< the value that shows the problem
  std::string unit{};              ///< "bytes", "seconds", …; empty: a plain number
  std::optional<WallTime> at{};    ///< when it changed, or happened

  bool operator==(const CauseEvidence&) const = default;
};

/// The identity of a cause. Its sentences are only for people, so rewording them changes nothing.
struct CauseKey {
  CauseKind kind = CauseKind::kUnknown;
  std::vector<std::string> members{};  ///< names, sorted; empty: the whole cluster
  /// What the kind leaves open, from the general to the specific: "live keys /reports/scan/".
  /// Empty: nothing more is known.
  std::string culprit{};

  /// Whether both can be the same cause, with more or less detail: the kind is the same, the
  /// members of one include those of the other, and one culprit begins with the other.
  bool agrees_with(const CauseKey& other) const;
  /// "disk m2,m3: stall". A key with a more specific culprit begins with this text.
  std::string to_text() const;
  bool operator==(const CauseKey&) const = default;
};

/// The general part of a culprit. These words are stored, so they never change.
namespace culprits {
/// Of kDisk: fsyncs take longer than an election timeout.
inline constexpr std::string_view kStall = "stall";
/// Of kNetwork. Slow links are only in stored causes.
inline constexpr std::string_view kSlowLinks = "slow";
inline constexpr std::string_view kCut = "cut";
inline constexpr std::string_view kMonitorLink = "monitor";
/// Of kChange: the script of a restore has stopped all members.
inline constexpr std::string_view kRestore = "restore";
/// Of kLoad.
inline constexpr std::string_view kConnections = "connections";
/// Of kMemberDown. Without one of these, members just stopped responding.
inline constexpr std::string_view kProcess = "process";
inline constexpr std::string_view kHost = "host";
/// Of kDatabase. The keys follow after a space, if they are known.
inline constexpr std::string_view kLiveKeys = "live keys";
inline constexpr std::string_view kOldRevisions = "old revisions";
inline constexpr std::string_view kFreePages = "free pages";
inline constexpr std::string_view kWrites = "writes";
}  // namespace culprits

/// If the cause is not known, `text` is empty, and an incident keeps its observations in
/// `evidence`.
struct Diagnosis {
  CauseKind kind = CauseKind::kUnknown;
  std::string text{};  ///< "The disk of m2 is slow." Further sentences add details.
  Certainty certainty = Certainty::kPossible;
  std::vector<CauseEvidence> evidence{};
  std::string member{};  ///< name of the one on which to take the next step; empty: any
  bool blocks = false;   ///< `member` runs, but completes no request
  /// A second cause that the evidence does not rule out. `text` names both.
  CauseKind alternative = CauseKind::kUnknown;
  std::vector<std::string> members{};  ///< as in CauseKey
  std::string culprit{};               ///< as in CauseKey

  CauseKey key() const { return {kind, members, culprit}; }
  bool is_known() const { return kind != CauseKind::kUnknown; }
  bool is_confident() const { return is_known() && certainty != Certainty::kPossible; }
  /// The first sentence of `text`, for titles and lists. Compare causes by key().
  std::string_view statement() const;
  bool operator==(const Diagnosis&) const = default;
};

}  // namespace etcdmon::model
