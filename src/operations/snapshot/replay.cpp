#include "snapshot/replay.hpp"

#include <algorithm>
#include <cstring>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "snapshot/detail/stored_entry.hpp"
#include "snapshot/running_sha256.hpp"

namespace etcdmon::snapshot {

namespace {

// The generation and version of a key in 32 bits, or one of the first two values.
using KeyState = std::uint32_t;
constexpr KeyState kAbsentKey = 0;
constexpr KeyState kAnyVersion = 1;

KeyState key_state(std::int64_t create_revision, std::int64_t version) {
  const auto mixed = static_cast<std::uint64_t>(create_revision) * 0x9E3779B97F4A7C15U;
  return static_cast<KeyState>((mixed >> 32U) + static_cast<std::uint64_t>(version)) << 2U | 2U;
}

KeyState state_before(const KeyEntry& change) {
  if (change.is_deletion) return kAnyVersion;
  return change.version <= 1 ? kAbsentKey : key_state(change.create_revision, change.version - 1);
}

bool leads_to(const KeyEntry& change, KeyState state) {
  if (change.is_deletion) return state == kAbsentKey;
  return state == kAnyVersion || state == key_state(change.create_revision, change.version);
}

// What is known from the changes of a key that were read so far.
struct ChangedKey {
  std::array<std::uint64_t, 2> fingerprint{};  ///< 0: the slot is free
  KeyState before = kAbsentKey;                ///< the oldest of them
  std::uint32_t part : 31 = 0;                 ///< that has this change
  std::uint32_t is_superseded : 1 = 0;         ///< older entries are compacted away

  bool is_free() const { return fingerprint[0] == 0; }
};

// Open addressing. It has 128 bits of the SHA-256 of each key instead of its name, which may be
// long.
class ChangedKeys {
 public:
  // The second value is false if the key is new.
  std::pair<ChangedKey&, bool> insert(std::string_view key) {
    if (4 * (used_ + 1) > 3 * slots_.size()) grow();
    const auto fingerprint = fingerprint_of(key);
    auto& slot = slot_for(fingerprint);
    const bool is_known = !slot.is_free();
    if (!is_known) ++used_;
    slot.fingerprint = fingerprint;
    return {slot, is_known};
  }

  ChangedKey* find(std::string_view key) {
    if (used_ == 0) return nullptr;
    auto& slot = slot_for(fingerprint_of(key));
    return slot.is_free() ? nullptr : &slot;
  }

  const std::vector<ChangedKey>& slots() const { return slots_; }

 private:
  using Fingerprint = std::array<std::uint64_t, 2>;

  Fingerprint fingerprint_of(std::string_view key) {
    sha256_.add(key);
    Fingerprint fingerprint{};
    std::memcpy(fingerprint.data(), sha256_.take().data(), sizeof(fingerprint));
    fingerprint[0] |= 1U;
    return fingerprint;
  }

  ChangedKey& slot_for(const Fingerprint& fingerprint) {
    for (auto index = fingerprint[1];; ++index) {
      auto& slot = slots_[index & (slots_.size() - 1)];
      if (slot.is_free() || slot.fingerprint == fingerprint) return slot;
    }
  }

  void grow() {
    const auto size = std::max<std::size_t>(64, 2 * slots_.size());
    for (const auto& slot : std::exchange(slots_, std::vector<ChangedKey>(size)))
      if (!slot.is_free()) slot_for(slot.fingerprint) = slot;
  }

  RunningSha256 sha256_;
  std::vector<ChangedKey> slots_;
  std::size_t used_ = 0;
};

std::size_t hash_of_item(std::string_view key, std::string_view value) {
  const std::hash<std::string_view> hash;
  return hash(key) * 31 + hash(value);
}

}  // namespace

struct Replay::State {
  // Whether the compaction keeps the change.
  bool keeps(const KeyEntry& change) {
    auto [key, is_known] = changed.insert(change.key);
    if (is_known && !leads_to(change, key.before)) blame(parts[key.part], change.key);
    key.before = state_before(change);
    key.part = (parts.size() - 1) & 0x7FFFFFFFU;
    if (change.revision > compacted) return true;
    const bool is_newest = key.is_superseded == 0;
    key.is_superseded = 1;
    return is_newest && !change.is_deletion;
  }

  // The same for the newest entry of a key in the snapshot.
  bool keeps_stored(const KeyEntry& entry) {
    auto* const key = changed.find(entry.key);
    if (key == nullptr) return true;
    if (!leads_to(entry, key->before)) blame(parts[key->part], entry.key);
    key->before = kAbsentKey;
    return key->is_superseded == 0;
  }

  Result<void> emit(std::string_view key, std::string_view value, const KeyEntry& entry) {
    const bool is_new = entry.revision <= compacted || entry.version == 1;
    if (!entry.key.empty()) keys += entry.is_deletion ? -1 : int{is_new};
    return sink(key, value, entry);
  }

  void blame(std::int64_t first, std::string_view key) {
    if (misfit != 0 && misfit <= first) return;
    misfit = first;
    misfit_key = key;
  }

  // A segment that began before the snapshot must agree with it.
  void compare_overlap(const KeyEntry& entry, std::string_view key, std::string_view value) {
    const auto* const revision = oldest ? oldest->find(entry.revision) : nullptr;
    if (revision == nullptr || entry.key.empty()) return;
    if (overlap.empty() || overlap.front().revision != entry.revision) {
      overlap.clear();
      revision->visit([this](const KeyEntry& change) { overlap.push_back(change); });
    }
    const auto sub_revision = main_revision(key.substr(9));
    const bool exists = static_cast<std::uint64_t>(sub_revision) < overlap.size();
    if (exists) item.set_change(overlap[static_cast<std::size_t>(sub_revision)], sub_revision);
    if (!exists || item.key != key || item.value != value) blame(parts.back(), entry.key);
  }

  std::int64_t next = 0;  ///< the newest revision that was not added yet
  std::int64_t compacted = 0;
  Sink sink{};
  ChangedKeys changed{};
  std::vector<std::int64_t> parts{};  ///< the `first` of each call of add()
  std::optional<Segment> oldest{};
  std::vector<KeyEntry> overlap{};  ///< the changes of one of its revisions
  StoredItem item{};
  std::int64_t keys = 0;
  std::int64_t changes = 0;
  std::int64_t misfit = 0;
  std::string misfit_key{};  ///< empty: unknown
};

Replay::Replay(std::int64_t revision, std::int64_t compacted, Sink sink)
    : state_(std::make_unique<State>()) {
  state_->next = revision;
  state_->compacted = compacted;
  state_->sink = std::move(sink);
}

Replay::~Replay() = default;

Result<void> Replay::add(const Segment& segment, std::int64_t first, std::int64_t last) {
  auto& state = *state_;
  if (last != state.next || first > last || !segment.find(first) || !segment.find(last)) {
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("revision {} is missing in the changes", state.next)};
  }
  state.next = first - 1;
  state.parts.push_back(first);
  state.oldest = segment;
  // A KeyEntry takes 80 bytes, which is too much for each key of a huge range deletion.
  std::vector<const char*> starts;
  std::vector<bool> kept;
  for (auto revision = last; revision >= first; --revision) {
    const auto& stored = *segment.find(revision);
    starts.clear();
    for (auto rest = stored.records; !rest.empty(); stored.take_change(rest))
      starts.push_back(rest.data());
    const auto* const end = stored.records.data() + stored.records.size();
    for (auto start = starts.rbegin(); start != starts.rend(); ++start) {
      std::string_view rest(*start, end);
      kept.push_back(state.keeps(stored.take_change(rest)));
    }
  }
  state.changes += static_cast<std::int64_t>(kept.size());
  auto is_kept = kept.rbegin();
  for (auto revision = first; revision <= last; ++revision) {
    const auto& stored = *segment.find(revision);
    auto rest = stored.records;
    for (std::int64_t sub_revision = 0; !rest.empty(); ++sub_revision) {
      const auto change = stored.take_change(rest);
      if (!*is_kept++) continue;
      state.item.set_change(change, sub_revision);
      if (auto done = state.emit(state.item.key, state.item.value, change); !done) return done;
    }
  }
  return {};
}

Result<void> Replay::finish(const KeyLog& base) {
  auto& state = *state_;
  if (base.revision() != state.next) {
    return Error{ErrorCode::kDataLoss,
                 fmt::format("the snapshot has revision {}, but the changes continue revision {}",
                             base.revision(), state.next)};
  }
  state.compacted = std::max(state.compacted, base.compact_revision());
  ETCDMON_TRY(auto newest, base.keys_at(etcd::KeyRange::all(),
                                        std::clamp<std::int64_t>(state.compacted, 1, state.next)));
  std::ranges::sort(newest);
  auto done = base.file().visit_bucket(kKeyBucket, [&](const BoltFile::Item& item) -> Result<void> {
    ETCDMON_TRY(const auto entry, parse_key_entry(item.key, item.value));
    state.compare_overlap(entry, item.key, item.value);
    // The marker of a restore with --bump-revision has no key, but counts for etcd's hash.
    const bool is_kept =
        entry.revision > state.compacted || entry.key.empty() ||
        (std::ranges::binary_search(newest, item.position) && state.keeps_stored(entry));
    return is_kept ? state.emit(item.key, item.value, entry) : Result<void>();
  });
  if (!done) return done;
  for (const auto& key : state.changed.slots())
    if (key.before != kAbsentKey) state.blame(state.parts[key.part], {});
  if (state.misfit == 0) return {};
  return Error{
      ErrorCode::kDataLoss,
      fmt::format("its changes do not continue the data before revision {}: {}", state.misfit,
                  state.misfit_key.empty() ? "it changes a key that does not exist"
                                           : fmt::format("the key {} has another history",
                                                         printable_line(state.misfit_key)))};
}

std::int64_t Replay::misfit() const {
  return state_->misfit;
}

std::int64_t Replay::keys() const {
  return state_->keys;
}

std::int64_t Replay::changes() const {
  return state_->changes;
}

Result<KeyComparison> KeyComparison::with(const KeyLog& later, std::int64_t revision) {
  ETCDMON_TRY(auto positions, later.keys_at(etcd::KeyRange::all(), revision));
  std::ranges::sort(positions);
  KeyComparison comparison;
  comparison.hashes_.reserve(positions.size());
  for (const auto position : positions) {
    const auto item = later.file().at(position);
    comparison.hashes_.push_back(hash_of_item(item.key, item.value));
  }
  std::ranges::sort(comparison.hashes_);
  return comparison;
}

Replay::Sink KeyComparison::sink() {
  return [this](std::string_view key, std::string_view value, const KeyEntry& entry) {
    if (std::ranges::binary_search(hashes_, hash_of_item(key, value))) {
      ++equal_;
    } else if (difference_.empty() && !entry.key.empty()) {
      difference_ = fmt::format("the snapshot does not have the key {} as revision {} wrote it",
                                printable_line(entry.key), entry.revision);
    }
    return Result<void>();
  };
}

std::string KeyComparison::difference() const {
  if (!difference_.empty() || equal_ == hashes_.size()) return difference_;
  return fmt::format("the snapshot has {} keys, but the changes lead to {}", hashes_.size(),
                     equal_);
}

}  // namespace etcdmon::snapshot
