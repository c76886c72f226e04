#include "api/past/past_reader.hpp"

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

#include "api/rest/common.hpp"
#include "insight/recorded_problems.hpp"
#include "store/recorded_causes.hpp"

namespace etcdmon::api {

namespace {

constexpr std::size_t kMostExplainedEvents = 1'000;
constexpr std::size_t kMostCauseEvents = 5'000;
// The end of a cause that outlasts a period is looked for this long after it.
constexpr std::chrono::days kLongestCause{30};
// A problem that began this long before a period is found only while it lasts.
constexpr std::chrono::days kLongestProblem{7};
constexpr std::chrono::hours kLongestHistory{3 * 365 * 24};

std::vector<insight::KnownCertificate> certificates_in(const model::ClusterView& view) {
  std::vector<insight::KnownCertificate> known;
  for (const auto& member : view.observation.members) {
    for (const auto& certificate : member.certificates)
      known.push_back({rest::display_name(member), certificate.not_after});
  }
  return known;
}

}  // namespace

Task<std::optional<WallTime>> PastReader::first_value(std::string cluster, WallTime from,
                                                      WallTime to) {
  store::MetricsQuery range{.cluster = std::move(cluster),
                            .metric = model::Metric::kUp,
                            .from = from,
                            .to = to,
                            .step = std::chrono::milliseconds(1),
                            .member = MemberId{}};
  std::optional<WallTime> first;
  // The second query looks into the first interval with values.
  for (int i = 0; i < 2; ++i) {
    auto query = range;
    const auto found = co_await log_.query(std::move(query));
    if (!found || found->series.empty() || found->series.front().points.empty()) break;
    first = found->series.front().points.front().at;
    range.from = *first;
    range.to = *first + found->step;
  }
  co_return first;
}

Task<std::vector<store::EventLogEntry>> PastReader::events_with_ends(store::EventQuery query) {
  auto later = query;
  later.from = query.to;
  later.to = query.to.value() + kLongestCause;
  auto page = co_await log_.events(std::move(query));
  auto events = std::move(page.events);
  // The newest come first, and the ends that are needed may be the oldest.
  do {
    auto next = later;
    page = co_await log_.events(std::move(next));
    std::ranges::move(page.events, std::back_inserter(events));
    later.before = page.next;
  } while (page.next != 0 && events.size() < kMostCauseEvents);
  co_return events;
}

Task<std::vector<model::RecordedCause>> PastReader::causes(std::string cluster, WallTime from,
                                                           WallTime to) {
  // Before the events: a cause that ends meanwhile is then in at least one of them.
  const auto view = views_.view(cluster);
  store::EventQuery query{.clusters = {std::move(cluster)},
                          .types = store::cause_event_types(),
                          .from = from,
                          .to = to,
                          .limit = kMostExplainedEvents};
  const auto events = co_await events_with_ends(std::move(query));
  const auto current =
      view && view->causes ? std::span(*view->causes) : std::span<const model::RecordedCause>();
  co_return store::causes_in(events, current, from, to);
}

Task<std::vector<alert::Problem>> PastReader::problems(std::string cluster, WallTime from,
                                                       WallTime to) {
  const auto view = views_.view(cluster);
  store::EventQuery query{.clusters = {std::move(cluster)},
                          .types = insight::problem_event_types(),
                          .from = from - kLongestProblem,
                          .to = to,
                          .limit = kMostExplainedEvents};
  const auto events = co_await events_with_ends(std::move(query));
  auto found = insight::recorded_problems(events, view.get(), to);
  std::erase_if(found, [from, to](const alert::Problem& problem) {
    return problem.since > to || problem.until.value_or(from) < from;
  });
  co_return found;
}

Task<std::vector<insight::FailedRequests>> PastReader::failures(std::string cluster, WallTime from,
                                                                WallTime to,
                                                                std::vector<WallTime> outages) {
  using Failures = std::vector<insight::FailedRequests>;
  if (!keeps_metrics_) co_return Failures();
  const auto now = clock_.now().wall;
  store::MetricsQuery query{.cluster = std::move(cluster),
                            .metric = model::Metric::kErrorRatio,
                            .from = from,
                            .to = std::min(to, now),
                            .step = std::chrono::seconds(10),
                            .member = MemberId{}};
  const auto ratios = co_await log_.query(query);
  query.metric = model::Metric::kRequestRate;
  const auto rates = co_await log_.query(std::move(query));
  co_return ratios&& rates ? insight::failures_in(*ratios, *rates, now, outages) : Failures();
}

Task<insight::RecordedPast> PastReader::read(std::string cluster, WallTime at) {
  insight::RecordedPast past{.at = at};
  // Intervals of a minute begin with the minute.
  past.from = std::chrono::floor<std::chrono::minutes>(at - insight::kReadBefore);
  const auto now = clock_.now().wall;
  const auto to = std::min(at + insight::kReadAfter, now);
  if (keeps_metrics_) past.first_value = co_await first_value(cluster, past.from, to);
  if (keeps_metrics_ && !past.first_value)
    past.history_begins = co_await first_value(cluster, now - kLongestHistory, now);
  store::EventQuery query{.clusters = {cluster},
                          .types = insight::needed_events(),
                          .from = past.from,
                          .to = to,
                          .limit = kMostExplainedEvents};
  auto page = co_await log_.events(std::move(query));
  past.events = std::move(page.events);
  past.causes = co_await causes(cluster, at - insight::kSearched, at + insight::kReadAfter);
  if (const auto view = views_.view(cluster)) past.certificates = certificates_in(*view);
  co_return past;
}

}  // namespace etcdmon::api
