#include "series/forecast/testing/cases.hpp"

#include <algorithm>
#include <cmath>
#include <fstream>
#include <sstream>

#include "base/testing/folders.hpp"

namespace etcdmon::series::forecast::test {

namespace {

constexpr WallTime kMonday{std::chrono::sys_days(std::chrono::year(2026) / 1 / 5)};

WallTime time_of(double hour) {
  return kMonday + std::chrono::round<Duration>(std::chrono::duration<double>(hour * 3600));
}

class SimulatedValue {
 public:
  SimulatedValue(Cleanup cleanup, double shortest_compaction, double longest_compaction,
                 Random& random)
      : cleanup_(cleanup),
        random_(random),
        start_(cleanup == Cleanup::kRestarts ? random.uniform(20, 300) : random.uniform(50, 2000)),
        lasting_(lasting_share(cleanup, random)),
        compaction_interval_(random.uniform(shortest_compaction, longest_compaction)),
        value_(start_),
        file_(start_) {}

  /// How much remains of what is written.
  double lasting() const { return lasting_; }
  /// The deviation of a value from its growth.
  double noise() const { return cleanup_ == Cleanup::kRestarts ? start_ / 100 : 0; }
  double in_use() const { return value_ + old_revisions_; }

  double next(double hour, double step, double written, bool cleans) {
    value_ += lasting_ * written;
    switch (cleanup_) {
      case Cleanup::kDefragmentations:
        if (cleans) value_ *= random_.uniform(0.5, 0.95);
        return value_;
      case Cleanup::kCompactions:
        return size_of_file(step, (1 - lasting_) * written, cleans);
      case Cleanup::kNightlyDeletions:
        if (cleans) value_ *= random_.uniform(0.5, 0.95);
        return value_ + 3 * std::fmod(hour + 20, 24);
      case Cleanup::kRestarts:
        if (cleans) value_ = start_;
        return value_ + start_ * (0.2 + 0.1 * std::sin(hour / 12 * M_PI)) + random_.normal(noise());
    }
    return 0;
  }

 private:
  static double lasting_share(Cleanup cleanup, Random& random) {
    if (cleanup == Cleanup::kCompactions) return random.uniform(0.05, 0.6);
    return cleanup == Cleanup::kRestarts ? 0.3 : 1;
  }

  // It grows only if there are no free pages.
  double size_of_file(double step, double changed, bool defragments) {
    old_revisions_ += changed;
    const double used = in_use();
    since_compaction_ += step;
    if (since_compaction_ >= compaction_interval_) old_revisions_ = since_compaction_ = 0;
    file_ = defragments ? used : std::max(file_, used);
    return file_;
  }

  Cleanup cleanup_;
  Random& random_;
  double start_;
  double lasting_;
  double compaction_interval_;
  double value_;
  double file_;
  double old_revisions_ = 0;
  double since_compaction_ = 0;
};

struct Recording {
  std::vector<Point> size;
  std::vector<Point> in_use;
};

Recording read_recording(const std::string& name) {
  Recording out;
  std::ifstream file(testing_folders::source() + "/tests/data/forecast/" + name + ".txt");
  for (std::string line; std::getline(file, line);) {
    std::istringstream words(line);
    int hour = 0;
    double size = 0;
    double in_use = 0;
    if (!(words >> hour >> size >> in_use)) continue;
    out.size.push_back({.at = time_of(hour), .value = size});
    out.in_use.push_back({.at = time_of(hour), .value = in_use});
  }
  return out;
}

double growth_an_hour(const std::vector<Point>& points) {
  double growth = 0;
  for (std::size_t i = 1; i < points.size(); ++i)
    growth += std::max(0.0, points[i].value - points[i - 1].value);
  return growth / static_cast<double>(points.size());
}

}  // namespace

std::optional<ForecastCase> simulate(Cleanup cleanup, const Extent& extent, const Load& load,
                                     Random& random) {
  const bool is_database =
      cleanup == Cleanup::kDefragmentations || cleanup == Cleanup::kCompactions;
  const double step = 1.0 / extent.steps_an_hour;
  const int now = extent.past * extent.steps_an_hour;
  const int end = now + extent.future * extent.steps_an_hour;
  const double monday = 168 + std::floor(random.uniform(0, 168));
  const double days_between_cleanups = extent.past > 24 ? 12 : 3;
  SimulatedValue value(cleanup, extent.past > 1 ? 0.3 : 0.1, extent.past > 1 ? 24 : 1, random);
  ForecastCase out{.drops = is_database ? Drops::kAlwaysReset : Drops::kMayBeUsual};
  for (int i = 0; i < end; ++i) {
    const double hour = monday + i * step;
    const bool cleans = i > 0 && i < now && random.chance(step / 24 / days_between_cleanups);
    const double shown = value.next(hour, step, load(hour, step) * step, cleans);
    if (i >= now && shown >= out.limit) {
      out.truth = time_of(hour) - out.past.back().at;
      return out;
    }
    if (i >= now) continue;
    out.past.push_back({.at = time_of(hour),
                        .value = shown,
                        .restarted = cleans && cleanup == Cleanup::kRestarts});
    if (is_database) out.in_use.push_back({.at = time_of(hour), .value = value.in_use()});
    if (i + 1 < now) continue;
    const double highest =
        is_database ? shown : std::ranges::max(out.past, {}, &Point::value).value;
    out.limit = highest + value.lasting() * random.any_size(2 * step, extent.future / 4.0) +
                3 * value.noise();
  }
  return std::nullopt;
}

std::vector<ForecastCase> recorded_cases(const std::string& name, std::size_t days) {
  const auto recording = read_recording(name);
  const auto& size = recording.size;
  const double growth = growth_an_hour(size);
  Random random(1);
  std::vector<ForecastCase> cases;
  for (auto now = days * 24; now + 72 < size.size(); now += 29) {
    auto end = now;
    while (end < size.size() && size[end].value >= size[end - 1].value) ++end;
    if (end < now + 72) continue;
    const auto part = [&](const std::vector<Point>& points) {
      return std::vector<Point>(points.begin() + static_cast<std::ptrdiff_t>(now - days * 24),
                                points.begin() + static_cast<std::ptrdiff_t>(now));
    };
    ForecastCase out{.past = part(size), .in_use = part(recording.in_use)};
    out.limit =
        out.past.back().value + growth * random.any_size(2, static_cast<double>(end - now) / 3);
    auto reached = now;
    while (reached < end && size[reached].value < out.limit) ++reached;
    if (reached == end) continue;
    out.truth = size[reached].at - out.past.back().at;
    cases.push_back(std::move(out));
  }
  return cases;
}

}  // namespace etcdmon::series::forecast::test
