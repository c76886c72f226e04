#include "repair/request.hpp"

#include <array>
#include <random>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/stored_codecs.hpp"

namespace etcdmon::repair {

namespace {

constexpr std::array<std::string_view, 4> kRequests{"approve", "reject", "move_leader", "resume"};

struct RequestFormat {
  using Json = nlohmann::json;

  static void fields(Request& request, auto& field) {
    field("request", request.kind, stored::Names<Request::Kind>{kRequests, "request"});
    field("id", request.id);
    field("member", request.member);
    field("by", request.by);
    field("reason", request.reason);
  }
};

}  // namespace

std::string new_repair_id() {
  std::random_device random;
  return fmt::format("{:08x}", random());
}

std::string to_json(const Request& request) {
  return stored::to_text<RequestFormat>(request);
}

Result<Request> parse_request(std::string_view text) {
  return stored::parse<RequestFormat, Request>(
      text, {ErrorCode::kDataLoss, "parsing a repair request: "});
}

}  // namespace etcdmon::repair
