// app/daemon/event_publisher.hpp: receives the events that the parts of the monitor report.
#pragma once

#include "model/event.hpp"

namespace etcdmon::app {

/// Threads: the loop only.
class EventPublisher {
 public:
  virtual ~EventPublisher() = default;

  /// Shows and stores the event, and notifies the services that list changes.
  virtual void publish(const model::Event& event) = 0;
};

}  // namespace etcdmon::app
