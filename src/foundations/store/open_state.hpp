// store/open_state.hpp: opens state.db for a monitor, which must also run if the file is unusable.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "store/state_store.hpp"

namespace etcdmon::store {

namespace detail {
class FileLock;
}

/// Why a monitor keeps its state in memory instead of state.db.
struct UnusableState {
  enum class Fault : std::uint8_t {
    kUnwritable,     ///< the file or its directory is read-only, full or out of reach
    kDamaged,        ///< SQLite rejects the file
    kDamagedRecord,  ///< SQLite accepts the file, but the monitor cannot parse one of its records
    kGone,           ///< the file is empty or missing, and there is a daily copy
    kNewer,          ///< a later release has written it
  };

  Fault fault = Fault::kUnwritable;
  std::string why{};
  bool is_lost = false;  ///< the file may have records that the monitor has not read
};

struct OpenedState {
  std::unique_ptr<StateStore> store;
  std::optional<UnusableState> unusable{};  ///< `store` is then in memory
  /// Keeps other monitors and `state repair` away from an unusable file.
  std::shared_ptr<detail::FileLock> lock{};
};

/// Opens the file, or else a store in memory. That store begins with the records and the waiting
/// notifications of the file if it is only unwritable. Nothing is taken from a damaged file, in
/// which a silence may have become one for all alerts. An unusable file is left as it is.
///
/// `known`: an error that the caller has already had with the file or its directory.
/// Blocks. Errors: kFailedPrecondition: another monitor uses the file.
Result<OpenedState> open_state_or_memory(const std::string& path,
                                         const std::optional<Error>& known = {});

/// For a monitor that can get its state elsewhere, and has locked the file. Returns the new name;
/// empty: the file is missing, or not damaged. The daily copy of an empty or missing file is
/// renamed too, so that a new file can be created. Errors: kPermissionDenied.
Result<std::string> set_aside_damaged_state(const std::string& path, WallTime now);

}  // namespace etcdmon::store
