#include "prefixes/writes/write_history.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "api/http/cluster_parameter.hpp"
#include "api/http/parameters.hpp"
#include "prefixes/writes/write_page.hpp"

namespace etcdmon::prefixes {

void WriteHistory::add_to(api::HttpRouter& router) {
  router.add({"GET", "/api/v1/writes", api::Access::cluster(auth::Action::kRead),
              "writes by resource or prefix over time, estimated from samples"},
             this, &WriteHistory::answer);
}

Task<net::Response> WriteHistory::answer(const net::Request& request,
                                         const api::Caller& caller) const {
  WritePage page{.now = clock_.now().wall,
                 .under = std::string(request.parameter("under").value_or(""))};
  if (auto refused = api::choose_cluster(request, views_, caller, page.cluster))
    co_return *std::move(refused);
  const auto asked = api::range_parameters(request, page.now);
  if (!asked) co_return api::refusal(request, asked.error());
  const auto to = std::clamp<WallTime>(asked->to.value_or(page.now), WallTime(), page.now);
  page.range = WriteRange::of(asked->from.value_or(to - std::chrono::hours(1)), to, page.now);
  const auto periods = co_await source_.periods(page.cluster, page.range.before, page.range.to,
                                                page.range.resolution);
  if (!periods) co_return api::refusal(request, periods.error());
  page.problem = source_.problem(page.cluster);
  page.shows_keys = source_.keeps_keys() && caller.may(auth::Action::kKeys, page.cluster);
  page.view = views_.view(page.cluster);
  co_return api::json_response(200, to_json_text(page, *periods));
}

}  // namespace etcdmon::prefixes
