// store/testing/simulated_monitor.hpp: a monitor of a fleet without files, sockets and real time.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "store/testing/lossy_database.hpp"

namespace etcdmon::store::simulation {

class Monitor;

struct Alert {
  double begin;
  double end;
  double wait;  // its `for`
};

/// What the monitors have in common. Times are in seconds.
struct World {
  explicit World(unsigned seed) : random(seed) {}

  // With the distributions of the standard library, a seed would mean different days in libstdc++
  // and libc++.
  double between(double low, double high) {
    return low + (high - low) * static_cast<double>(random()) / 0x1p32;
  }
  bool chance(double share) { return between(0, 1) < share; }
  template <class T>
  T one_of(std::initializer_list<T> all) {
    return *(all.begin() + ((std::uint64_t{random()} * all.size()) >> 32U));
  }

  std::mt19937 random;
  std::vector<std::string> faults{};
  std::vector<std::pair<Monitor*, std::shared_ptr<Request>>> requests{};
  std::vector<Alert> alerts{};
  std::map<int, std::vector<double>> pages{};
  std::vector<double> starts{};                         ///< of watching
  std::vector<std::pair<double, std::string>> steps{};  ///< end of a repair step, and who runs it
};

class Monitor {
 public:
  Monitor(World& world, char name);

  double suspended_until = 0;
  double cut_until = 0;
  double dead_until = 0;
  double connected_since = 0;
  double disk_since = 0;

  const std::string& name() const { return name_; }
  WallTime wall(double now) const;
  bool runs(double now) const { return now >= suspended_until && now >= dead_until; }
  bool is_active() const { return process_.lease.has_value(); }
  bool watches(double now) const {
    return runs(now) && is_active() && now >= process_.watches_from;
  }
  bool has_state() const { return !disk_.state->rows.empty(); }
  MemoryRecords records() const { return MemoryRecords(disk_.state); }
  /// What it would have if it took over now.
  MemoryRecords records_at_start(double now) const;
  /// Whether its disk has this entry or a later one.
  bool has(const std::string& subject, const LedgerEntry& entry) const;

  /// It starts again at `until`.
  void kill(double until);
  void lose_disk(double until);
  void tick(double now);

 private:
  struct Disk {
    std::shared_ptr<State> state = std::make_shared<State>();
    Ledger ledger{};
    OwnerWatch::LocalState origin{};
  };
  /// A request that waits for its reply.
  using Call = std::shared_ptr<Request>;
  struct Process {
    std::string holder{};
    std::optional<OwnerWatch> watch{};
    std::optional<HeldLease> lease{};
    Call call{};
    double next = 0;
    Call exchange{};
    double next_exchange = 0;
    bool has_read_state = false;
    // Of a standby.
    std::int64_t copied = 0;
    int generation = 0;
    bool takes = false;  ///< once the copy is complete
    // Of an active monitor.
    std::map<int, double> sending{};
    double watches_from = 0;
    double repairs_from = 0;
    bool copies_all = false;
    std::int64_t remove_before = 0;
  };

  void start(double now);
  void read_state();
  Call ask(double now, Request request);
  void on_answer(double now, const Request& answer);
  void on_failed(double now, const Request& request);
  void on_read(double now, const Request& answer);
  void on_copy(double now, const Request& answer);
  void on_written(double now, const Request& answer);
  void on_taken(double now, const Request& answer);
  void exchange(double now);
  void take_with_copy(double now, const OwnerRow& row, double asked);
  void begin_to_watch(double now, HeldLease lease);
  void write(double now);
  void watch_alerts(double now);
  void send_pages(double now);
  void begin_step(double now);

  World& world_;
  std::string name_;
  double clock_ahead_;
  int runs_ = 0;
  Disk disk_;
  Process process_;
};

}  // namespace etcdmon::store::simulation
