// async/semaphore.hpp: limits how many coroutines do something at the same time.
#pragma once

#include <cstddef>
#include <list>
#include <utility>

#include "async/task.hpp"
#include "base/clock.hpp"

namespace etcdmon::async {

/// Waiters get permits in the order of their calls.
///
/// Threads:  the loop only.
/// Lifetime: must outlive its permits.
/// Cancel:   acquire() ends with operation_aborted; the next waiter gets the permit.
class Semaphore {
 public:
  /// Returned by release() or by the destructor.
  class Permit {
   public:
    Permit() = default;
    explicit Permit(Semaphore* places) : places_(places) {}
    ~Permit() { release(); }
    Permit(Permit&& other) noexcept : places_(std::exchange(other.places_, nullptr)) {}
    Permit& operator=(Permit&& other) noexcept {
      release();
      places_ = std::exchange(other.places_, nullptr);
      return *this;
    }
    explicit operator bool() const { return places_ != nullptr; }
    void release() {
      if (places_ != nullptr) std::exchange(places_, nullptr)->return_permit();
    }

   private:
    Semaphore* places_ = nullptr;
  };

  explicit Semaphore(std::size_t count) : available_(count) {}
  Semaphore(const Semaphore&) = delete;
  Semaphore& operator=(const Semaphore&) = delete;

  /// An empty permit if none was free before the deadline.
  Task<Permit> acquire(Deadline deadline);
  std::size_t available() const { return available_; }

 private:
  struct Waiter;

  void return_permit();

  std::size_t available_;
  std::list<Waiter*> waiters_;
};

}  // namespace etcdmon::async
