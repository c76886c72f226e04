#include "api/past/explain_log.hpp"

#include "api/detail/json_body.hpp"
#include "api/http/parameters.hpp"
#include "etcdlog/log_reader.hpp"
#include "startup/explained_log.hpp"

namespace etcdmon::api {

namespace {

net::Response explain_log(const net::Request& request, const Clock& clock) {
  auto body = JsonBody::read(request);
  if (!body) return refusal(request, body.error());
  const auto text = body->text("text");
  if (text.empty()) body->fail("text: must contain the log lines");
  if (const auto error = body->error()) return refusal(request, *error);
  constexpr std::size_t kMostFindings = 20;
  etcdlog::LogReader reader({TimeZone::utc(), clock.now().wall});
  reader.add(text);
  reader.end();
  return json_response(200, startup::to_json(startup::explain(reader, kMostFindings)));
}

}  // namespace

void add_explain_log(HttpRouter& router, const Clock& clock) {
  router.add({"POST", "/api/v1/explain-log", Access::any_cluster(auth::Action::kRead),
              "explain lines from etcd's log", HttpRouter::Changes::kNothingSaved},
             [&clock](const net::Request& request) { return explain_log(request, clock); });
}

}  // namespace etcdmon::api
