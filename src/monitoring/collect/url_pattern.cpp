#include "collect/url_pattern.hpp"

#include <array>
#include <utility>

#include "base/url.hpp"

namespace etcdmon::collect {

std::string fill_url_pattern(std::string_view pattern, const net::Endpoint& member,
                             std::string_view name, MemberId id, std::string_view default_path) {
  const bool ipv6 = member.host.find(':') != std::string::npos;
  const std::array placeholders = {
      std::pair{std::string_view("{host}"), ipv6 ? "[" + member.host + "]" : member.host},
      std::pair{std::string_view("{port}"), std::to_string(member.port)},
      std::pair{std::string_view("{name}"), std::string(name)},
      std::pair{std::string_view("{id}"), to_hex(id)},
  };
  auto url = with_scheme(pattern);
  for (const auto& [placeholder, value] : placeholders) {
    for (auto at = url.find(placeholder); at != std::string::npos;
         at = url.find(placeholder, at + value.size())) {
      url.replace(at, placeholder.size(), value);
    }
  }
  if (split_url(url).path.empty()) url += default_path;
  return url;
}

}  // namespace etcdmon::collect
