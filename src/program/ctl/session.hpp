// ctl/session.hpp: runs ctl commands on an event loop, with signal handling.
#pragma once

#include "ctl/command.hpp"
#include "ctl/context/kept_connection.hpp"

namespace etcdmon::ctl {

/// Runs commands one after the other. Commands with the same global flags share a connection, which
/// saves scripts the time for connecting and logging in.
///
/// Threads: one.
class Session {
 public:
  enum class Use : std::uint8_t { kOneCommand, kScript };

  explicit Session(Use use) : use_(use), resolver_(loop_.get_executor()) {}
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  /// Returns the exit code of the process. A signal ends the process, after the command has cleaned
  /// up.
  int run(const CtlCommand& command, Request request, Printer& printer);

 private:
  Use use_;
  Loop loop_{1};
  net::Resolver resolver_;
  KeptConnection kept_;
};

}  // namespace etcdmon::ctl
