#include "model/outages.hpp"

#include <algorithm>

namespace etcdmon::model {

void Outages::add(Outage outage) {
  if (outage.until <= outage.since) return;
  const auto first = std::ranges::lower_bound(ended, outage.since, {}, &Outage::until);
  const auto last = std::ranges::upper_bound(ended, outage.until, {}, &Outage::since);
  if (first != last) {
    outage.since = std::min(outage.since, first->since);
    outage.until = std::max(outage.until, std::prev(last)->until);
  }
  ended.insert(ended.erase(first, last), outage);
  if (ended.size() <= kMostKept) return;
  ended[1].since -= ended[0].until - ended[0].since;
  ended.erase(ended.begin());
}

Duration Outages::total(WallTime now) const {
  auto all = *this;
  if (ongoing_since) all.add({*ongoing_since, now});
  Duration sum{0};
  for (const auto& outage : all.ended) sum += outage.until - outage.since;
  return sum;
}

}  // namespace etcdmon::model
