// alert/rules/risen_reads.hpp: a sharp rise of a cluster's reads, or of the data that it sends.
#pragma once

#include <string>

#include "base/clock.hpp"
#include "model/recorded_cause.hpp"

namespace etcdmon::alert {

/// As of the highest rate so far.
struct RisenReads {
  /// "Data sent to clients rose from 15 kB to 75 MB a second, mostly on m2." Empty: nothing has
  /// risen.
  std::string sentence{};
  model::RisenLoad load = model::RisenLoad::kReads;
  std::string member{};  ///< the name of the one that has most of the rise
  WallTime since{};
  bool has_become_usual = false;  ///< it continues, but is no longer followed

  bool operator==(const RisenReads&) const = default;
};

}  // namespace etcdmon::alert
