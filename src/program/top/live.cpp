#include "top/live.hpp"

#include "os/signals.hpp"
#include "top/frame.hpp"
#include "top/selection.hpp"
#include "top/source.hpp"

namespace etcdmon::top {

namespace {

// The clock shows seconds.
constexpr std::chrono::milliseconds kRedrawInterval{250};

void set_age(Scene& scene, const Answers& answers, const Now& now) {
  scene.now = now.wall;
  scene.age = answers.age(now.steady);
  scene.problem = answers.problem.empty() && scene.age
                      ? "The monitor is responding slowly, or has stopped checking the cluster."
                      : answers.problem;
}

}  // namespace

Scene scene_of(const Answers& answers, const Now& now) {
  Scene scene{.clusters = cluster_rows(answers.pages->clusters),
              .cluster = cluster_data(*answers.pages)};
  set_age(scene, answers, now);
  return scene;
}

int run_live(Screen& screen, Poller& poller, State state, bool ascii) {
  const SystemClock clock;
  auto answers = poller.latest();
  auto scene = scene_of(answers, clock.now());
  while (!state.quit && os::StopRequests::last_signal() == 0) {
    const auto newest = poller.latest();
    if (newest.pages != answers.pages) scene = scene_of(newest, clock.now());
    answers = newest;
    set_age(scene, answers, clock.now());
    screen.draw(frame(scene, state, screen.size(), {.ascii = ascii}));
    const auto input = screen.read(kRedrawInterval);
    if (input.closed) return os::kSigHup;
    for (const auto& key : input.keys) {
      const auto before = state.page;
      const auto rows = row_ids(scene, state);
      state = press(std::move(state), key, rows);
      const auto& command = scene.cluster.next.command;
      if (state.page == Page::kCommand && before != Page::kCommand && !command.empty())
        screen.copy(command);
    }
    poller.choose(state.cluster, kChartRanges[state.range].length);
  }
  return os::StopRequests::last_signal();
}

}  // namespace etcdmon::top
