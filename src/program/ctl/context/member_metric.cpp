#include "ctl/context/member_metric.hpp"

#include <utility>

#include <fmt/format.h>

#include "net/http_get_client.hpp"
#include "os/from_chars.hpp"

namespace etcdmon::ctl {

Task<std::optional<double>> read_member_metric(CommandContext& context, std::string client_url,
                                               std::string name) {
  auto url = net::parse_http_url(client_url + "/metrics");
  if (!url) co_return std::nullopt;
  net::HttpGetClientOptions options{.url = *std::move(url),
                                    .tls = context.connection_options().tls};
  net::HttpGetClient http(context.resolver(), std::move(options));
  const auto page = co_await http.get(context.deadline());
  if (!page || page->status != 200) co_return std::nullopt;
  const auto line = fmt::format("\n{} ", name);
  const auto at = page->body.find(line);
  if (at == std::string_view::npos) co_return std::nullopt;
  double value = 0;
  const char* const end = page->body.data() + page->body.size();
  const auto [stop, failed] = os::from_chars(page->body.data() + at + line.size(), end, value);
  if (failed != std::errc{}) co_return std::nullopt;
  co_return value;
}

Task<> read_missing_quotas(CommandContext& context, etcd::ClusterState& state) {
  for (auto& member : state.members) {
    if (!member.up || member.db_size_quota != 0) continue;
    const auto connection = context.connect_to_member(member.endpoint);
    if (!connection) continue;
    const auto metric = co_await read_member_metric(context, (*connection)->endpoint().url(),
                                                    "etcd_server_quota_backend_bytes");
    member.db_size_quota = static_cast<std::int64_t>(metric.value_or(0));
  }
}

}  // namespace etcdmon::ctl
