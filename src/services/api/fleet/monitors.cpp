#include "api/fleet/monitors.hpp"

#include <string>
#include <vector>

#include "api/http/parameters.hpp"
#include "api/rest/common.hpp"
#include "base/json_writer.hpp"
#include "os/machine.hpp"

namespace etcdmon::api {

namespace {

std::string monitors_page(const net::Request& request, const interfaces::ViewSource& views,
                          const store::Ownership* fleet) {
  const auto now = SystemClock{}.now().wall;
  const auto own = fleet != nullptr ? fleet->row().holder : std::string();
  const auto receiver = std::string(request.header(kStandbyHeader).value_or(own));
  auto members = fleet != nullptr ? fleet->members() : std::vector<store::FleetMember>();
  // PostgreSQL does not answer, or there is no fleet.
  const bool is_alone = members.empty();
  if (is_alone)
    members.push_back(
        {.report = {.holder = own,
                    .facts = {.host = os::host_name(), .version = views.monitor().version},
                    .is_ready = true},
         .is_owner = true});
  JsonWriter out;
  out.begin_object().key("monitors").begin_array();
  for (const auto& member : members) {
    const auto& report = member.report;
    out.begin_object().member("name", report.facts.host).member("state", member.state());
    out.member("self", report.holder == receiver);
    rest::write_time(out, "last_seen", now - member.reported_ago);
    out.member("version", report.facts.version).member_or_null("detail", report.detail);
    out.end_object();
  }
  out.end_array().member_or_null("problem",
                                 fleet != nullptr && is_alone
                                     ? "PostgreSQL is not responding, so the standbys are unknown."
                                     : "");
  return out.end_object().take();
}

}  // namespace

void add_monitors(HttpRouter& router, const interfaces::ViewSource& views,
                  const store::Ownership* fleet) {
  router.add({"GET", "/api/v1/monitors", Access::any_cluster(auth::Action::kRead),
              "the active monitor and its standbys"},
             [&views, fleet](const net::Request& request) {
               return json_response(200, monitors_page(request, views, fleet));
             });
}

}  // namespace etcdmon::api
