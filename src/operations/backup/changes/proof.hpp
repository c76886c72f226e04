// backup/changes/proof.hpp: a new snapshot proves the segments before it: the previous snapshot and
// those segments must lead to its keys, values and revisions. That needs no request to etcd.
#pragma once

#include <string_view>

#include "backup/changes/reader.hpp"
#include "backup/record.hpp"

namespace etcdmon::backup {

/// `snapshot`: the content of `backup`, which need not be stored yet; empty: it is encrypted.
/// Only faults of the change log make the proof fail. If the last changes before the snapshot are
/// not stored yet, the others are compared with the snapshot's own history.
ChangeProof prove_changes(StoredFiles stored, HistoryFiles& files, const BackupRecord& backup,
                          std::string_view snapshot);

/// The result to keep when a verification is repeated. The earlier one still counts if its files
/// have expired or cannot be read.
ChangeProof latest_proof(const ChangeProof& earlier, const ChangeProof& repeated);

}  // namespace etcdmon::backup
