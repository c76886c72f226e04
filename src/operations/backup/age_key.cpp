#include "backup/age_key.hpp"

#include <chrono>
#include <map>
#include <mutex>
#include <optional>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "async/when_all.hpp"
#include "backup/job.hpp"
#include "base/file_error.hpp"
#include "base/printable_text.hpp"
#include "os/paths.hpp"
#include "os/process.hpp"
#include "os/temporary_file.hpp"
#include "os/terminal.hpp"
#include "os/user_terminal.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::size_t kLargestKeyFile = std::size_t{1} << 20U;

enum class KeyKind : std::uint8_t { kOpen, kLockedByAge, kLockedBySsh, kMayPrompt };

KeyKind kind_of_key(std::string_view text) {
  const auto has = [text](std::string_view part) { return text.find(part) != text.npos; };
  if (text.starts_with("age-encryption") || text.starts_with("-----BEGIN AGE"))
    return KeyKind::kLockedByAge;
  // The name of the format, followed by the cipher "none", in Base64.
  constexpr std::string_view kWithoutCipher = "b3BlbnNzaC1rZXktdjEAAAAABG5vbmUA";
  if (has("Proc-Type: 4,ENCRYPTED") || (has("BEGIN OPENSSH PRIVATE KEY") && !has(kWithoutCipher)))
    return KeyKind::kLockedBySsh;
  return has("AGE-PLUGIN-") ? KeyKind::kMayPrompt : KeyKind::kOpen;
}

// Empty also for a pipe, which age must be the first to read. age reports the errors.
std::string read_key_file(const std::string& path) {
  const auto status = os::file_status(path);
  if (!status || !status->is_regular) return {};
  const auto file = os::File::open(path);
  return file ? file->read_to_end(kLargestKeyFile).value_or("") : std::string();
}

// nullopt: this system has no such files.
std::optional<os::TemporaryFile> create_file_in_memory() {
  auto file = os::TemporaryFile::create("/dev/shm/.etcd-monitor-");
  if (!file || os::descriptor_path(file->file()).empty()) return std::nullopt;
  file->hide();
  return *std::move(file);
}

Error locked_key(const std::string& path, std::string_view why) {
  return {ErrorCode::kPermissionDenied,
          printable_line(fmt::format("cannot unlock AGE_KEY_FILE={}: {}", path, why)),
          Cause::kLocal};
}

// The loop of the job may be decrypting other files, and its timeout does not apply.
Result<std::string> run_to_unlock(const Job& job, const std::string& path,
                                  async::Subprocess::Options options, std::string input) {
  Job untimed({.stop = &job.stop(), .has_timeout = false});
  auto done = untimed.wait(capture_on_terminal(std::move(options), std::move(input)));
  if (job.stop()) return job.check().error();
  if (!done) return locked_key(path, done.error().message);
  if (done->status.ok()) return std::move(done->out);
  const auto& text = done->err;
  if (text.find("incorrect passphrase") != std::string::npos)
    return locked_key(path, "the passphrase is wrong");
  return locked_key(path, text.empty() ? to_string(done->status) : text.substr(0, text.find('\n')));
}

Result<std::string> unlock_with_age(const Job& job, const std::string& path) {
  return run_to_unlock(job, path, {.argv = {"age", "--decrypt", "--", path}}, {});
}

// ssh-keygen would ask for the "old passphrase", as if the user's key were being changed. Without a
// terminal, it reads the passphrase from its input instead.
Result<void> unlock_ssh_copy(const Job& job, const std::string& path, const std::string& copy) {
  const auto passphrase = os::ask_hidden(
      fmt::format("Enter passphrase for \"{}\": ", printable_line(path)), job.stop());
  if (job.stop()) return job.check().error();
  if (!passphrase) return locked_key(path, "no passphrase was given");
  const auto done = run_to_unlock(job, path,
                                  {.argv = {"setsid", "ssh-keygen", "-p", "-N", "", "-f", copy},
                                   .unset = {"DISPLAY", "WAYLAND_DISPLAY", "SSH_ASKPASS*"}},
                                  *passphrase + "\n");
  if (!done) return done.error();
  return {};
}

struct OpenedKey {
  AgeKey key{};
  std::optional<os::TemporaryFile> unlocked{};
};

Result<OpenedKey> unlock_key(const Job& job, const std::string& path) {
  auto text = read_key_file(path);
  const auto kind = kind_of_key(text);
  if (kind == KeyKind::kOpen || kind == KeyKind::kMayPrompt)
    return OpenedKey{{path, kind == KeyKind::kMayPrompt}};
  if (!os::is_in_foreground()) {
    return locked_key(path,
                      "it has a passphrase, and there is no terminal to ask for it. Run the "
                      "command in a terminal, or use a key without a passphrase");
  }
  const bool is_ssh = kind == KeyKind::kLockedBySsh;
  const bool lacks_programs =
      is_ssh && (os::find_program("ssh-keygen").empty() || os::find_program("setsid").empty());
  auto copy = create_file_in_memory();
  if (!copy || lacks_programs) return OpenedKey{{path, true}};
  if (!is_ssh) {
    ETCDMON_TRY(text, unlock_with_age(job, path));
  }
  if (const auto error = copy->file().write(text))
    return file_error("writing", copy->path(), error);
  if (is_ssh) {
    if (const auto done = unlock_ssh_copy(job, path, copy->path()); !done) return done.error();
  }
  AgeKey key{copy->path(), kind_of_key(text) == KeyKind::kMayPrompt};
  return OpenedKey{std::move(key), std::move(copy)};
}

Task<Result<std::string>> write_and_close(async::Subprocess& process, std::string input) {
  // If the program ends early, its exit code says why.
  static_cast<void>(co_await process.write(std::move(input)));
  process.close_input();
  co_return std::string();
}

}  // namespace

std::string age_key_file() {
  return os::variable("AGE_KEY_FILE");
}

Result<AgeKey> open_age_key(Job& job) {
  // One command may have several jobs, also on other threads.
  static std::mutex mutex;
  static std::map<std::string, Result<OpenedKey>> opened;
  const std::scoped_lock lock(mutex);
  const auto path = age_key_file();
  auto found = opened.find(path);
  if (found == opened.end()) {
    const auto time_left = job.deadline() - std::chrono::steady_clock::now();
    auto key = unlock_key(job, path);
    job.restart_timeout(time_left);
    if (!key && key.error().code == ErrorCode::kCancelled) return key.error();
    found = opened.emplace(path, std::move(key)).first;
  }
  if (!found->second) return found->second.error();
  return found->second->key;
}

Task<Result<async::ProcessResult>> capture_on_terminal(async::Subprocess::Options options,
                                                       std::string input) {
  using async::Subprocess;
  constexpr std::size_t kLargestOutput = std::size_t{64} << 20U;
  options.in = options.out = options.err = async::Stdio::pipe();
  const auto settings = os::keep_terminal_settings();
  const auto executor = co_await async::this_executor();
  auto process = Subprocess::start(executor, std::move(options));
  if (!process) co_return process.error();
  std::vector<Task<Result<std::string>>> streams;
  streams.push_back(process->read_to_end(Subprocess::Output::kOut, kLargestOutput));
  streams.push_back(process->read_to_end(Subprocess::Output::kErr, kLargestOutput));
  streams.push_back(write_and_close(*process, std::move(input)));
  auto texts = co_await async::when_all(std::move(streams));
  for (const auto& text : texts)
    if (!text) co_return text.error();
  const auto status = co_await process->wait();
  co_return async::ProcessResult{status, *std::move(texts[0]), *std::move(texts[1])};
}

}  // namespace etcdmon::backup
