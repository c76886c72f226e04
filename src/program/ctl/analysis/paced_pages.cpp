#include "ctl/analysis/paced_pages.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "async/event.hpp"
#include "etcd/range_pages.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

struct PacedPages::Part {
  Part(etcd::ClusterConnection& connection, etcd::GetOptions options)
      : pages(connection, std::move(options), kSmallPageBytes) {}

  etcd::RangePages pages;
  std::optional<SteadyTime> requested{};  ///< nullopt: the next page was not
  SteadyTime received{};
  async::Event has_page{};
  Result<std::optional<wire::RangeResponse>> page{};
};

PacedPages::PacedPages(CommandContext& context, etcd::ClusterConnection& connection,
                       etcd::GetOptions options)
    : context_(context), source_{&connection}, rest_(std::move(options)) {
  add_part(rest_.range);
}

void PacedPages::add_part(etcd::KeyRange range) {
  auto options = rest_;
  options.range = std::move(range);
  parts_.push_back(std::make_shared<Part>(*source_.connection, std::move(options)));
}

void PacedPages::split_at(std::span<const std::string> keys) {
  auto next = std::ranges::upper_bound(keys, rest_.range.key);
  if (done() || next == keys.end()) return;
  earlier_requests_ += parts_.front()->pages.requests();
  parts_.clear();
  auto begin = rest_.range.key;
  for (; next != keys.end(); ++next) add_part({std::exchange(begin, *next), *next});
  add_part({std::move(begin), rest_.range.end});
}

Task<> PacedPages::receive(std::shared_ptr<Part> part, Deadline deadline) {
  part->page = co_await part->pages.next(deadline);
  part->received = std::chrono::steady_clock::now();
  part->has_page.set();
}

void PacedPages::request(const std::shared_ptr<Part>& part) {
  if (part->requested) return;
  part->requested = std::chrono::steady_clock::now();
  part->has_page.reset();
  context_.side_tasks().spawn("page of keys", receive(part, context_.deadline()));
}

Task<Result<wire::RangeResponse>> PacedPages::next(ReadThrottle& throttle) {
  const auto part = parts_.front();
  const bool was_ahead = part->requested.has_value();
  request(part);
  if (parts_.size() > 1 && !source_.needs_pauses) request(parts_[1]);
  source_.has_two_pages = was_ahead || (parts_.size() > 1 && parts_[1]->requested);
  co_await part->has_page.wait();
  const auto requested = *std::exchange(part->requested, std::nullopt);
  if (!part->page) co_return part->page.error();
  auto page = std::move(*part->page).value_or(wire::RangeResponse());
  if (rest_.revision == 0) rest_.revision = page.header().revision();
  if (!page.kvs().empty()) rest_.range.key = page.kvs(page.kvs_size() - 1).key() + '\0';
  auto requests = earlier_requests_ + part->pages.requests();
  if (parts_.size() > 1) requests += parts_[1]->pages.requests();
  if (part->pages.done()) {
    earlier_requests_ += part->pages.requests();
    parts_.pop_front();
  }
  page.set_more(!done());
  co_await throttle.pause_after(page, requested, requests, source_, part->received);
  co_return page;
}

}  // namespace etcdmon::ctl
