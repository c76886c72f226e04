// model/texts.hpp: sentences that findings and rules share.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "model/verdict.hpp"

namespace etcdmon::model {

/// "a", "a and b", "a, b and c"
std::string join_names(const std::vector<std::string>& names);

/// "The cluster prod is down: only 1 of its 3 members works, and 2 are needed."
std::string describe_lost_quorum(std::string_view cluster, const QuorumAssessment& quorum);

/// For a reader who has not, or has just been told of an outage: see Alert::summary_after_outage.
inline constexpr std::string_view kStillWorks = "The cluster still works";
inline constexpr std::string_view kWorksAgain = "The cluster works again";

/// "The cluster still works, but stops if one more member fails." Empty while quorum is unknown.
std::string describe_margin(const QuorumAssessment& quorum, std::string_view works = kStillWorks);

/// Where `word` first occurs as a whole: "shop" is not in "shopping". npos: nowhere.
std::size_t find_word(std::string_view text, std::string_view word);

}  // namespace etcdmon::model
