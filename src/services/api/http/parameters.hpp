// api/http/parameters.hpp: query parameters, responses and CSV fields that several endpoints share.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "net/http_server_message.hpp"

namespace etcdmon::api {

/// The query parameters of an operation in openapi.json, without `cluster`; nullopt: it does not
/// describe the operation. `pattern` is the path of the route: "/api/v1/alerts/{id}".
std::optional<std::span<const std::string>> described_parameters(std::string_view method,
                                                                 std::string_view pattern);
/// 400 if a query parameter under /api/v1/ resembles one of `known`: a mistyped `keysonly=true`
/// must not return the values. Others are ignored, since clients may add parameters of their own.
std::optional<net::Response> refuse_mistyped_parameters(const net::Request& request,
                                                        std::span<const std::string> known);

/// A time "2026-03-02T15:00:00Z", or a duration before `now`: "24h".
Result<WallTime> time_parameter(const net::Request& request, std::string_view name, WallTime now,
                                WallTime default_value);
struct TimeRange {
  std::optional<WallTime> from;
  std::optional<WallTime> to;
};
/// `?from=` and `?to=`. They may be equal: a client that asks again within a second gets nothing
/// new. Errors: also if `from` is after `to`.
Result<TimeRange> range_parameters(const net::Request& request, WallTime now);
/// A whole number from 1 to `max`.
Result<std::size_t> number_parameter(const net::Request& request, std::string_view name,
                                     std::size_t default_value, std::size_t max);

/// `?limit=` from 1 to `max`.
Result<std::size_t> limit_parameter(const net::Request& request, std::size_t default_value,
                                    std::size_t max);
/// `?cursor=`: the `next_cursor` of the previous page; `first` for the first page, also if it is
/// empty.
Result<std::int64_t> cursor_parameter(const net::Request& request, std::int64_t first);
/// A cursor "NUMBER.TEXT", for lists that are sorted by a time or a revision, and then by name.
using ListPosition = std::pair<std::int64_t, std::string_view>;
Result<ListPosition> parse_list_position(std::string_view cursor);
/// "true" or "false", also as Python, shells and forms write them. `?name` is true; missing: false.
Result<bool> boolean_parameter(const net::Request& request, std::string_view name);
/// A filter. Empty only if it is missing: `?alert=` from a script without a value must not select
/// everything.
Result<std::string> text_parameter(const net::Request& request, std::string_view name);
/// The values of "a,b"; empty only if the parameter is missing.
Result<std::vector<std::string>> list_parameter(const net::Request& request, std::string_view name);
/// `?format=json|csv`; true: CSV.
Result<bool> csv_parameter(const net::Request& request);

/// 400, 404 or 503 with the message of the error.
net::Response refusal(const net::Request& request, const Error& error);

/// 503 for a change that applies, but is not saved: "silence 5f".
net::Response not_saved(const net::Request& request, std::string_view change, const Error& error);
/// A response that must not be cached.
net::Response json_response(int status, std::string json);

/// The value of `If-None-Match` contains this entity tag, or is "*".
bool matches_etag(std::string_view if_none_match, std::string_view etag);
/// A response without a body yet, with the hash of `page` as its ETag; 304 if the client has it.
net::Response response_with_etag(const net::Request& request, const std::string& page);

/// A field of a CSV file (RFC 4180), quoted if necessary. Text that a spreadsheet would evaluate as
/// a formula gets an apostrophe in front, since it may come from an attacker.
std::string csv_field(std::string text);

}  // namespace etcdmon::api
