#include "api/access/audit.hpp"

#include <limits>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "api/http/parameters.hpp"
#include "api/rest/common.hpp"
#include "base/ascii_case.hpp"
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

// As the dashboard shows it. A refused request may come from anyone.
std::string shown_user(const store::AuditEntry& entry) {
  if (!entry.who.empty()) return to_lower(entry.who);
  return entry.status >= 400 ? "anonymous" : "an operator";
}

Task<Result<std::vector<store::AuditEntry>>> search_audit(store::StateStore& store,
                                                          store::AuditQuery query,
                                                          std::string part) {
  const auto limit = query.limit;
  if (!part.empty()) query.limit = kMaxEntries;
  std::vector<store::AuditEntry> found;
  while (true) {
    const auto page = co_await store.audit(query);
    if (!page) co_return page.error();
    for (const auto& entry : *page) {
      if (shown_user(entry).find(part) != std::string::npos) found.push_back(entry);
      if (found.size() == limit) co_return found;
    }
    if (page->size() < query.limit) co_return found;
    query.before_id = page->back().id;
  }
}

Task<net::Response> list_audit(const net::Request& request, store::StateStore& store) {
  auto query = read_audit_query(request);
  if (!query) co_return refusal(request, query.error());
  const auto limit = query->limit;
  auto part = to_lower(request.parameter("q").value_or(""));
  const auto entries = co_await search_audit(store, *std::move(query), std::move(part));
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
