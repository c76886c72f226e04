#include "ctl/terminal/interruptible_write.hpp"

#include "os/terminal.hpp"

namespace etcdmon::ctl {

namespace {

int ending_signal = 0;

}  // namespace

bool write_all(int descriptor, std::string_view text) {
  const auto error = os::write_output(descriptor, text);
  if (error == std::errc::interrupted) ending_signal = os::StopRequests::last_signal();
  if (error == std::errc::broken_pipe) ending_signal = os::kSigPipe;
  return !error;
}

int signal_that_ended_output() {
  return ending_signal;
}

void forget_ended_output() {
  ending_signal = 0;
}

}  // namespace etcdmon::ctl
