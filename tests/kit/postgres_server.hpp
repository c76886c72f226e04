// kit/postgres_server.hpp: a real PostgreSQL server that a test can stop, restart and fill.
#pragma once

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <optional>
#include <stdexcept>
#include <string>
#include <unistd.h>
#include <vector>

#include "kit/command.hpp"
#include "kit/program.hpp"
#include "kit/temp_dir.hpp"
#include "launcher/reserved_port.hpp"

namespace etcdmon::kit {

/// Its port of 127.0.0.1 remains reserved while it is stopped. Its data is on a small disk of its
/// own where this process may mount one. Only the user "monitor" needs a password. Throws
/// std::runtime_error when it does not start.
class PostgresServer {
 public:
  /// Does not start it.
  PostgresServer() {
    auto port = launcher::ReservedPort::take("127.0.0.1");
    if (!port) throw std::runtime_error(port.error().message);
    port_ = *std::move(port);
    // Not over dir_ itself, which would hide its lock from those who remove forgotten folders.
    const auto disk = disk_.string();
    std::filesystem::create_directory(disk_);
    if (::geteuid() == 0) {
      own_disk_ =
          run_command({"mount", "-t", "tmpfs", "-o", "size=256m", "tmpfs", disk}).status.code == 0;
      run_checked({"chown", "postgres", dir_.path().string(), disk});
    }
    run_checked(as_postgres({program("initdb"), "-D", data(), "-U", "postgres", "--auth=trust",
                             "--no-sync", "--encoding=UTF8", "--locale=C"}));
    dir_.write("disk/data/pg_hba.conf",
               "host all monitor 127.0.0.1/32 scram-sha-256\nhost all all 127.0.0.1/32 trust\n");
  }
  ~PostgresServer() {
    server_.reset();
    if (own_disk_) run_command({"umount", "--lazy", disk_.string()});
  }
  PostgresServer(const PostgresServer&) = delete;
  PostgresServer& operator=(const PostgresServer&) = delete;

  void start() {
    // Shared memory in its folder is removed with it, even after a kill.
    server_.emplace(as_postgres(
        {program("postgres"), "-D", data(), "-p", std::to_string(port_.number()), "-c",
         "listen_addresses=127.0.0.1", "-c", "unix_socket_directories=", "-c", "fsync=off", "-c",
         "dynamic_shared_memory_type=mmap", "-c", "max_wal_size=48MB", "-c", "min_wal_size=32MB"}));
    if (!server_->await_text("ready to accept connections"))
      throw std::runtime_error("PostgreSQL does not start: " + server_->err());
  }
  /// SIGINT: orderly; SIGQUIT: as after a power failure.
  void stop(int signal = SIGINT) {
    server_->signal(signal);
    server_->wait();
  }

  bool has_own_disk() const { return own_disk_; }
  /// Fills its disk.
  void fill() const {
    const auto free = std::filesystem::space(disk_).available;
    run_checked({"fallocate", "-l", std::to_string(free), (disk_ / "filled").string()});
  }
  void make_room() const { std::filesystem::remove(disk_ / "filled"); }

  std::string address() const { return "127.0.0.1:" + std::to_string(port_.number()); }
  std::string url(const std::string& user = "postgres") const {
    return "postgresql://" + user + "@" + address() + "/postgres";
  }
  std::string sql(const std::string& statement) const {
    return run_checked({program("psql"), "-X", "-A", "-t", "-q", url(), "-c", statement});
  }
  /// Restores what pg_dump wrote.
  void load(std::string dump) const {
    run_checked({program("psql"), "-X", "-q", "-v", "ON_ERROR_STOP=1", url()}, std::move(dump));
  }

 private:
  std::string data() const { return (disk_ / "data").string(); }
  // Of the newest installed version. Debian does not put servers into PATH.
  static std::string program(const std::string& name) {
    std::vector<std::string> found;
    for (const auto& version : std::filesystem::directory_iterator("/usr/lib/postgresql"))
      found.push_back((version.path() / "bin" / name).string());
    return *std::ranges::max_element(found);
  }
  // PostgreSQL refuses to run as root.
  static std::vector<std::string> as_postgres(std::vector<std::string> argv) {
    if (::geteuid() != 0) return argv;
    const std::vector<std::string> become = {"setpriv", "--reuid=postgres", "--regid=postgres",
                                             "--clear-groups", "--"};
    argv.insert(argv.begin(), become.begin(), become.end());
    return argv;
  }

  TempDir dir_;
  std::filesystem::path disk_ = dir_.path() / "disk";
  launcher::ReservedPort port_;
  bool own_disk_ = false;
  std::optional<Program> server_;
};

}  // namespace etcdmon::kit
