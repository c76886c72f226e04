#include "collect/scrape/own_requests.hpp"

#include <algorithm>
#include <array>

#include "collect/scrape/dictionary.hpp"

namespace etcdmon::collect {

namespace {

// The codes that the dictionary counts as failed or cancelled.
constexpr std::array kFailureCodes = {ErrorCode::kCancelled,          ErrorCode::kUnknown,
                                      ErrorCode::kFailedPrecondition, ErrorCode::kResourceExhausted,
                                      ErrorCode::kInternal,           ErrorCode::kUnavailable,
                                      ErrorCode::kDataLoss,           ErrorCode::kDeadlineExceeded};

void count_request(RequestCounts& counts, std::string_view path, bool has_failed) {
  const auto group = group_of_method(path.substr(path.rfind('/') + 1));
  if (group == Group::kRead) ++counts.reads;
  if (group == Group::kWrite) ++counts.writes;
  if (has_failed) ++counts.failed;
  ++counts.all;
}

}  // namespace

void OwnRequests::on_started(std::string_view path) {
  count_request(at_most_, path, true);
}

void OwnRequests::on_ended(std::string_view path, bool sent, std::optional<ErrorCode> error) {
  RequestCounts assumed;
  count_request(assumed, path, true);
  at_most_ = at_most_ - assumed;
  if (!sent) return;
  const bool has_failed = error && std::ranges::count(kFailureCodes, *error) != 0;
  count_request(at_least_, path, has_failed);
  count_request(at_most_, path, has_failed);
}

}  // namespace etcdmon::collect
