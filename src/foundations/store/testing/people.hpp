// store/testing/people.hpp: changes accounts and silences, and knows what must remain of them.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "store/fleet/ledger.hpp"
#include "store/testing/memory_records.hpp"

namespace etcdmon::store::simulation {

bool has_entry(const LedgerEntries& entries, const std::string& subject, const LedgerEntry& entry);

/// It judges by the records that a monitor would use, and by what people did and when. The ledger
/// only tells it which changes are still stored somewhere.
class People {
 public:
  struct Occasion {
    double at = 0;
    WallTime wall{};  ///< by the clock of the monitor
    std::string monitor{};
    bool is_command = false;  ///< only accounts can be changed
    unsigned dice = 0;
  };
  struct Counts {
    unsigned changes = 0;
    unsigned removals = 0;
    unsigned uncovered = 0;
  };
  using IsStored = std::function<bool(const std::string& subject, const LedgerEntry& entry)>;

  void change(MemoryRecords& records, const Occasion& occasion);
  /// Expects nothing more of the changes that are not stored, and describes them.
  std::vector<std::string> give_up(const IsStored& is_stored);

  std::vector<std::string> missing_changes(RecordTable& records) const;
  /// Only of those removals that were made on `monitor` from `from` to `to`.
  std::vector<std::string> undone_removals(RecordTable& records, const std::string& monitor,
                                           double from, double to) const;
  void count(Counts& counts) const;

 private:
  struct Action {
    std::string kind{};
    std::string key{};
    std::size_t creation = 0;  ///< the number of the action that has created the subject
    bool is_removal = false;
    Occasion occasion{};
    WallTime latest{};  ///< of all actions on this name so far: clocks differ
    LedgerEntry entry{};
    bool is_covered = true;

    std::string text() const;
  };

  bool may_be_replaced(std::size_t number) const;
  bool holds(std::size_t number, RecordTable& records) const;

  std::vector<Action> actions_;
};

}  // namespace etcdmon::store::simulation
