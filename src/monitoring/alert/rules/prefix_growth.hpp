// alert/rules/prefix_growth.hpp: the rule on prefixes that grow out of line, whose findings
// `prefixes` makes.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "alert/rules/reported.hpp"
#include "alert/rules/rule_input.hpp"
#include "base/clock.hpp"

namespace etcdmon::alert {

/// What sentences call the keys with this prefix: "pods", "/users/", "keys without a slash".
std::string group_title(std::string_view prefix);

/// How fast the keys with a prefix grow.
struct PrefixGrowth {
  std::string prefix{};
  double bytes = 0;          ///< now
  double bytes_per_day = 0;  ///< during the last day
  /// The largest growth of a day in the two weeks before; nullopt: unknown.
  std::optional<double> usual_bytes_per_day{};
  double quota = 0;  ///< of the smallest database, bytes
};

/// The limit, in percent of the quota within a day.
inline constexpr double kPrefixGrowthLimit = 10;
/// A growth beyond the limit is normal if a day of the two weeks before had a third of it.
inline constexpr double kUnusualFactor = 3;

bool is_unusual_growth(const PrefixGrowth& growth);
Finding describe_growth(const PrefixGrowth& growth, std::string_view cluster);

/// A database that grows within minutes, and the keys that clients write most meanwhile.
struct RapidGrowth {
  std::string prefix{};
  std::string name_space{};  ///< of most of the written Kubernetes objects; empty: of none
  std::string writer{};      ///< the component that writes most of them; empty: unknown
  double share = 0;          ///< of the written bytes that these keys have, from 0 to 1
  double bytes = 0;          ///< growth of the database
  Duration within{0};
  double bytes_per_second = 0;  ///< now; 0: as during `within`
  double in_use = 0;            ///< size of the database, bytes
  double quota = 0;
  double bytes_per_write = 0;
  bool is_rewritten = false;  ///< old revisions make up the growth, and not new keys
};

/// The limit, in percent of the quota within ten minutes.
inline constexpr double kRapidGrowthLimit = 5;

Finding describe_growth(const RapidGrowth& growth, std::string_view cluster);

}  // namespace etcdmon::alert
