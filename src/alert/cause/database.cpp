// What fills a database.
#include <fmt/format.h>

#include "alert/cause/candidates.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

void add_database_content(const Patient& patient, Candidates& candidates) {
  using model::Metric;
  const auto size = patient.highest(
      1, [&patient](std::size_t i) { return patient.view(i).values.get(Metric::kDbSize); });
  if (!size) return;
  const auto& values = patient.view(size->member).values;
  const auto add = [&candidates](std::string text, int points, std::string evidence) {
    add_candidate(candidates, model::CauseKind::kDatabase, {}, std::move(text))
        .weigh(points, std::move(evidence));
  };
  const auto in_use = values.get(Metric::kDbSizeInUse);
  if (in_use && *in_use < size->value / 2) {
    add("The database file has not been defragmented, and most of it is free space.", kLikely,
        fmt::format("{} of {} are in use", human_bytes(static_cast<std::uint64_t>(*in_use)),
                    human_bytes(static_cast<std::uint64_t>(size->value))));
    return;
  }
  const auto keys = values.get(Metric::kKeys);
  const auto revision = values.get(Metric::kRevision);
  const auto compacted = values.get(Metric::kCompactRevision);
  if (!keys || !revision || !compacted) return;
  const double kept = *revision - *compacted;
  const auto evidence =
      fmt::format("It has {} keys and retains {} revisions{}", human_number(*keys),
                  human_number(kept), *compacted == 0 ? ", since it has never been compacted" : "");
  // The counts do not tell how large the values are, so only a clear difference decides.
  const auto points = [](bool is_clear) { return is_clear ? kLikely : kSign; };
  if (kept > *keys)
    add("Old revisions of keys are filling the database.", points(kept > 5 * *keys), evidence);
  else
    add("Live keys are filling the database.", points(5 * kept < *keys), evidence);
}

}  // namespace etcdmon::alert
