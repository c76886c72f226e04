// top/verdict_rows.hpp: the first rows: the verdict, and either what to do next or the facts.
#pragma once

#include <string>
#include <vector>

#include "top/cluster_data.hpp"
#include "top/row.hpp"
#include "top/size.hpp"

namespace etcdmon::top {

/// "██│░": one block for each voter. Left of the mark: needed for quorum; right of it: may fail.
std::string quorum_bar(const Quorum& quorum);

/// "● ", "▲ ", "✗ ", "◌ " or two spaces.
std::string_view sign_of(Tone tone);
Style style_of(Tone tone);

std::vector<Row> verdict_rows(const Scene& scene, const Size& size);

/// Above the list of clusters: how many have problems.
Row fleet_row(const Scene& scene, const Size& size);

}  // namespace etcdmon::top
