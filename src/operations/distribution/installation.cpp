#include "distribution/installation.hpp"

#include "distribution/detail/known.hpp"

namespace etcdmon::distribution {

namespace {

// Appends a command that needs the member's files.
void append_with_files(std::string& line, const Installation& etcd, const std::string& command) {
  const auto* const access = container_access(*etcd.run_by);
  if (!line.empty()) line += " && ";
  line += access == nullptr ? command : access->with_volumes(etcd.member, command);
}

}  // namespace

bool is_inspected(const Distribution& run_by) {
  return run_by.name.empty() || run_by.name == "systemd" || run_by.name == "kubeadm" ||
         run_by.name == "demo" || run_by.containers != nullptr;
}

bool Installation::is_service() const {
  return run_by->name.empty() || run_by == &detail::systemd();
}

std::string Installation::unit() const {
  return shell_word(service.empty() ? "etcd" : service);
}

std::string Installation::stop() const {
  if (is_service()) return "systemctl stop " + unit();
  return run_by->stop == nullptr ? std::string() : run_by->stop(member);
}

std::string Installation::start() const {
  if (is_service()) return "systemctl start --no-block " + unit();
  if (run_by->start == nullptr) return {};
  // A new kubelet does not wait out the delay after the container's last failures.
  return (run_by->is_started_by_kubelet ? stop() + "; " : "") + run_by->start(member);
}

std::string Installation::restart() const {
  if (is_service()) return "systemctl restart --no-block " + unit();
  return run_by->restart == nullptr ? start() : run_by->restart(member);
}

std::string Installation::restart_with_new_settings() const {
  if (const auto* const access = container_access(*run_by)) return access->recreate(member);
  return is_service() ? "systemctl daemon-reload; " + restart() : start();
}

std::string Installation::log(int lines) const {
  if (is_service()) return fmt::format("journalctl -u {} -n {} --no-pager", unit(), lines);
  return run_by->log == nullptr ? std::string() : run_by->log(member, lines);
}

std::string Installation::set_aside(std::span<const std::string> directories) const {
  auto line = stop();
  for (const auto& directory : directories)
    append_with_files(line, *this,
                      fmt::format("mv {0} {0}.old-$(date +%s)", shell_word(directory)));
  return line;
}

std::string Installation::move_out_of(const std::string& data_directory) const {
  const auto script = fmt::format(
      R"(old={0}.old-$(date +%s) && mkdir "$old" && find {0} -mindepth 1 -maxdepth 1 -exec mv {{}} "$old" ";")",
      shell_word(data_directory));
  auto line = stop();
  append_with_files(line, *this, "sh -c " + shell_word(script));
  return line;
}

}  // namespace etcdmon::distribution
