// os/crash.hpp: the last action of a process that crashes.
#pragma once

namespace etcdmon::os {

/// From now on, an abort or a fatal fault first calls `action`, while the other threads still run.
/// It may run in a signal handler, so it must not allocate memory or take a lock.
void before_crash(void (*action)());

}  // namespace etcdmon::os
