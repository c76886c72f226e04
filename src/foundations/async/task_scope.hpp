// async/task_scope.hpp: owns the coroutines of a long-lived object and cancels them together.
#pragma once

#include <chrono>
#include <functional>
#include <list>
#include <memory>
#include <string>

#include <boost/asio/cancellation_signal.hpp>

#include "async/event.hpp"
#include "async/task.hpp"
#include "base/log.hpp"

namespace etcdmon::async {

/// Starts tasks, and stops them when its owner stops: close() rejects new tasks, cancels the
/// running ones and waits for their end.
///
/// A task that ends by an exception other than cancellation is a bug: it is logged with its name,
/// and `on_failure` is called so that the owner can restart it or stop.
///
/// Threads:  the loop only.
/// Lifetime: close() must have completed before destruction; asserted.
class TaskScope {
 public:
  using OnFailure = std::function<void(std::string_view name)>;

  TaskScope(Executor executor, Logger logger, OnFailure on_failure = {});
  ~TaskScope();
  TaskScope(const TaskScope&) = delete;
  TaskScope& operator=(const TaskScope&) = delete;

  /// Starts `task`. Returns false, without starting it, after cancel() or close().
  /// References in the task must outlive the scope.
  bool spawn(std::string name, Task<> task);
  /// Also keeps `owner` alive until the task ends.
  bool spawn(std::string name, std::shared_ptr<void> owner, Task<> task);

  bool stopping() const { return stopping_; }
  std::size_t size() const { return children_.size(); }

  /// Rejects new tasks and cancels the running ones, without waiting for their end. Idempotent.
  void cancel();
  /// cancel(), then waits for the end of all tasks. Must not be called from one of them.
  Task<> close();
  /// The names of the running tasks, to log a stop that takes too long.
  std::vector<std::string> running() const;

 private:
  struct Child {
    std::string name;
    asio::cancellation_signal signal;
  };
  struct OnEnd;

  void ended(std::list<Child>::iterator child, const std::exception_ptr& exception);

  Executor executor_;
  Logger logger_;
  OnFailure on_failure_;
  std::list<Child> children_;
  Event empty_;
  bool stopping_ = false;
};

}  // namespace etcdmon::async
