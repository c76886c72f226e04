#include "membership/member_settings.hpp"

#include <utility>

#include <nlohmann/json.hpp>

#include "net/http_get_client.hpp"

namespace etcdmon::membership {

namespace {

using nlohmann::json;

// Empty: there is no answer.
Task<std::string> get(net::Resolver& resolver, MemberAddress member, std::string path,
                      Deadline deadline) {
  auto url = net::parse_http_url(member.url + path);
  if (!url) co_return std::string();
  net::HttpGetClient client(resolver, {.url = *std::move(url), .tls = std::move(member.tls)});
  const auto answer = co_await client.get(deadline);
  if (!answer || answer->status != 200) co_return std::string();
  co_return std::string(answer->body);
}

json parse_json(std::string_view text) {
  return json::parse(text, nullptr, false);
}

}  // namespace

std::optional<std::vector<std::string>> parse_flags(std::string_view debug_vars) {
  const auto page = parse_json(debug_vars);
  if (!page.is_object() || !page.contains("cmdline") || !page["cmdline"].is_array())
    return std::nullopt;
  std::vector<std::string> flags;
  for (const auto& word : page["cmdline"]) {
    if (!word.is_string()) continue;
    const auto text = word.get<std::string>();
    const auto begin = text.find_first_not_of('-');
    if (begin == std::string::npos) continue;
    if (begin > 0) {
      flags.push_back(text.substr(begin));
    } else if (!flags.empty() && flags.back().find('=') == std::string::npos) {
      flags.back() += '=' + text;  // "--name m1"
    }
  }
  return flags;
}

std::optional<std::size_t> count_v2_keys(std::string_view answer) {
  const auto page = parse_json(answer);
  if (!page.is_object() || !page.contains("node") || !page["node"].is_object()) return std::nullopt;
  const auto nodes = page["node"].value("nodes", json::array());
  return nodes.size();
}

V2Store v2_store_of(int status, std::string_view body) {
  if (status == 404) return V2Store::kNotServed;
  // The v2 API has users of its own, which are in the v2 store too.
  const auto page = parse_json(body);
  if (status == 401 && page.is_object() && page.contains("errorCode")) return V2Store::kHasData;
  const auto keys = count_v2_keys(body);
  if (!keys) return V2Store::kUnknown;
  return *keys > 0 ? V2Store::kHasData : V2Store::kEmpty;
}

Task<V2Store> read_v2_store(net::Resolver& resolver, MemberAddress member, Deadline deadline) {
  auto url = net::parse_http_url(member.url + "/v2/keys");
  if (!url) co_return V2Store::kUnknown;
  net::HttpGetClient client(resolver, {.url = *std::move(url), .tls = std::move(member.tls)});
  const auto keys = co_await client.get(deadline);
  const auto store = keys ? v2_store_of(keys->status, keys->body) : V2Store::kUnknown;
  if (store == V2Store::kUnknown || store == V2Store::kNotServed) co_return store;
  // With --experimental-enable-v2v3, there is no v2 store to report statistics.
  std::string path = "/v2/stats/store";
  const auto statistics = co_await client.get(std::move(path), deadline);
  const bool is_emulated = statistics && statistics->status == 200 && statistics->body.empty();
  co_return is_emulated ? V2Store::kNotServed : store;
}

Task<MemberSettings> read_member_settings(net::Resolver& resolver, MemberAddress member,
                                          Deadline deadline) {
  MemberSettings settings{.member = member.name};
  const auto vars = co_await get(resolver, member, "/debug/vars", deadline);
  settings.flags = parse_flags(vars);
  const auto keys = co_await get(resolver, std::move(member), "/v2/keys", deadline);
  const auto count = count_v2_keys(keys);
  if (settings.flags || count) settings.serves_v2 = count.has_value();
  settings.v2_keys = count.value_or(0);
  co_return settings;
}

}  // namespace etcdmon::membership
