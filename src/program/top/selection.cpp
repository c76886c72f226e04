#include "top/selection.hpp"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>

namespace etcdmon::top {

namespace {

bool contains_text(std::string_view text, std::string_view part) {
  const auto same = [](char a, char b) {
    return std::tolower(static_cast<unsigned char>(a)) ==
           std::tolower(static_cast<unsigned char>(b));
  };
  return !std::ranges::search(text, part, same).empty() || part.empty();
}

// `text_of` returns what the filter is compared with.
template <class T, class TextOf>
std::vector<const T*> rows_with(const std::vector<T>& rows, const std::string& filter,
                                TextOf text_of) {
  std::vector<const T*> out;
  for (const auto& row : rows) {
    if (contains_text(text_of(row), filter)) out.push_back(&row);
  }
  return out;
}

}  // namespace

int rank_of_tone(Tone tone) {
  switch (tone) {
    case Tone::kCritical:
      return 0;
    case Tone::kWarning:
      return 1;
    case Tone::kUnknown:
      return 2;
    default:
      return 3;
  }
}

std::vector<const MemberRow*> shown_members(const Scene& scene, const State& state) {
  auto rows = rows_with(scene.cluster.members, state.filter, [](const MemberRow& row) {
    return fmt::format("{} {} {} {}", row.name, row.id, row.role, row.state);
  });
  const auto by = [&rows](auto key) { std::ranges::stable_sort(rows, {}, key); };
  switch (state.sort) {
    case Sort::kName:
      break;
    case Sort::kState:
      by([](const MemberRow* row) { return rank_of_tone(row->tone); });
      break;
    case Sort::kDatabase:
      by([](const MemberRow* row) { return -row->values.db_size.value_or(-1); });
      break;
    case Sort::kRead:
      by([](const MemberRow* row) { return -row->values.read.value_or(-1); });
      break;
  }
  return rows;
}

std::vector<const ClusterRow*> shown_clusters(const Scene& scene, const State& state) {
  return rows_with(scene.clusters, state.filter,
                   [](const ClusterRow& row) { return row.name + " " + row.text; });
}

std::vector<const AlertRow*> shown_alerts(const Scene& scene, const State& state) {
  return rows_with(scene.cluster.alerts, state.filter,
                   [](const AlertRow& row) { return row.rule + " " + row.summary; });
}

std::vector<const EventRow*> shown_events(const Scene& scene, const State& state) {
  return rows_with(scene.cluster.events, state.filter,
                   [](const EventRow& row) { return row.text; });
}

std::string id_of(const EventRow& event) {
  return fmt::format("{} {}", event.at.time_since_epoch().count(), event.text);
}

std::vector<std::string> row_ids(const Scene& scene, const State& state) {
  std::vector<std::string> out;
  switch (state.page) {
    case Page::kOverview:
      for (const auto* row : shown_members(scene, state)) out.push_back(row->id);
      break;
    case Page::kClusters:
      for (const auto* row : shown_clusters(scene, state)) out.push_back(row->name);
      break;
    case Page::kAlerts:
      for (const auto* row : shown_alerts(scene, state)) out.push_back(row->id);
      break;
    case Page::kEvents:
      for (const auto* row : shown_events(scene, state)) out.push_back(id_of(*row));
      break;
    default:
      break;
  }
  return out;
}

ListWindow window_of(std::size_t rows, std::size_t selected, std::size_t height) {
  if (rows <= height) return {.first = 0, .count = rows};
  if (height == 0) return {};
  const auto count = height - 1;
  const auto first = selected >= count && selected < rows ? selected - count + 1 : 0;
  return {.first = count == 0 ? 0 : first, .count = count, .hidden = rows - count};
}

}  // namespace etcdmon::top
