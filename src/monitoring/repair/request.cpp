#include "repair/request.hpp"

#include <algorithm>
#include <array>
#include <random>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace etcdmon::repair {

namespace {

constexpr std::array<std::string_view, 4> kRequests{"approve", "reject", "move_leader", "resume"};

}  // namespace

std::string new_repair_id() {
  std::random_device random;
  return fmt::format("{:08x}", random());
}

std::string to_json(const Request& request) {
  const nlohmann::json document{{"request", kRequests.at(static_cast<std::size_t>(request.kind))},
                                {"id", request.id},
                                {"member", request.member},
                                {"by", request.by},
                                {"reason", request.reason}};
  return document.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

Result<Request> parse_request(std::string_view text) {
  try {
    const auto document = nlohmann::json::parse(text);
    const auto name = document.at("request").get<std::string>();
    const auto found = std::ranges::find(kRequests, std::string_view(name));
    if (found == kRequests.end())
      return Error{ErrorCode::kDataLoss, fmt::format("unknown request \"{}\"", name)};
    return Request{.kind = static_cast<Request::Kind>(found - kRequests.begin()),
                   .id = document.at("id").get<std::string>(),
                   .member = document.at("member").get<std::string>(),
                   .by = document.at("by").get<std::string>(),
                   .reason = document.at("reason").get<std::string>()};
  } catch (const std::exception& error) {
    return Error{ErrorCode::kDataLoss, fmt::format("parsing a repair request: {}", error.what())};
  }
}

}  // namespace etcdmon::repair
