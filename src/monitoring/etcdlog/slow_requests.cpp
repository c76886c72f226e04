#include "etcdlog/slow_requests.hpp"

#include <algorithm>
#include <functional>
#include <optional>

#include <fmt/format.h>

#include "base/integer_text.hpp"
#include "base/units.hpp"
#include "etcdlog/line.hpp"

namespace etcdmon::etcdlog {

namespace {

using std::string_view;

// From this size on, a request may be slow because of its own bytes.
constexpr std::uint64_t kLargeRequest = 100'000;

// 0 if it is no size: etcd writes -1 for "unknown". gRPC's messages are smaller than 4 GiB.
std::uint64_t size_in(string_view text) {
  return leading_integer<std::uint32_t>(text).value_or(0);
}

string_view text_after(string_view text, string_view marker) {
  const auto at = text.find(marker);
  return at == string_view::npos ? string_view() : text.substr(at + marker.size());
}

Duration duration_in(string_view text) {
  const auto duration = parse_duration(text);
  return duration ? *duration : Duration::zero();
}

// The pages of a list get the same name.
std::string keys_of(string_view quoted) {
  std::string request(quoted);
  remove_escapes(request);
  const auto key = quoted_after(request, "key:\"");
  std::string prefix(quoted_after(request, "range_end:\""));
  if (prefix.empty()) return excerpt_of(key);
  // The range of a prefix ends at the prefix with its last byte incremented.
  const auto end = excerpt_of(prefix);
  --prefix.back();
  if (key.starts_with(prefix)) return excerpt_of(prefix) + "*";
  const auto is_zero = [](string_view text) { return text == "\\000" || text == "\\x00"; };
  if (is_zero(end)) return is_zero(key) ? "*" : excerpt_of(key) + " to the last key";
  return fmt::format("{} to {}", excerpt_of(key), end);
}

std::optional<RequestGroup> request_with_client(string_view line) {
  const auto method = field_of(line, "response type");
  if (method.empty()) return std::nullopt;
  const auto remote = field_of(line, "remote");
  const auto port = remote.rfind(':');
  const auto bytes =
      size_in(field_of(line, "request size")) + size_in(field_of(line, "response size"));
  return RequestGroup{port == string_view::npos ? "" : excerpt_of(remote.substr(0, port)),
                      excerpt_of(method.substr(method.rfind('/') + 1)),
                      keys_of(field_of(line, "request content")),
                      1,
                      bytes,
                      duration_in(field_of(line, "time spent"))};
}

std::optional<RequestGroup> read_without_client(string_view line) {
  const auto kind = text_after(line, "read-only ");
  if (kind.empty()) return std::nullopt;
  auto request = field_of(line, "request");
  auto response = field_of(line, "response");
  auto took = field_of(line, "took");
  if (request.empty()) {
    // The text log of 3.4.
    request = quoted_after(line, "request \"");
    response = quoted_after(line, " with result \"");
    took = text_after(line, "took too long (");
    took = took.substr(0, took.find(')'));
  }
  const auto bytes = size_in(text_after(response, "size:"));
  return RequestGroup{
      "", kind.starts_with("txn") ? "Txn" : "Range", keys_of(request), 1, bytes, duration_in(took)};
}

// Requests for neighbouring keys share a group: "/app/*" for "/app/1".
std::string group_of(const std::string& key) {
  const auto slash = key.rfind('/');
  const bool is_range = key.ends_with('*') || key.find(" to ") != std::string::npos;
  if (is_range || slash == std::string::npos || slash == 0 || slash + 1 == key.size()) return key;
  return key.substr(0, slash + 1) + "*";
}

bool are_alike(const RequestGroup& a, const RequestGroup& b) {
  return a.operation == b.operation && group_of(a.key) == group_of(b.key);
}

auto weight_of(const RequestGroup& group) {
  return std::tuple(group.bytes, group.count);
}

}  // namespace

void SlowRequests::add(string_view line) {
  auto request = request_with_client(line);
  if (!request) request = read_without_client(line);
  if (request) count(*std::move(request));
}

void SlowRequests::count(RequestGroup request) {
  const auto [place, is_new] =
      groups_.try_emplace({request.operation, group_of(request.key), request.client});
  auto& group = place->second;
  if (!is_new) {
    if (group.key != request.key) group.key = group_of(request.key);
    ++group.count;
    group.bytes += request.bytes;
    group.slowest = std::max(group.slowest, request.slowest);
    return;
  }
  group = std::move(request);
  if (groups_.size() <= kMostGroups) return;
  std::vector<decltype(groups_)::iterator> all;
  for (auto each = groups_.begin(); each != groups_.end(); ++each) all.push_back(each);
  std::ranges::stable_sort(all, {}, [](auto each) { return weight_of(each->second); });
  all.resize(kMostGroups / 2);
  for (const auto each : all) {
    dropped_ += each->second.count;
    groups_.erase(each);
  }
}

std::vector<RequestGroup> SlowRequests::groups() const {
  std::vector<RequestGroup> groups;
  // A group without a client precedes those with one, and contains their requests too.
  std::optional<std::size_t> unattributed;
  for (const auto& [name, group] : groups_) {
    if (group.client.empty()) unattributed = groups.size();
    groups.push_back(group);
    if (group.client.empty() || !unattributed) continue;
    auto& rest = groups[*unattributed];
    if (!are_alike(rest, group)) continue;
    rest.count -= std::min(rest.count, group.count);
    rest.bytes -= std::min(rest.bytes, group.bytes);
  }
  std::erase_if(groups, [](const RequestGroup& group) { return group.count == 0; });
  std::ranges::stable_sort(groups, std::greater{}, weight_of);
  return groups;
}

std::string summary_of(const std::vector<RequestGroup>& groups) {
  const auto large = std::ranges::find_if(
      groups, [](const RequestGroup& group) { return group.bytes / group.count >= kLargeRequest; });
  if (large == groups.end())
    return fmt::format("In this log, the slow requests are small: under {} on average.",
                       human_bytes(kLargeRequest));
  const auto named = std::ranges::find_if(groups, [&](const RequestGroup& group) {
    return !group.client.empty() && are_alike(group, *large);
  });
  const auto& group = named == groups.end() ? *large : *named;
  return fmt::format(
      "In this log, the largest slow requests are {} calls for {} from {}: {} on average.",
      group.operation, group.key,
      group.client.empty() ? "a client that etcd did not log" : group.client,
      human_bytes(group.bytes / group.count));
}

}  // namespace etcdmon::etcdlog
