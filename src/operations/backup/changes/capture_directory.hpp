// backup/changes/capture_directory.hpp: the files of a running capture on its own machine.
#pragma once

#include <deque>
#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "backup/changes/spool.hpp"
#include "backup/changes/status.hpp"
#include "backup/job.hpp"
#include "backup/work_directory.hpp"

namespace etcdmon::backup {

/// Has the segments that a capture could not store before it ended, for the next one. It is also
/// how the capture and the commands on its machine talk: they ask it to store the open segment, and
/// it tells them which chains it has written and why it has stalled. One capture uses the directory
/// at a time; others, and one that cannot write there, do without it.
class CaptureDirectory {
 public:
  explicit CaptureDirectory(const Job::Options& job);

  /// May be repeated until it succeeds.
  bool claim();

  /// In the order of their names. They are encrypted if their names say so.
  std::vector<FinishedSegment> read_waiting();
  /// Adds to the waiting segments, and encrypts them like stored ones. Errors: of the first one
  /// that could not be saved.
  Task<Result<void>> save_waiting(std::deque<FinishedSegment> segments,
                                  std::uint64_t database_bytes);
  /// Those that it has read or saved are all stored now. A file that could not be read stays.
  void forget_waiting();

  /// For ClusterIdentity::chains, the last one last. Needs no claim.
  std::vector<Chain> read_chains() const;
  void write_chains(std::span<const Chain> chains) const;

  /// Of a running capture; nullopt: it has not stalled, or that is unknown. Needs no claim.
  std::optional<Stall> read_stall() const;
  /// The same, or else the segments that a capture has left here when it ended.
  std::optional<Stall> read_unstored() const;
  /// It must be repeated within a minute, so that a killed capture does not seem to be stalled.
  void write_stall(const std::optional<Stall>& stall) const;

  bool is_asked_to_store() const;
  void answer() const;
  /// For other processes. True: a running capture has closed its segment and tried to store it.
  /// Waits for some seconds at most.
  static bool ask_to_store(const Job& job);
  /// For other processes. True: a capture has run on this machine, and none runs now.
  static bool has_stopped(const Job& job);

 private:
  std::filesystem::path path_;
  std::vector<std::string> recipients_;
  std::uint64_t min_free_ = 0;
  std::optional<WorkDirectory> lock_;
  std::vector<std::filesystem::path> waiting_;
};

}  // namespace etcdmon::backup
