// `ctl diff`: compares the keys of two clusters, of a file and a cluster, or of the members of one
// cluster.
#include <algorithm>
#include <array>
#include <functional>
#include <future>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/go_text.hpp"
#include "ctl/analysis/key_difference.hpp"
#include "ctl/analysis/paced_pages.hpp"
#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/commands/object_names.hpp"
#include "ctl/context/command_context.hpp"
#include "ctl/files/key_pages.hpp"
#include "etcd/kv.hpp"
#include "etcd/maintenance.hpp"
#include "recovery/history/database_file.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

// The exit codes of diff(1).
constexpr auto kDifferent = ExitCode::kError;
constexpr auto kDiffFailed = ExitCode::kBadConnection;

Exit diff_failed(const Error& error) {
  return {kDiffFailed, error.message, error.reason};
}

Exit file_with_other_cluster(const FlagValues& flags) {
  return bad_arguments(
      fmt::format("--{} is compared with --endpoints: omit --cluster and the other cluster",
                  flags.is_set("at") ? "at" : "file"));
}

/// Iterates over the keys of one cluster, member or file, with one page in memory.
class KeyCursor {
 public:
  KeyCursor(const KeyCursor&) = delete;
  KeyCursor& operator=(const KeyCursor&) = delete;
  virtual ~KeyCursor() = default;

  const std::string& name() const { return name_; }
  std::int64_t revision() const { return revision_; }
  /// nullptr at the end of the page.
  const snapshot::KeyEntry* current() const { return at_ < page_.size() ? &page_[at_] : nullptr; }
  bool is_at_end() const { return current() == nullptr && is_last_page_; }
  /// The current key without the prefix, which may differ between the two sides.
  std::string_view suffix() const { return current()->key.substr(prefix_); }
  void advance() { ++at_; }

  Task<Result<void>> load_page(ReadThrottle& throttle) {
    page_.clear();
    at_ = 0;
    auto read = co_await read_page(page_, throttle);
    if (!read) co_return with_context(std::move(read).error(), name_);
    if (revision_ == 0) revision_ = read->revision;
    is_last_page_ = read->is_last;
    co_return Result<void>{};
  }

 protected:
  struct PageHeader {
    std::int64_t revision = 0;  ///< the newest one of the source
    bool is_last = false;
  };

  KeyCursor(std::string name, const etcd::GetOptions& options)
      : name_(std::move(name)),
        prefix_(options.range.is_all() ? 0 : options.range.key.size()),
        revision_(options.revision) {}

 private:
  /// The entries are views, which must stay valid until the next call.
  virtual Task<Result<PageHeader>> read_page(std::vector<snapshot::KeyEntry>& entries,
                                             ReadThrottle& throttle) = 0;

  std::string name_;
  std::size_t prefix_;
  std::int64_t revision_;  ///< 0 until the first page is loaded
  std::vector<snapshot::KeyEntry> page_{};
  std::size_t at_ = 0;
  bool is_last_page_ = false;
};

class ClusterCursor final : public KeyCursor {
 public:
  ClusterCursor(CommandContext& context, const NamedConnection& source,
                const etcd::GetOptions& options)
      : KeyCursor(source.name, options), pages_(context, *source.connection, options) {}

  /// See PacedPages.
  void split_at(std::span<const std::string> keys) { pages_.split_at(keys); }

 private:
  Task<Result<PageHeader>> read_page(std::vector<snapshot::KeyEntry>& entries,
                                     ReadThrottle& throttle) override {
    auto page = co_await pages_.next(throttle);
    if (!page) co_return std::move(page).error();
    response_ = *std::move(page);
    for (const auto& kv : response_.kvs()) {
      entries.push_back({.key = kv.key(),
                         .value = kv.value(),
                         .revision = kv.mod_revision(),
                         .create_revision = kv.create_revision(),
                         .version = kv.version(),
                         .lease = kv.lease()});
    }
    co_return PageHeader{response_.header().revision(), pages_.done()};
  }

  PacedPages pages_;
  wire::RangeResponse response_{};
};

/// Sorts the keys on another thread, from its construction on, and never copies them.
class FileCursor final : public KeyCursor {
 public:
  FileCursor(const recovery::DatabaseFile& file, const etcd::GetOptions& options)
      : KeyCursor(file.name, options),
        file_(file),
        sorting_(std::async(std::launch::async, &find_file_keys, std::cref(file), options)) {}

  /// Keys that divide the range into pages, for a cluster with about the same keys.
  std::vector<std::string> page_starts() const {
    std::vector<std::string> starts;
    const auto& sorted = sorting_.get();
    if (!sorted) return starts;
    std::size_t keys = 0;
    std::size_t bytes = 0;
    for (const auto position : sorted->positions) {
      const auto entry = file_.log.at(position);
      if (keys == PacedPages::kKeysOfPart || bytes >= kSmallPageBytes) {
        starts.emplace_back(entry.key);
        keys = bytes = 0;
      }
      ++keys;
      bytes += entry.key.size() + entry.value.size();
    }
    return starts;
  }

 private:
  Task<Result<PageHeader>> read_page(std::vector<snapshot::KeyEntry>& entries,
                                     ReadThrottle& /*throttle*/) override {
    constexpr std::size_t kPageKeys = 1'000;
    const auto& sorted = sorting_.get();
    if (!sorted) co_return sorted.error();
    const auto& positions = sorted->positions;
    while (entries.size() < kPageKeys && returned_ < positions.size())
      entries.push_back(file_.log.at(positions[returned_++]));
    co_return PageHeader{file_.log.revision(), returned_ == positions.size()};
  }

  const recovery::DatabaseFile& file_;
  std::shared_future<Result<FileKeys>> sorting_;
  std::size_t returned_ = 0;
};

struct DiffCounts {
  std::int64_t keys = 0;
  std::int64_t different = 0;
  std::int64_t only_first = 0;
  std::int64_t only_second = 0;
};

/// Merges two cursors and prints the differences.
class KeyComparison {
 public:
  KeyComparison(KeyCursor& first, KeyCursor& second, CompareMode mode, Format format,
                Printer& printer)
      : first_(first), second_(second), mode_(mode), format_(format), printer_(printer) {}

  /// From now on, skips the keys that `filter` rejects. It may be empty.
  void set_filter(std::function<bool(std::string_view)> filter) { filter_ = std::move(filter); }

  Task<Result<DiffCounts>> run(ReadThrottle& throttle) {
    const std::array cursors{&first_, &second_};
    for (;;) {
      for (auto* const cursor : cursors) {
        if (cursor->current() != nullptr || cursor->is_at_end()) continue;
        const auto loaded = co_await cursor->load_page(throttle);
        if (!loaded) co_return loaded.error();
      }
      while (next_key_is_known()) compare_next();
      if (!printer_.flush())
        co_return Error{ErrorCode::kUnavailable, output_closed().message, Cause::kLocal};
      if (first_.is_at_end() && second_.is_at_end()) co_return counts_;
    }
  }

 private:
  // A cursor at the end of its page hides its next key, unless there is none.
  bool next_key_is_known() const {
    const bool first = first_.current() != nullptr;
    const bool second = second_.current() != nullptr;
    return (first || second) && (first || first_.is_at_end()) && (second || second_.is_at_end());
  }

  void compare_next() {
    const int order = first_.current() == nullptr    ? 1
                      : second_.current() == nullptr ? -1
                                                     : first_.suffix().compare(second_.suffix());
    KeyPair pair;
    if (order <= 0) pair = {first_.current()->key, first_.current(), nullptr};
    if (order > 0) pair.key = second_.current()->key;
    if (order >= 0) pair.second = second_.current();
    if (!filter_ || filter_(pair.key)) {
      const auto line = describe_difference(pair, mode_, format_);
      if (!line.empty()) printer_.line(line);
      ++counts_.keys;
      counts_.different += line.empty() ? 0 : 1;
      counts_.only_first += order < 0 ? 1 : 0;
      counts_.only_second += order > 0 ? 1 : 0;
    }
    if (order <= 0) first_.advance();
    if (order >= 0) second_.advance();
  }

  KeyCursor& first_;
  KeyCursor& second_;
  CompareMode mode_;
  Format format_;
  Printer& printer_;
  std::function<bool(std::string_view)> filter_;
  DiffCounts counts_{};
};

void note_counts(const KeyCursor& first, const KeyCursor& second, const DiffCounts& counts) {
  Terminal::note(fmt::format("{} of {} keys differ: {} at revision {} (-), {} at revision {} (+)",
                             counts.different, counts.keys, first.name(), first.revision(),
                             second.name(), second.revision()));
}

Task<Exit> diff_clusters(CommandContext& context, const Request& request, Format format,
                         Printer& printer) {
  const auto& flags = request.flags;
  const auto destination = co_await context.connect_to_destination(request);
  if (!destination) co_return bad_arguments(destination.error().message);
  const auto prefix = flags.text("prefix");
  const auto dest_prefix = flags.is_set("dest-prefix") ? flags.text("dest-prefix") : prefix;
  const auto source = co_await connect_to_follower(context);
  ClusterCursor first(context, source, {.range = etcd::KeyRange::prefix(prefix)});
  ClusterCursor second(context, {request.arguments[0], *destination},
                       {.range = etcd::KeyRange::prefix(dest_prefix)});
  ReadThrottle throttle(context, flags);
  KeyComparison comparison(first, second, CompareMode::kValue, format, printer);
  const auto counts = co_await comparison.run(throttle);
  if (!counts) co_return diff_failed(counts.error());
  note_counts(first, second, *counts);
  co_return Exit{counts->different == 0 ? ExitCode::kOk : kDifferent};
}

Task<Parsed<recovery::KeyTarget>> find_compared_keys(CommandContext& context,
                                                     const Request& request) {
  if (request.arguments.empty() && !has_object_names(request.flags))
    co_return recovery::KeyTarget{.word = request.flags.text("prefix")};
  KeyPlaces places{.has_cluster = true};
  places.files.push_back(request.file);
  auto target = co_await find_target(context, "diff", request, std::move(places));
  if (!target && target.error().code == ExitCode::kError) target.error().code = kDiffFailed;
  if (!target) co_return target;
  for (const auto& note : target->notes) Terminal::note(note);
  if (target->is_found) co_return target;
  if (request.arguments[0].find(':') != std::string::npos)
    co_return tl::unexpected(file_with_other_cluster(request.flags));
  co_return tl::unexpected(Exit{kDiffFailed, fmt::format("no key matches {}, neither then nor now",
                                                         go_quoted(request.arguments[0]))});
}

Task<Exit> diff_file(CommandContext& context, const Request& request, Format format,
                     Printer& printer) {
  const auto& flags = request.flags;
  const auto target = co_await find_compared_keys(context, request);
  if (!target) co_return target.error();
  const auto keys = target->keys();
  const auto& range = keys.range;
  FileCursor file(*request.file,
                  {.range = range, .revision = std::max<std::int64_t>(0, flags.number("rev"))});
  const auto member = co_await connect_to_follower(context);
  ClusterCursor cluster(context, member, {.range = range});
  ReadThrottle throttle(context, flags);
  // The member works on its first page while the keys of the file are sorted.
  const auto loaded = co_await cluster.load_page(throttle);
  if (!loaded) co_return diff_failed(loaded.error());
  cluster.split_at(file.page_starts());
  KeyComparison comparison(file, cluster, CompareMode::kValue, format, printer);
  comparison.set_filter(keys.filter);
  const auto counts = co_await comparison.run(throttle);
  if (!counts) co_return diff_failed(counts.error());
  note_counts(file, cluster, *counts);
  if (counts->different == 0) co_return Exit{};
  Terminal::note(fmt::format(
      "A restore would lose {} new (+) and {} changed (~) keys, and bring back {} deleted (-).",
      counts->only_second, counts->different - counts->only_first - counts->only_second,
      counts->only_first));
  co_return Exit{kDifferent};
}

/// A member and the hash of its keys up to a revision.
struct HashedMember {
  NamedConnection endpoint{};
  std::string version{};
  std::int64_t revision = 0;
  Result<wire::HashKVResponse> hash{};
};

Task<Result<std::vector<HashedMember>>> read_members(CommandContext& context, bool whole_cluster) {
  auto endpoints = co_await context.connect_to_each(whole_cluster);
  if (!endpoints) co_return std::move(endpoints).error();
  std::vector<HashedMember> members;
  for (auto& endpoint : *endpoints) {
    etcd::Maintenance maintenance(*endpoint.connection);
    const auto status = co_await maintenance.status(context.deadline());
    if (!status) co_return status.error();
    members.push_back({std::move(endpoint), status->version(), status->header().revision()});
  }
  co_return std::move(members);
}

// Hashes are comparable only between equal versions with the same compacted revision.
bool has_comparable_hash(const HashedMember& a, const HashedMember& b) {
  return a.hash && b.hash && a.version == b.version &&
         a.hash->compact_revision() == b.hash->compact_revision();
}

// One member after the other, because each one scans its database.
Task<> read_hashes(CommandContext& context, std::vector<HashedMember>& members,
                   std::int64_t revision) {
  for (auto& member : members) {
    etcd::Maintenance maintenance(*member.endpoint.connection);
    member.hash = co_await maintenance.hash_kv(revision, context.deadline());
    if (!member.hash)
      Terminal::note(fmt::format("{} did not return a hash ({}): comparing its keys instead",
                                 member.endpoint.name, member.hash.error().message));
  }
}

Task<Exit> diff_members(CommandContext& context, const FlagValues& flags, Format format,
                        Printer& printer) {
  auto read = co_await read_members(context, flags.on("cluster"));
  if (!read) co_return diff_failed(read.error());
  auto& members = *read;
  if (members.size() < 2)
    co_return bad_arguments(
        "diff needs another cluster as its argument, or several members: --cluster, or more "
        "--endpoints. --file or --at compares an earlier state with the cluster");
  // The newest revision that all members have.
  const auto revision = std::ranges::min_element(members, {}, &HashedMember::revision)->revision;
  const auto range = etcd::KeyRange::prefix(flags.text("prefix"));
  if (range.is_all()) co_await read_hashes(context, members, revision);
  ReadThrottle throttle(context, flags);
  bool different = false;
  for (std::size_t i = 1; i < members.size(); ++i) {
    const bool comparable = range.is_all() && has_comparable_hash(members[0], members[i]);
    if (comparable && members[0].hash->hash() == members[i].hash->hash()) {
      Terminal::note(fmt::format("{} and {} are the same up to revision {}",
                                 members[0].endpoint.name, members[i].endpoint.name, revision));
      continue;
    }
    const etcd::GetOptions options{
        .range = range, .revision = revision, .consistency = etcd::Consistency::kSerializable};
    ClusterCursor first(context, members[0].endpoint, options);
    ClusterCursor second(context, members[i].endpoint, options);
    KeyComparison comparison(first, second, CompareMode::kAllFields, format, printer);
    const auto counts = co_await comparison.run(throttle);
    if (!counts) co_return diff_failed(counts.error());
    note_counts(first, second, *counts);
    if (counts->different == 0 && comparable)
      Terminal::note("Their hashes still differ, so the difference is in older revisions.");
    different = different || counts->different > 0 || comparable;
  }
  co_return Exit{different ? kDifferent : ExitCode::kOk};
}

// A flag that the comparison would ignore.
std::optional<Exit> check_diff_flags(const Request& request) {
  const bool two_clusters = !request.file && !request.arguments.empty();
  if (request.file && request.flags.is_set("cluster"))
    return file_with_other_cluster(request.flags);
  if (request.file && !request.arguments.empty() && request.flags.is_set("prefix"))
    return bad_arguments("specify either a key, prefix or object, or --prefix=PREFIX");
  if (!request.file && has_object_names(request.flags))
    return bad_arguments("-n and -A need --at or --file");
  if (!request.file && request.flags.is_set("rev")) return bad_arguments("--rev needs --file");
  for (const auto& flag : request.flags.flags()) {
    if (!request.flags.is_set(flag.name)) continue;
    if (two_clusters && flag.name == "cluster")
      return bad_arguments("--cluster compares the members of one cluster: omit the other cluster");
    if (!two_clusters && flag.name.starts_with("dest-"))
      return bad_arguments(fmt::format("--{} needs another cluster as the argument", flag.name));
  }
  return std::nullopt;
}

}  // namespace

Task<Exit> run_diff(CommandContext& context, const Request& request, Printer& printer) {
  if (!request.file && request.arguments.size() > 1)
    co_return bad_arguments("diff command takes at most one other cluster");
  if (auto ignored = check_diff_flags(request)) co_return *std::move(ignored);
  const auto format = parse_format(request.flags.text("write-out"));
  if (!format || (*format != Format::kSimple && *format != Format::kJson))
    co_return Exit{ExitCode::kBadFeature, "diff supports the output formats simple and json"};
  if (request.file) co_return co_await diff_file(context, request, *format, printer);
  if (request.arguments.size() == 1)
    co_return co_await diff_clusters(context, request, *format, printer);
  co_return co_await diff_members(context, request.flags, *format, printer);
}

}  // namespace etcdmon::ctl
