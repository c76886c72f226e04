#include "model/texts.hpp"

#include <cctype>

#include <fmt/format.h>

namespace etcdmon::model {

std::string join_names(const std::vector<std::string>& names) {
  std::string joined;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (i > 0) joined += i + 1 == names.size() ? " and " : ", ";
    joined += names[i];
  }
  return joined;
}

std::string describe_lost_quorum(std::string_view cluster, const QuorumAssessment& quorum) {
  if (quorum.available == 0)
    return fmt::format("The cluster {} is down: no member is up.", cluster);
  return fmt::format("The cluster {} is down: only {} of its {} members {} up, and {} are needed.",
                     cluster, quorum.available, quorum.voters, quorum.available == 1 ? "is" : "are",
                     quorum.quorum_size);
}

std::string describe_margin(const QuorumAssessment& quorum, std::string_view works) {
  if (!quorum.has_quorum) return {};
  if (!*quorum.has_quorum) return "The cluster is not accepting writes.";
  if (quorum.available < quorum.quorum_size)
    return "It is not known yet whether the cluster still works.";
  if (quorum.failures_tolerated == 0)
    return fmt::format("{}, but {} if one more member fails.", works,
                       quorum.unknown > 0 ? "may stop" : "stops");
  if (quorum.failures_tolerated == 1)
    return fmt::format("{}, and can lose one more member.", works);
  return fmt::format("{}, and can lose {} more members.", works, quorum.failures_tolerated);
}

std::size_t find_word(std::string_view text, std::string_view word) {
  const auto is_in_word = [text](std::size_t at) {
    return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
  };
  auto at = text.find(word);
  while (at != std::string_view::npos &&
         ((at > 0 && is_in_word(at - 1)) || is_in_word(at + word.size())))
    at = text.find(word, at + 1);
  return at;
}

}  // namespace etcdmon::model
