#include "collect/scrape/rejection_counter.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdint>
#include <utility>

namespace etcdmon::collect {

namespace {

constexpr std::chrono::duration<double> kFailuresFadeIn{30};

std::vector<double> failures_by_method(const PageReader& reader, std::span<const double> slots) {
  std::vector<double> totals;
  reader.for_each_slot([&](std::size_t slot, const Meaning& line) {
    if (line.family != Family::kGrpcHandled || !std::isfinite(slots[slot]) || slots[slot] <= 0 ||
        std::ranges::count(kErrorGroups, line.group, &GroupMetric::group) == 0)
      return;
    totals.resize(std::max(totals.size(), line.method + std::size_t{1}));
    totals[line.method] += slots[slot];
  });
  return totals;
}

}  // namespace

double count_failures(const Digest& digest, std::span<const double> row) {
  double sum = 0;
  for (const auto& errors : kErrorGroups) {
    const double count = digest.value(row, Family::kGrpcHandled, errors.group);
    if (std::isfinite(count)) sum += count;
  }
  return sum;
}

void FailingMethod::add(const PageReader& reader, std::span<const double> slots,
                        const Failures& failures) {
  if (last_ && failures.all == last_->all) return;
  const auto before = last_.value_or(failures);
  const double fade = std::exp(-((failures.at - before.at) / kFailuresFadeIn));
  auto totals = failures_by_method(reader, slots);
  methods_.resize(std::max(methods_.size(), totals.size()));
  totals.resize(methods_.size());
  double latest = 0;
  for (std::size_t i = 0; i < methods_.size(); ++i) {
    auto& method = methods_[i];
    const double added = last_ ? std::max(0.0, totals[i] - method.total) : 0;
    method = {.total = totals[i], .latest = fade * method.latest + added};
    latest += method.latest;
  }
  last_ = failures;
  const double own = (failures.all - failures.of_clients) - (before.all - before.of_clients);
  latest_own_ = fade * latest_own_ + std::max(0.0, own);
  // The monitor's own failures may all belong to the leading method.
  const auto leading = std::ranges::max_element(methods_, {}, &Method::latest);
  const bool leads =
      leading != methods_.end() && 2 * (leading->latest - latest_own_) > latest - latest_own_;
  name_ = leads ? name_of_method(static_cast<std::uint8_t>(leading - methods_.begin())) : "";
}

std::size_t RejectionCounter::index_of(ErrorCode code, std::uint8_t method) {
  auto found = std::ranges::find_if(
      kinds_, [&](const Kind& kind) { return kind.code == code && kind.method == method; });
  if (found == kinds_.end()) found = kinds_.insert(found, {.code = code, .method = method});
  return static_cast<std::size_t>(found - kinds_.begin());
}

void RejectionCounter::on_own_error(std::string_view method, ErrorCode code) {
  if (std::ranges::count(kRejectionCodes, code) > 0)
    ++kinds_[index_of(code, number_of_method(method))].own;
  if (code != ErrorCode::kDeadlineExceeded && code != ErrorCode::kCancelled) return;
  // A stalled member still denies a probe after the monitor has stopped waiting for the answer.
  for (auto& kind : kinds_) {
    if (kind.code == ErrorCode::kPermissionDenied && kind.method == number_of_method(method))
      ++kind.own;
  }
}

void RejectionCounter::on_restart() {
  for (auto& kind : kinds_) kind.on_page = 0;
  pages_.clear();
  last_sum_ = 0;
}

void RejectionCounter::count(const PageReader& reader, std::span<const double> slots,
                             const Digest& digest, std::span<double> row) {
  const bool is_first = std::exchange(is_first_page_, false);
  const auto column = digest.column(Family::kGrpcHandled, Group::kRejected);
  if (!column || !std::isfinite(row[*column])) return;
  const bool has_changed = std::exchange(last_sum_, row[*column]) != row[*column];
  std::vector<double> totals;
  if (has_changed) {
    reader.for_each_slot([&](std::size_t slot, const Meaning& line) {
      if (line.also != Group::kRejected || slots[slot] <= 0) return;
      const auto index = index_of(line.rejection, line.method);
      totals.resize(kinds_.size());
      totals[index] += slots[slot];
    });
    totals.resize(kinds_.size());
  }
  row[*column] = 0;
  for (std::size_t i = 0; i < kinds_.size(); ++i) {
    auto& kind = kinds_[i];
    const double added =
        has_changed ? std::max(0.0, totals[i] - std::exchange(kind.on_page, totals[i])) : 0;
    const double own = std::min(added, kind.own);
    if (!is_first) kind.of_clients += added - own;
    // What is missing on two pages has never arrived, and must not hide rejections of clients.
    kind.own -= std::max(own, kind.overdue);
    kind.overdue = kind.own;
    row[*column] += kind.of_clients;
  }
}

std::shared_ptr<const model::Rejections> RejectionCounter::describe(const Digest& digest,
                                                                    std::span<const double> row,
                                                                    SteadyTime at,
                                                                    Duration window) {
  Page now{.at = at,
           .answers = digest.value(row, Family::kGrpcHandled, Group::kSucceeded) +
                      count_failures(digest, row)};
  if (!std::isfinite(now.answers)) return nullptr;
  for (const auto& kind : kinds_) now.of_clients.push_back(kind.of_clients);
  const auto first = std::ranges::min_element(
      pages_, {}, [&](const Page& page) { return std::chrono::abs(page.at - (at - window)); });
  pages_.erase(pages_.begin(), first);
  const auto rate_since = [at](const Page& page, double increase) {
    return std::max(0.0, increase) / std::chrono::duration<double>(at - page.at).count();
  };
  const auto rate_of = [&](std::size_t kind, const Page& page) {
    const double before = kind < page.of_clients.size() ? page.of_clients[kind] : 0;
    return rate_since(page, now.of_clients[kind] - before);
  };
  auto out = std::make_shared<model::Rejections>();
  if (!pages_.empty())
    out->answers_per_second = rate_since(pages_.front(), now.answers - pages_.front().answers);
  for (std::size_t i = 0; i < kinds_.size(); ++i) {
    const auto& kind = kinds_[i];
    if (kind.of_clients == 0) continue;
    const auto method = name_of_method(kind.method);
    out->kinds.push_back({.code = etcdmon::name_of(kind.code),
                          .method = method.empty() ? "other" : method,
                          .total = kind.of_clients,
                          .per_second = pages_.empty() ? 0 : rate_of(i, pages_.front())});
    if (!pages_.empty()) out->latest_per_second += rate_of(i, pages_.back());
  }
  pages_.push_back(std::move(now));
  return out;
}

}  // namespace etcdmon::collect
