// bench/workload/watches.hpp: watch requests, and watchers that measure the latency of events.
#pragma once

#include <array>
#include <cstdint>
#include <cstring>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "bench/workload/data.hpp"
#include "etcd/kv.hpp"

namespace etcdmon::bench {

/// Watches the keys in [key, end), or only `key` if `end` is empty. `revision` 0: new events only.
/// `id` 0: etcd chooses one.
inline void write_watch_create(ProtoWriter& message, std::string_view key, std::string_view end,
                               std::uint64_t revision, std::uint64_t id = 0) {
  message.clear();
  const auto create = message.begin_message(1);
  message.text(1, key);
  if (!end.empty()) message.text(2, end);
  message.number(3, revision);
  message.number(7, id);
  message.end_message(create);
}

inline void write_watch_cancel(ProtoWriter& message, std::uint64_t id) {
  message.clear();
  const auto cancel = message.begin_message(2);
  message.number(1, id);
  message.end_message(cancel);
}

struct WatchReply {
  bool created = false;
  bool canceled = false;
  std::uint64_t events = 0;
  std::uint64_t last_revision = 0;  ///< of the events
};
/// Calls on_event(value) for each event.
template <class F>
WatchReply read_watch(std::span<const std::byte> message, F on_event) {
  WatchReply reply;
  ProtoReader fields(message);
  while (const auto field = fields.next()) {
    if (field->number == 3) reply.created = field->value != 0;
    if (field->number == 4) reply.canceled = field->value != 0;
    if (field->number != 11) continue;
    ++reply.events;
    std::span<const std::byte> value;
    ProtoReader event(field->bytes);
    while (const auto part = event.next()) {
      if (part->number != 2) continue;
      ProtoReader key_value(part->bytes);
      while (const auto inner = key_value.next()) {
        if (inner->number == 3) reply.last_revision = inner->value;
        if (inner->number == 5) value = inner->bytes;
      }
    }
    on_event(value);
  }
  return reply;
}

/// Writes the send time into values, so that a watcher in this process can compute the latency of
/// an event.
class TimestampedValues {
 public:
  static constexpr std::uint32_t kSize = 16;

  explicit TimestampedValues(std::uint64_t seed) : run_id_(Random(seed).next()) {}

  /// A copy of `value`, at least kSize bytes long, that begins with the timestamp. Valid until the
  /// next call.
  std::span<const std::byte> stamp(std::span<const std::byte> value, SteadyTime sent) {
    buffer_.assign(value.begin(), value.end());
    if (buffer_.size() < kSize) buffer_.resize(kSize);
    const std::int64_t time = sent.time_since_epoch().count();
    std::memcpy(buffer_.data(), &run_id_, 8);
    std::memcpy(buffer_.data() + 8, &time, 8);
    return buffer_;
  }
  /// False: the value is not from this run.
  bool read(std::span<const std::byte> value, SteadyTime& sent) const {
    if (value.size() < kSize || std::memcmp(value.data(), &run_id_, 8) != 0) return false;
    std::int64_t time = 0;
    std::memcpy(&time, value.data() + 8, 8);
    sent = SteadyTime(Duration(time));
    return true;
  }

 private:
  std::uint64_t run_id_;
  std::vector<std::byte> buffer_;
};

/// Watchers of all keys of the run. Each records the time from a put to its event.
class PrefixWatches {
 public:
  PrefixWatches(const RunSpec& spec, WorkerShare share)
      : values_(spec.seed * 71 + share.run),
        prefix_(spec.prefix),
        prefix_end_(etcd::KeyRange::prefix(spec.prefix).end) {}

  /// The value to put, so that its event can be measured. Valid until the next call.
  std::span<const std::byte> stamp(std::span<const std::byte> value, SteadyTime sent) {
    return values_.stamp(value, sent);
  }

  /// Resumes after the last event that the watcher received.
  Request open(Client& watcher, ProtoWriter& message) const {
    write_watch_create(message, prefix_, prefix_end_, watcher.state[kNextRevision]);
    return {.path = path::kWatch, .kind = Request::Kind::kStream};
  }
  /// Records the events in `message` as operations of the kind `operation`. Returns how many
  /// counted.
  std::uint64_t receive(Client& watcher, std::span<const std::byte> message, std::uint8_t operation,
                        EventRecorder& recorder, SteadyTime now) {
    std::uint64_t recorded = 0;
    const auto reply = read_watch(message, [&](std::span<const std::byte> value) {
      SteadyTime sent;
      if (values_.read(value, sent) && recorder.record(operation, sent, now)) ++recorded;
    });
    if (reply.canceled) {
      set_status(watcher, kCancelled);
    } else if (reply.created) {
      set_status(watcher, kReady);
      // The first event may have the revision of this header: see Watch::accept().
      const auto header = read_response_header(message);
      if (header && watcher.state[kNextRevision] == 0)
        watcher.state[kNextRevision] = static_cast<std::uint64_t>(header->revision);
    }
    // The revision of the header may be later: a member sends many past events in several messages.
    if (reply.events > 0) watcher.state[kNextRevision] = reply.last_revision + 1;
    return recorded;
  }
  /// Watches that etcd has confirmed.
  std::uint32_t ready() const { return watchers_[kReady]; }
  /// Watches that etcd has refused or ended: they receive no events.
  std::uint32_t cancelled() const { return watchers_[kCancelled]; }

 private:
  enum StateIndex : std::size_t { kNextRevision, kStatus };
  enum Status : std::uint8_t { kUnknown, kReady, kCancelled };

  void set_status(Client& watcher, Status status) {
    auto& current = watcher.state[kStatus];
    if (current != kUnknown) --watchers_[current];
    current = status;
    ++watchers_[status];
  }

  TimestampedValues values_;
  std::string prefix_;
  std::string prefix_end_;
  std::array<std::uint32_t, 3> watchers_{};  ///< by status
};

}  // namespace etcdmon::bench
