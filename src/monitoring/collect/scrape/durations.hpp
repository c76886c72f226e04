// collect/scrape/durations.hpp: what the histograms of a member counted between two pages.
#pragma once

#include "base/clock.hpp"
#include "collect/scrape/digest.hpp"
#include "model/durations.hpp"
#include "series/member_series.hpp"

namespace etcdmon::collect {

/// Between the pages at `from` and `to`. Empty if nothing was counted.
model::Durations count_durations(const Digest& digest, const series::MemberSeries& series,
                                 SteadyTime from, SteadyTime to);

}  // namespace etcdmon::collect
