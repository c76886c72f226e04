// os/wake_signal.hpp: how a process tells its child that there is something to do.
#pragma once

namespace etcdmon::os {

/// The parent passes it to Child::signal(), and the child waits for it with an asio::signal_set.
/// It is SIGHUP, except on Windows. There, the child also needs StopRequests with `wakes_loop`.
extern const int kSigWake;

}  // namespace etcdmon::os
