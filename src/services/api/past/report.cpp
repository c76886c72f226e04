#include "api/past/report.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "api/http/cluster_parameter.hpp"
#include "api/http/parameters.hpp"

namespace etcdmon::api {

namespace {

constexpr std::chrono::days kDefaultPeriod{30};
constexpr std::chrono::days kLongestPeriod{400};

struct ReportMedia {
  std::string_view name;
  std::string_view media;
};
// In the order of ReportFormat.
constexpr std::array<ReportMedia, 3> kReportMedia{{{"json", "application/json"},
                                                   {"html", "text/html; charset=utf-8"},
                                                   {"markdown", "text/markdown; charset=utf-8"}}};

Result<ReportQuery> read_report_query(const net::Request& request, WallTime now) {
  ReportQuery query;
  ETCDMON_TRY(query.from, time_parameter(request, "from", now, now - kDefaultPeriod));
  ETCDMON_TRY(query.to, time_parameter(request, "to", now, now));
  if (query.from >= query.to)
    return Error{ErrorCode::kInvalidArgument, "from: must be before \"to\""};
  if (query.from < now - kLongestPeriod)
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("from: must be at most {} days ago", kLongestPeriod.count())};
  const auto format = request.parameter("format").value_or("json");
  const auto* const found = std::ranges::find(kReportMedia, format, &ReportMedia::name);
  if (found == kReportMedia.end())
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("format: \"{}\" is unknown; use json, html or markdown", format)};
  query.format = static_cast<ReportFormat>(found - kReportMedia.begin());
  return query;
}

Task<net::Response> show_report(const net::Request& request, const Caller& caller,
                                ReportService& service, const interfaces::ViewSource& views,
                                const Clock& clock) {
  auto query = read_report_query(request, clock.now().wall);
  if (!query) co_return refusal(request, query.error());
  if (auto unknown = requested_clusters(request, views, caller, query->clusters))
    co_return *std::move(unknown);
  const auto format = static_cast<std::size_t>(query->format);
  auto report = co_await service.report(*std::move(query));
  if (!report) co_return refusal(request, report.error());
  auto response = json_response(200, *std::move(report));
  response.content_type = std::string(kReportMedia.at(format).media);
  // The page needs nothing from outside, so nothing in its texts can load or run anything.
  response.headers.push_back({"Content-Security-Policy",
                              "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; "
                              "form-action 'none'; frame-ancestors 'none'"});
  co_return response;
}

}  // namespace

void add_report(HttpRouter& router, ReportService& service, const interfaces::ViewSource& views,
                const Clock& clock) {
  router.add({"GET", "/api/v1/report", Access::optional_cluster(auth::Action::kRead),
              "objectives, incidents, noisy rules, capacity and pending work of a period"},
             [&service, &views, &clock](const net::Request& request, const Caller& caller) {
               return show_report(request, caller, service, views, clock);
             });
}

}  // namespace etcdmon::api
