#include "api/access/audit.hpp"

#include <limits>
#include <utility>

#include <fmt/format.h>

#include "api/http/parameters.hpp"
#include "api/rest/common.hpp"
#include "base/json_writer.hpp"

namespace etcdmon::api {

namespace {

constexpr std::size_t kDefaultEntries = 100;
constexpr std::size_t kMaxEntries = 1'000;

Result<store::AuditQuery> read_audit_query(const net::Request& request) {
  store::AuditQuery query;
  ETCDMON_TRY(query.who, text_parameter(request, "who"));
  ETCDMON_TRY(const auto range, range_parameters(request, SystemClock{}.now().wall));
  query.from = range.from;
  query.to = range.to;
  ETCDMON_TRY(query.limit, limit_parameter(request, kDefaultEntries, kMaxEntries));
  ETCDMON_TRY(const auto before,
              cursor_parameter(request, std::numeric_limits<std::int64_t>::max()));
  query.before_id = static_cast<std::uint64_t>(before);
  return query;
}

void write_entry(JsonWriter& out, const store::AuditEntry& entry) {
  out.begin_object().member("id", entry.id);
  rest::write_time(out, "at", entry.at);
  out.member_or_null("who", entry.who).member_or_null("how", entry.how);
  out.member("remote", entry.remote).member("what", entry.what).member("target", entry.target);
  out.member("status", entry.status != 0 ? std::optional(entry.status) : std::nullopt);
  out.member_or_null("why", entry.why).end_object();
}

Task<net::Response> list_audit(const net::Request& request, store::StateStore& store) {
  auto query = read_audit_query(request);
  if (!query) co_return refusal(request, query.error());
  const auto limit = query->limit;
  const auto entries = co_await store.audit(*std::move(query));
  if (!entries) co_return refusal(request, entries.error());
  JsonWriter out;
  out.begin_object().key("entries").begin_array();
  for (const auto& entry : *entries) write_entry(out, entry);
  out.end_array();
  const bool more = entries->size() == limit;
  out.member_or_null("next_cursor", more ? fmt::format("{}", entries->back().id) : std::string());
  out.end_object();
  co_return json_response(200, out.take());
}

}  // namespace

void add_audit(HttpRouter& router, store::StateStore& store) {
  router.add({"GET", "/api/v1/audit", Access::monitor(auth::Action::kAdmin),
              "changes and logins with their users, newest first"},
             [&store](const net::Request& request) { return list_audit(request, store); });
}

}  // namespace etcdmon::api
