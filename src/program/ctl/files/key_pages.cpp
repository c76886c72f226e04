#include "ctl/files/key_pages.hpp"

#include <algorithm>
#include <compare>
#include <utility>

#include "recovery/history/database_file.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

constexpr std::size_t kFilePageBytes = 256U << 10U;

struct FoundKey {
  std::string_view key{};
  snapshot::KeyLog::Position position = 0;
};

bool passes_revision_filters(const snapshot::KeyEntry& entry, const etcd::GetOptions& options) {
  const auto is_between = [](std::int64_t revision, std::int64_t min, std::int64_t max) {
    return revision >= min && (max == 0 || revision <= max);
  };
  return is_between(entry.revision, options.min_mod_revision, options.max_mod_revision) &&
         is_between(entry.create_revision, options.min_create_revision,
                    options.max_create_revision);
}

std::strong_ordering compare_entries(const snapshot::KeyEntry& a, const snapshot::KeyEntry& b,
                                     etcd::SortBy field) {
  switch (field) {
    case etcd::SortBy::kVersion:
      return a.version <=> b.version;
    case etcd::SortBy::kCreate:
      return a.create_revision <=> b.create_revision;
    case etcd::SortBy::kModify:
      return a.revision <=> b.revision;
    case etcd::SortBy::kValue:
      return a.value <=> b.value;
    case etcd::SortBy::kKey:
      break;
  }
  return a.key <=> b.key;
}

}  // namespace

wire::KeyValue to_key_value(const snapshot::KeyEntry& entry) {
  wire::KeyValue kv;
  kv.set_key(std::string(entry.key));
  kv.set_value(std::string(entry.value));
  kv.set_mod_revision(entry.revision);
  kv.set_create_revision(entry.create_revision);
  kv.set_version(entry.version);
  kv.set_lease(entry.lease);
  return kv;
}

Result<FileKeys> find_file_keys(const recovery::DatabaseFile& file,
                                const etcd::GetOptions& options) {
  const auto& log = file.log;
  ETCDMON_TRY(auto keys, log.keys_at(options.range, options.revision));
  const auto count = std::ssize(keys);
  // Each entry is parsed once here, and not for each comparison.
  std::vector<FoundKey> found;
  if (options.count_only) keys.clear();
  found.reserve(keys.size());
  for (const auto position : keys) {
    const auto entry = log.at(position);
    if (passes_revision_filters(entry, options)) found.push_back({entry.key, position});
  }
  const auto is_before = [&](const FoundKey& a, const FoundKey& b) {
    const auto order =
        options.sort_by == etcd::SortBy::kKey
            ? a.key <=> b.key
            : compare_entries(log.at(a.position), log.at(b.position), options.sort_by);
    if (std::is_eq(order)) return a.key < b.key;
    return std::is_lt(order) != (options.order == etcd::Order::kDescending);
  };
  const bool more = options.limit > 0 && std::ssize(found) > options.limit;
  if (more) {
    std::nth_element(found.begin(), found.begin() + options.limit, found.end(), is_before);
    found.resize(static_cast<std::size_t>(options.limit));
  }
  std::sort(found.begin(), found.end(), is_before);
  keys.resize(found.size());
  std::ranges::transform(found, keys.begin(), &FoundKey::position);
  return FileKeys{std::move(keys), count, more};
}

KeyPages::KeyPages(etcd::ClusterConnection& connection, etcd::GetOptions options,
                   std::size_t page_bytes)
    : cluster_(std::in_place, connection, std::move(options), page_bytes) {}

KeyPages::KeyPages(const recovery::DatabaseFile& file, etcd::GetOptions options)
    : file_(&file), options_(std::move(options)) {}

Task<Result<wire::RangeResponse>> KeyPages::next(Deadline deadline) {
  if (!cluster_) co_return next_in_file();
  auto page = co_await cluster_->next(deadline);
  if (!page) co_return std::move(page).error();
  co_return std::move(*page).value_or(wire::RangeResponse());
}

Result<wire::RangeResponse> KeyPages::next_in_file() {
  if (!keys_) {
    ETCDMON_TRY(keys_, find_file_keys(*file_, options_));
  }
  wire::RangeResponse page;
  page.mutable_header()->set_revision(file_->log.revision());
  page.set_count(keys_->count);
  for (std::size_t bytes = 0; bytes < kFilePageBytes && !done();) {
    auto entry = file_->log.at(keys_->positions[returned_++]);
    if (options_.keys_only) entry.value = {};
    *page.add_kvs() = to_key_value(entry);
    bytes += entry.key.size() + entry.value.size();
  }
  page.set_more(keys_->more || !done());
  return page;
}

}  // namespace etcdmon::ctl
