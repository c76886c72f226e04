// backup/jobs/extract_file.hpp: writes the state of a point in time to a snapshot file.
#pragma once

#include <cstdint>
#include <string>

#include "backup/archive.hpp"
#include "backup/changes/extraction.hpp"
#include "backup/changes/latest.hpp"

namespace etcdmon::backup {

struct ExtractOrder {
  PointInTime point{};
  std::string backup{};     ///< see extract()
  std::string directory{};  ///< of the file
  std::string file{};       ///< its path; empty: it is named like a backup
};

struct ExtractedFile {
  Extraction extraction{};
  std::string path{};
  std::uint64_t bytes = 0;
  std::string sha256{};
};

/// For `--at=latest`, turns `order` into one for a revision.
/// Errors: those of find_latest().
Result<LatestState> resolve_latest(Archive& archive, const Catalogue& catalogue,
                                   const Wording& wording, ExtractOrder& order);

/// The file appears only when it is complete. Errors: kAlreadyExists; those of extract().
Result<ExtractedFile> extract_to_file(Archive& archive, const Catalogue& catalogue,
                                      const ExtractOrder& order);

/// "revision 4711 (2026-12-20T03:12:00Z), from NAME and 12 later changes".
std::string describe_extraction(const Extraction& extraction);

}  // namespace etcdmon::backup
