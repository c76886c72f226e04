#include "api/past/write_history.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "api/http/cluster_parameter.hpp"
#include "api/http/parameters.hpp"
#include "prefixes/writes/write_page.hpp"

namespace etcdmon::api {

void WriteHistory::add_to(HttpRouter& router) {
  router.add({"GET", "/api/v1/writes", Access::cluster(auth::Action::kKeys),
              "writes by resource or prefix over time, estimated from samples"},
             this, &WriteHistory::answer);
}

Task<net::Response> WriteHistory::answer(const net::Request& request, const Caller& caller) const {
  prefixes::WritePage page{.now = clock_.now().wall,
                           .under = std::string(request.parameter("under").value_or(""))};
  if (auto refused = choose_cluster(request, views_, caller, page.cluster))
    co_return *std::move(refused);
  const auto asked = range_parameters(request, page.now);
  if (!asked) co_return refusal(request, asked.error());
  const auto to = std::clamp<WallTime>(asked->to.value_or(page.now), WallTime(), page.now);
  page.range =
      prefixes::WriteRange::of(asked->from.value_or(to - std::chrono::hours(1)), to, page.now);
  const auto periods = co_await source_.periods(page.cluster, page.range.before, page.range.to,
                                                page.range.resolution);
  if (!periods) co_return refusal(request, periods.error());
  page.problem = source_.problem(page.cluster);
  page.shows_keys = source_.keeps_keys();
  page.view = views_.view(page.cluster);
  co_return json_response(200, prefixes::to_json_text(page, *periods));
}

}  // namespace etcdmon::api
