#include "api/cluster/keys.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <utility>

#include <fmt/format.h>

#include "api/http/cluster_parameter.hpp"
#include "api/http/parameters.hpp"
#include "base/base64.hpp"
#include "base/ids.hpp"
#include "base/integer_text.hpp"
#include "base/json_text.hpp"
#include "base/json_writer.hpp"
#include "base/key_prefix.hpp"
#include "etcd/redact.hpp"
#include "model/etcd_release.hpp"
#include "prefixes/scan/prefix_sizes.hpp"
#include "snapshot/kubernetes.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::api {

namespace {

using net::Request;
using net::Response;

constexpr std::int64_t kDefaultKeys = 100;
constexpr std::int64_t kMaxKeys = 1'000;
// A page ends at this size, even if it has few keys.
constexpr std::size_t kMaxPage = 2U << 20U;
// Number of keys in the first request to etcd: small, since a value can have 1.5 MiB.
constexpr std::int64_t kFirstBatch = 8;
// Rendering a larger value yields to other tasks.
constexpr std::size_t kLargeValue = 32U << 10U;
constexpr std::size_t kMaxDepth = 8;  // path segments below `under`
constexpr std::size_t kMaxConcurrentReads = 4;
// The dashboard and the commands wait 10 s, and would blame the monitor.
constexpr std::chrono::seconds kReadTimeout{8};
// Before the client's 504, to say why.
constexpr std::chrono::seconds kTimeToAnswer{1};

Error invalid_key_query(std::string message) {
  return {ErrorCode::kInvalidArgument, std::move(message)};
}

// 0: the latest.
Result<std::int64_t> read_revision(const Request& request) {
  const auto text = request.parameter("revision");
  if (!text) return 0;
  const auto revision = parse_integer<std::int64_t>(*text);
  if (revision && *revision > 0) return *revision;
  return invalid_key_query("revision: must be a number of at least 1");
}

// "REVISION.KEY", with the last key of the previous page.
std::string cursor_after(std::int64_t revision, const std::string& key) {
  return fmt::format("{}.{}", revision, encode_base64(key));
}

Result<void> continue_after(std::string_view cursor, etcd::GetOptions& options) {
  const auto dot = std::min(cursor.find('.'), cursor.size());
  const auto [end, error] = std::from_chars(cursor.data(), cursor.data() + dot, options.revision);
  auto key = decode_base64(cursor.substr(std::min(dot + 1, cursor.size())));
  const bool valid = error == std::errc() && end == cursor.data() + dot && options.revision > 0 &&
                     key && *key >= options.range.key;
  if (!valid) return invalid_key_query("cursor: use the next_cursor of the previous page");
  options.range.key = *std::move(key) + '\0';
  // Every member has the same content at this revision, or reports that it does not have it.
  options.consistency = etcd::Consistency::kSerializable;
  return {};
}

int status_of(const Error& error) {
  switch (error.code) {
    case ErrorCode::kInvalidArgument:
      return 400;
    case ErrorCode::kPermissionDenied:
    case ErrorCode::kUnauthenticated:
      return 403;
    case ErrorCode::kOutOfRange:
      return 410;
    case ErrorCode::kDeadlineExceeded:
      return 504;
    default:
      return 503;
  }
}

Response refuse(const Request& request, const Error& error) {
  const int status = status_of(error);
  const auto* const more =
      status == 410 ? "; the revision was compacted: start again without a cursor" : "";
  return net::problem(status, net::reason_phrase(status), error.message + more, request.path);
}

// UTF-8 as text, anything else as base64.
void write_bytes(JsonWriter& out, std::string_view name, std::string_view bytes) {
  const bool is_text = invalid_utf8_at(bytes) == std::string_view::npos;
  const auto base64_name = fmt::format("{}_base64", name);
  if (is_text) {
    out.member(name, bytes).key(base64_name).null();
  } else {
    out.key(name).null().member(base64_name, encode_base64(bytes, Base64::kPadded));
  }
}

void write_value(JsonWriter& out, const wire::KeyValue& kv) {
  const bool secret = etcd::is_secret(kv);
  out.member("size_bytes", kv.value().size()).member("redacted", secret);
  const auto object = secret ? Result<std::string>(Error{}) : snapshot::kubernetes_json(kv.value());
  // Clients that parse JSON may round its numbers, so they get the stored text too.
  if (secret || (object && !kv.value().starts_with('{'))) {
    out.key("value").null().key("value_base64").null();
  } else {
    write_bytes(out, "value", kv.value());
  }
  out.key("object").json(object ? std::string_view(*object) : "null");
}

void write_key(JsonWriter& out, const wire::KeyValue& kv, bool with_value) {
  out.begin_object();
  write_bytes(out, "key", kv.key());
  out.member("create_revision", kv.create_revision()).member("mod_revision", kv.mod_revision());
  out.member("version", kv.version());
  out.member_or_null("lease_hex",
                     kv.lease() == 0 ? std::string()
                                     : fmt::format("{:x}", static_cast<std::uint64_t>(kv.lease())));
  if (with_value) write_value(out, kv);
  out.end_object();
}

void write_trend(JsonWriter& out, const std::optional<PrefixTrend>& trend) {
  out.member("growth_bytes_per_day", trend ? trend->growth_bytes_per_day : std::nullopt)
      .member("writes_per_second", trend ? std::optional(trend->writes_per_second) : std::nullopt);
}

// Empty: not known. Members that share a name have their id in it.
std::string name_of_member(const model::ClusterViewPtr& view, MemberId id) {
  if (!view) return {};
  const auto& members = view->assessment.members;
  const auto member = std::ranges::find(members, id, &model::MemberAssessment::id);
  return member == members.end() ? std::string() : member->name;
}

// From 3.7 on, etcd answers a keys-only range from its index, which has no leases.
bool lists_leases_without_values(const model::ClusterViewPtr& view) {
  if (!view || view->observation.members.empty()) return false;
  return std::ranges::all_of(view->observation.members, [](const model::MemberFacts& member) {
    const auto release =
        member.status ? model::parse_release(member.status->version) : std::nullopt;
    return release && release->major == 3 && release->minor < 7;
  });
}

// Without a quorum, etcd would hold a linearizable read until its deadline.
Task<Result<wire::RangeResponse>> read_from_etcd(KeySource& keys,
                                                 const interfaces::ViewSource& views,
                                                 std::string cluster, etcd::GetOptions options,
                                                 Deadline deadline) {
  const auto view = views.view(cluster);
  if (view && view->assessment.quorum.has_quorum == false &&
      options.consistency != etcd::Consistency::kSerializable)
    co_return Error{ErrorCode::kUnavailable, "etcd has no quorum, so its keys cannot be read"};
  auto page = co_await keys.read(std::move(cluster), std::move(options), deadline);
  if (page || page.error().code != ErrorCode::kDeadlineExceeded) co_return page;
  co_return with_context(page.error(), "etcd did not respond in time");
}

/// Counts a running request.
class RunningRead {
 public:
  explicit RunningRead(std::size_t& count) : count_(count) { ++count_; }
  ~RunningRead() { --count_; }
  RunningRead(const RunningRead&) = delete;
  RunningRead& operator=(const RunningRead&) = delete;

 private:
  std::size_t& count_;
};

}  // namespace

struct Keys::Query {
  etcd::GetOptions options{};
  std::int64_t limit = kDefaultKeys;

  static Result<Query> of(const Request& request) {
    const auto key = request.parameter("key");
    const auto prefix = request.parameter("prefix");
    if (key.has_value() == prefix.has_value())
      return invalid_key_query("set either key= or prefix=; an empty prefix= selects all keys");
    if (key && key->empty()) return invalid_key_query("key: must not be empty");
    Query query;
    auto& options = query.options;
    options.range =
        key ? etcd::KeyRange::one(std::string(*key)) : etcd::KeyRange::prefix(std::string(*prefix));
    ETCDMON_TRY(options.keys_only, boolean_parameter(request, "keys_only"));
    ETCDMON_TRY(const auto limit, limit_parameter(request, kDefaultKeys, kMaxKeys));
    query.limit = static_cast<std::int64_t>(limit);
    ETCDMON_TRY(options.revision, read_revision(request));
    if (const auto cursor = request.parameter("cursor"); cursor && !cursor->empty()) {
      if (auto continued = continue_after(*cursor, options); !continued) return continued.error();
    }
    return query;
  }
};

void Keys::add_to(HttpRouter& router) {
  router.add({"GET", "/api/v1/kv", Access::cluster(auth::Action::kKeys),
              "keys of a cluster, if api.keys is enabled"},
             this, &Keys::answer);
  router.add({"GET", "/api/v1/kv/prefixes", Access::cluster(auth::Action::kKeys),
              "keys and bytes of each prefix, if api.keys is enabled"},
             this, &Keys::answer_prefixes);
}

std::optional<Response> Keys::find_cluster(const Request& request, const Caller& caller,
                                           std::string& cluster) const {
  if (!keys_.is_on()) {
    return net::problem(403, "Reading keys is disabled",
                        "to enable it, set `api: {keys: true}` in the configuration", request.path);
  }
  if (auto refused = choose_cluster(request, views_, caller, cluster)) return refused;
  if (reading_ < kMaxConcurrentReads) return std::nullopt;
  return net::problem(429, "Too many requests",
                      fmt::format("too many concurrent key reads (the limit is {}): try again",
                                  kMaxConcurrentReads),
                      request.path);
}

Task<Response> Keys::answer(const Request& request, const Caller& caller) {
  std::string cluster;
  if (auto refused = find_cluster(request, caller, cluster)) co_return *std::move(refused);
  auto query = Query::of(request);
  if (!query) co_return refuse(request, query.error());
  const RunningRead running(reading_);
  co_return co_await read(request, std::move(cluster), *std::move(query));
}

Task<Response> Keys::answer_prefixes(const Request& request, const Caller& caller) {
  std::string cluster;
  if (auto refused = find_cluster(request, caller, cluster)) co_return *std::move(refused);
  const std::string under(request.parameter("under").value_or(""));
  const auto depth = number_parameter(request, "depth", 1, kMaxDepth);
  if (!depth) co_return refuse(request, depth.error());
  const RunningRead running(reading_);
  const auto begun = std::chrono::steady_clock::now();
  const prefixes::PrefixQuery query{under, *depth};
  const auto deadline = request.deadline - kTimeToAnswer;
  const prefixes::ReadKeys read_keys = [this, &cluster, deadline](etcd::GetOptions options) {
    return read_from_etcd(keys_, views_, cluster, std::move(options), deadline);
  };
  const auto sizes = co_await prefixes::read_prefix_sizes(read_keys, query, deadline);
  if (!sizes) co_return refuse(request, sizes.error());
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begun;
  JsonWriter out;
  out.begin_object().member("cluster", cluster);
  write_bytes(out, "under", under);
  out.member("revision", sizes->revision)
      .member_or_null("read_from", name_of_member(views_.view(cluster), sizes->read_from))
      .member("took_seconds", took.count())
      .member("keys", sizes->total.keys)
      .member("bytes", sizes->total.bytes);
  out.key("prefixes").begin_array();
  for (const auto& each : sizes->prefixes) {
    out.begin_object();
    write_bytes(out, "prefix", each.prefix);
    out.member_or_null("resource", kubernetes_resource(each.prefix));
    out.member("keys", each.keys).member("bytes", each.bytes);
    write_trend(out, trends_.trend(cluster, each.prefix));
    out.end_object();
  }
  out.end_array().end_object();
  co_return json_response(200, out.take());
}

Task<Response> Keys::read(const Request& request, std::string cluster, Query query) {
  const auto deadline =
      std::min<Deadline>(request.deadline, std::chrono::steady_clock::now() + kReadTimeout);
  auto& options = query.options;
  const bool with_values = !options.keys_only;
  if (!lists_leases_without_values(views_.view(cluster))) options.keys_only = false;
  JsonWriter out;
  out.begin_object().member("cluster", cluster).key("keys").begin_array();
  std::int64_t written = 0;
  std::int64_t count = -1;
  std::string next;
  for (std::int64_t batch = kFirstBatch;;) {
    options.limit = std::min(batch, query.limit - written);
    const auto page = co_await read_from_etcd(keys_, views_, cluster, options, deadline);
    // These values are larger than the previous ones.
    if (!page && page.error().code == ErrorCode::kResourceExhausted && options.limit > 1) {
      batch = std::max(options.limit / kFirstBatch, std::int64_t{1});
      continue;
    }
    if (!page) co_return refuse(request, page.error());
    if (count < 0) count = page->count();
    if (options.revision == 0) options.revision = page->header().revision();
    for (const auto& kv : page->kvs()) {
      write_key(out, kv, with_values);
      if (kv.value().size() > kLargeValue) co_await async::yield();
    }
    written += page->kvs_size();
    next.clear();
    if (!page->more() || page->kvs().empty()) break;
    const auto& last = page->kvs(page->kvs_size() - 1).key();
    next = cursor_after(options.revision, last);
    if (written >= query.limit || out.text().size() >= kMaxPage) break;
    options.range.key = last + '\0';
    options.consistency = etcd::Consistency::kSerializable;
    // The values of secrets are in etcd's response, but not in this one.
    const auto key_size =
        1 + std::max(out.text().size() / static_cast<std::size_t>(written),
                     page->ByteSizeLong() / static_cast<std::size_t>(page->kvs_size()));
    batch = std::clamp(static_cast<std::int64_t>((kMaxPage - out.text().size()) / key_size),
                       std::int64_t{1}, std::min(4 * batch, kMaxKeys));
  }
  out.end_array().member("revision", options.revision).member("count", count);
  out.member_or_null("next_cursor", next).end_object();
  co_return json_response(200, out.take());
}

}  // namespace etcdmon::api
