#include "api/access/audit.hpp"

#include <algorithm>
#include <limits>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "api/access/audit_action.hpp"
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
  out.member("remote", entry.remote).member("what", what_of(entry)).member("target", entry.target);
  out.member("status", entry.status != 0 ? std::optional(entry.status) : std::nullopt);
  const auto action = action_of(entry);
  out.member_or_null("why", entry.why).member("type", action.type).member("text", action.text);
  out.key("details").begin_object();
  for (const auto& [name, text] : details_of(entry)) out.member(name, text);
  out.end_object().end_object();
}

// As the dashboard shows it. A refused request may come from anyone.
std::string shown_user(const store::AuditEntry& entry) {
  const auto given = details_of(entry)["by"];
  if (!entry.who.empty() || !given.empty()) return to_lower(entry.who + " " + given);
  return entry.status >= 400 ? "anonymous" : "an operator";
}

// What the store cannot select.
struct AuditFilter {
  std::string part_of_user;
  std::string type;
  bool only_failed = false;

  bool is_empty() const { return part_of_user.empty() && type.empty() && !only_failed; }
  bool matches(const store::AuditEntry& entry) const {
    return (part_of_user.empty() || shown_user(entry).find(part_of_user) != std::string::npos) &&
           (!only_failed || has_failed(entry)) && (type.empty() || action_of(entry).type == type);
  }
};

Result<AuditFilter> read_audit_filter(const net::Request& request) {
  AuditFilter filter;
  filter.part_of_user = to_lower(request.parameter("q").value_or(""));
  ETCDMON_TRY(filter.type, text_parameter(request, "type"));
  if (!filter.type.empty() && std::ranges::count(kAuditTypes, filter.type) == 0)
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("type: must be one of {}", fmt::join(kAuditTypes, ", "))};
  ETCDMON_TRY(filter.only_failed, boolean_parameter(request, "failed"));
  return filter;
}

Task<Result<std::vector<store::AuditEntry>>> search_audit(store::StateStore& store,
                                                          store::AuditQuery query,
                                                          AuditFilter filter) {
  const auto limit = query.limit;
  if (!filter.is_empty()) query.limit = kMaxEntries;
  std::vector<store::AuditEntry> found;
  while (true) {
    const auto page = co_await store.audit(query);
    if (!page) co_return page.error();
    for (const auto& entry : *page) {
      if (filter.matches(entry)) found.push_back(entry);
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
  auto filter = read_audit_filter(request);
  if (!filter) co_return refusal(request, filter.error());
  const auto entries = co_await search_audit(store, *std::move(query), *std::move(filter));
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
