#include "ctl/terminal/transfer_progress.hpp"

#include <cstdio>
#include <utility>

#include <fmt/format.h>

#include "base/units.hpp"

namespace etcdmon::ctl {

void TransferProgress::show(std::string_view text) {
  const auto now = std::chrono::steady_clock::now();
  if (now - shown_ < std::chrono::milliseconds(200)) return;
  shown_ = now;
  const bool is_shorter = any_ && text.size() < width_;
  any_ = true;
  width_ = text.size();
  fmt::print(stderr, "\r{}{} ", is_shorter ? "\x1b[K" : "", text);
}

void TransferProgress::operator()(std::uint64_t done, std::uint64_t total) {
  show(fmt::format("{:.1f} of {:.1f} MB", static_cast<double>(done) / 1e6,
                   static_cast<double>(total) / 1e6));
}

void TransferProgress::show_keys(std::int64_t done, std::int64_t total) {
  show(fmt::format("{} of {} keys", human_number(static_cast<double>(done)),
                   human_number(static_cast<double>(total))));
}

void TransferProgress::show_revisions(std::int64_t done, std::int64_t total) {
  if (std::chrono::steady_clock::now() - began_ < std::chrono::seconds(1)) return;
  show(fmt::format("Searched {} of {} revisions", human_number(static_cast<double>(done)),
                   human_number(static_cast<double>(total))));
}

void TransferProgress::clear() {
  if (std::exchange(any_, false)) fmt::print(stderr, "\r\x1b[K");
}

}  // namespace etcdmon::ctl
