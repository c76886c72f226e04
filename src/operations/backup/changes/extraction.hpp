// backup/changes/extraction.hpp: makes the snapshot of a point in time from a backup and the
// changes after it.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "backup/changes/key_balance.hpp"
#include "backup/changes/reader.hpp"
#include "snapshot/database_writer.hpp"

namespace etcdmon::backup {

struct Extraction {
  BackupRecord base{};
  std::int64_t revision = 0;
  WallTime time{};  ///< the requested one, else when `revision` arrived
  std::int64_t keys = 0;
  std::int64_t changes = 0;
  std::size_t segments = 0;
  snapshot::WrittenDatabase database{};
  std::optional<MassDeletion> deletion{};  ///< between `base` and `revision`
  Recoverability::Kind verdict = Recoverability::Kind::kCovered;
  std::string doubt{};               ///< the text of that verdict, which is also a note
  std::vector<std::string> notes{};  ///< what the user must know, in sentences
};

struct ExtractionOutput {
  /// Returns where a new, empty file is written. An earlier one is no longer needed.
  std::function<Result<snapshot::BoltWriter::Append>()> open{};
  decltype(Walk::on_progress) on_progress{};
};

/// If a file is unusable, an older backup or an overlapping segment takes its place. `backup`: the
/// name of the one to begin with; empty: the newest before `point`.
///
/// Errors: kDataLoss: unusable files, with their names and the times that remain usable;
///         kNotFound: no such backup; those of Recoverability::error(), the files and the output.
Result<Extraction> extract(Catalogue catalogue, HistoryFiles& files, const PointInTime& point,
                           const std::string& backup, const ExtractionOutput& output);

}  // namespace etcdmon::backup
