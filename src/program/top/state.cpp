#include "top/state.hpp"

#include <algorithm>

namespace etcdmon::top {

namespace {

constexpr std::ptrdiff_t kRowsOfPage = 10;

void open_page(State& state, Page page) {
  state.page = page;
  state.selected.clear();
  state.filter.clear();
}

void open_over(State& state, Page page) {
  if (state.page != Page::kKeys && state.page != Page::kCommand) state.before_command = state.page;
  state.page = page;
}

void select(State& state, std::span<const std::string> rows, std::ptrdiff_t step) {
  if (rows.empty()) return;
  const auto last = std::ssize(rows) - 1;
  const auto now = static_cast<std::ptrdiff_t>(selected_row(state, rows));
  const bool none = now > last;
  const auto next = none ? (step > 0 ? 0 : last) : std::clamp<std::ptrdiff_t>(now + step, 0, last);
  state.selected = rows[static_cast<std::size_t>(next)];
}

void open_row(State& state, std::span<const std::string> rows) {
  const auto index = selected_row(state, rows);
  if (index >= rows.size() && rows.size() != 1) return;
  const auto row = index < rows.size() ? rows[index] : rows.front();
  if (state.page == Page::kClusters) {
    state.cluster = row;
    open_page(state, Page::kOverview);
  } else if (state.page == Page::kOverview) {
    state.member = row;
    open_page(state, Page::kMember);
    state.selected = row;
  }
}

void go_back(State& state, std::span<const std::string> rows) {
  if (state.page == Page::kKeys || state.page == Page::kCommand) {
    state.page = state.before_command;
  } else if (!state.filter.empty()) {
    state.filter.clear();
  } else if (state.page == Page::kOverview) {
    state.selected.clear();
  } else if (state.page != Page::kClusters || !state.cluster.empty() || rows.size() == 1) {
    const auto selected = state.page == Page::kMember ? state.member : std::string();
    open_page(state, Page::kOverview);
    state.selected = selected;
  }
}

void edit_filter(State& state, const KeyPress& press) {
  switch (press.key) {
    case Key::kCharacter:
      state.filter += press.text;
      break;
    case Key::kBackspace:
      // Also the continuation bytes of a character.
      while (!state.filter.empty() && (state.filter.back() & '\xC0') == '\x80')
        state.filter.pop_back();
      if (!state.filter.empty()) state.filter.pop_back();
      break;
    case Key::kEscape:
      state.filter.clear();
      [[fallthrough]];
    default:
      state.typing_filter = false;
  }
}

void press_character(State& state, char key) {
  switch (key) {
    case 'q':
      state.quit = true;
      break;
    case '/':
      state.typing_filter = true;
      state.filter.clear();
      break;
    case 's':
      state.sort = state.sort == Sort::kRead
                       ? Sort::kName
                       : static_cast<Sort>(static_cast<std::uint8_t>(state.sort) + 1);
      break;
    case 't':
      state.range = (state.range + 1) % kChartRanges.size();
      break;
    case 'a':
      return open_page(state, Page::kAlerts);
    case 'e':
      return open_page(state, Page::kEvents);
    case 'p':
      return open_page(state, Page::kPeers);
    case 'i':
      return open_page(state, Page::kIncident);
    case 'm':
      return open_page(state, Page::kMaintenance);
    case '0':
      return open_page(state, Page::kClusters);
    case 'c':
      return open_over(state, Page::kCommand);
    case '?':
      return open_over(state, Page::kKeys);
    default:
      break;
  }
}

}  // namespace

std::size_t selected_row(const State& state, std::span<const std::string> rows) {
  const auto found =
      static_cast<std::size_t>(std::ranges::find(rows, state.selected) - rows.begin());
  return found == rows.size() && state.page == Page::kClusters && !rows.empty() ? 0 : found;
}

State press(State state, const KeyPress& press, std::span<const std::string> rows) {
  if (state.typing_filter) {
    edit_filter(state, press);
    return state;
  }
  switch (press.key) {
    case Key::kUp:
      select(state, rows, -1);
      break;
    case Key::kDown:
      select(state, rows, 1);
      break;
    case Key::kPageUp:
      select(state, rows, -kRowsOfPage);
      break;
    case Key::kPageDown:
      select(state, rows, kRowsOfPage);
      break;
    case Key::kEnter:
      open_row(state, rows);
      break;
    case Key::kEscape:
      go_back(state, rows);
      break;
    case Key::kBackspace:
      break;
    case Key::kCharacter:
      if (press.text == "j" || press.text == "k") {
        select(state, rows, press.text == "j" ? 1 : -1);
      } else if (press.text.size() == 1) {
        press_character(state, press.text.front());
      }
  }
  return state;
}

}  // namespace etcdmon::top
