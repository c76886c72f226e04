#include "backup/encryption.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "async/subprocess.hpp"
#include "backup/job.hpp"
#include "backup/restore_plan.hpp"
#include "base/digest.hpp"
#include "base/file_error.hpp"
#include "os/file.hpp"
#include "snapshot/bolt_file.hpp"

namespace etcdmon::backup {

namespace {

// "age: error: malformed recipient …" in the first line: "malformed recipient …".
std::string reason_of(std::string_view text) {
  text = text.substr(0, text.find('\n'));
  constexpr std::string_view kPrefix = "age: error: ";
  if (text.starts_with(kPrefix)) text.remove_prefix(kPrefix.size());
  return std::string(text);
}

// Without `files`, it encrypts `input` and returns the result.
Task<Result<std::string>> run_age(std::vector<std::string> recipients,
                                  std::vector<std::string> files, std::string input = {}) {
  async::Subprocess::Options options{.argv = {"age", "--encrypt"}};
  for (auto& recipient : recipients) {
    options.argv.emplace_back("--recipient");
    options.argv.push_back(std::move(recipient));
  }
  options.argv.insert(options.argv.end(), files.begin(), files.end());
  auto done = co_await async::capture(std::move(options), std::move(input), Deadline::max());
  if (!done) {
    if (done.error().code != ErrorCode::kNotFound) co_return done.error();
    co_return Error{ErrorCode::kNotFound,
                    "the program age, which encrypts backups, is not installed", Cause::kLocal};
  }
  if (done->status.ok()) co_return std::move(done->out);
  const auto reason = reason_of(done->err);
  const bool is_full = reason.find(std::strerror(ENOSPC)) != std::string::npos ||
                       reason.find("no space left") != std::string::npos;
  const auto code = is_full         ? ErrorCode::kResourceExhausted
                    : files.empty() ? ErrorCode::kInvalidArgument
                                    : ErrorCode::kInternal;
  co_return Error{code, "age: " + (reason.empty() ? to_string(done->status) : reason),
                  Cause::kLocal};
}

// A crash of age, or a file that it cannot open, says nothing about the encrypted data.
ErrorCode code_of_failed_decryption(std::string_view reason) {
  const auto has = [reason](std::string_view part) { return reason.find(part) != reason.npos; };
  if (has("no space left")) return ErrorCode::kResourceExhausted;
  if (has("identit") || has("passphrase") || reason.starts_with("reading \""))
    return ErrorCode::kPermissionDenied;
  constexpr std::array<std::string_view, 8> kRejections{
      "failed to read header", "invalid header intro", "bad header MAC",
      "failed to read nonce",  "unexpected EOF",       "failed to decrypt and authenticate",
      "last chunk is empty",   "trailing data"};
  return std::ranges::any_of(kRejections, has) ? ErrorCode::kDataLoss : ErrorCode::kUnavailable;
}

// Without `files`, it decrypts `bytes` and returns the result.
Task<Result<std::string>> run_age_decrypt(AgeKey key, std::vector<std::string> files,
                                          std::string bytes) {
  async::Subprocess::Options options{.argv = {"age", "--decrypt", "--identity", key.file}};
  options.argv.insert(options.argv.end(), files.begin(), files.end());
  auto running = key.may_prompt
                     ? capture_on_terminal(std::move(options), std::move(bytes))
                     : async::capture(std::move(options), std::move(bytes), Deadline::max());
  auto done = co_await std::move(running);
  if (!done) {
    if (done.error().code != ErrorCode::kNotFound) co_return done.error();
    co_return Error{ErrorCode::kNotFound,
                    "the program age, which decrypts backups, is not installed", Cause::kLocal};
  }
  if (done->status.ok()) co_return std::move(done->out);
  const auto reason = reason_of(done->err);
  co_return Error{code_of_failed_decryption(reason),
                  "age: " + (reason.empty() ? to_string(done->status) : reason), Cause::kLocal};
}

}  // namespace

std::string names_of_keys(const Encryption& encryption) {
  std::vector<std::string> keys;
  for (const auto& recipient : encryption.recipients) keys.push_back(short_name_of(recipient));
  return fmt::format("{}", fmt::join(keys, " or "));
}

Task<Result<Encryption>> encrypt_file(std::vector<std::string> recipients, std::string from,
                                      std::string to) {
  Encryption encryption{.recipients = recipients};
  std::vector<std::string> files{"--output", to, std::move(from)};
  const auto written = co_await run_age(std::move(recipients), std::move(files));
  if (!written) co_return written.error();
  if (const auto error = os::sync_file(to)) co_return file_error("writing", to, error);
  const auto file = snapshot::MappedFile::open(to);
  if (!file) co_return file.error();
  encryption.bytes = file->bytes().size();
  encryption.sha256 = sha256_hex(file->bytes());
  co_return encryption;
}

Result<void> check_encrypted_file(const BackupRecord& record, const std::string& path) {
  ETCDMON_TRY(const auto sum, sha256_of_file(path));
  if (sum == record.file_sha256()) return {};
  return Error{ErrorCode::kDataLoss,
               record.file_name() + " has changed since it was written: its SHA-256 differs",
               Cause::kLocal};
}

Result<void> require_decrypted(const std::string& path) {
  if (!path.ends_with(".age")) return {};
  const auto copy = shell_word("/var/tmp/" + std::filesystem::path(path).stem().string());
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("{} is encrypted. Decrypt it first: (umask 077 && age --decrypt "
                           "--identity KEY_FILE --output {} {})",
                           path, copy, shell_word(path)),
               Cause::kLocal};
}

Task<Result<void>> check_recipients(std::vector<std::string> recipients) {
  const auto encrypted = co_await encrypt_bytes(std::move(recipients), std::string());
  if (!encrypted) co_return encrypted.error();
  co_return Result<void>{};
}

Task<Result<std::string>> encrypt_bytes(std::vector<std::string> recipients, std::string bytes) {
  return run_age(std::move(recipients), {}, std::move(bytes));
}

Task<Result<std::string>> decrypt_bytes(AgeKey key, std::string bytes) {
  return run_age_decrypt(std::move(key), {}, std::move(bytes));
}

Result<void> decrypt_backup(Job& job, const BackupRecord& record, std::string from,
                            std::string to) {
  if (age_key_file().empty()) {
    return Error{ErrorCode::kFailedPrecondition,
                 "it is encrypted: set AGE_KEY_FILE to the file with the secret key for " +
                     names_of_keys(*record.encryption),
                 Cause::kLocal};
  }
  ETCDMON_TRY(auto key, open_age_key(job));
  const auto done = job.wait(
      run_age_decrypt(std::move(key), {"--output", std::move(to), "--", std::move(from)}, {}));
  if (!done) return done.error();
  return {};
}

std::string decrypt_command(const Encryption& encryption, const std::string& from,
                            const std::string& to) {
  return fmt::format(
      "age --decrypt --identity \"${{AGE_KEY_FILE:?set it to the file with the secret key for "
      "{}}}\""
      " --output {} {}",
      names_of_keys(encryption), shell_word(to), shell_word(from));
}

std::string short_name_of(std::string_view recipient) {
  constexpr std::size_t kShown = 12;
  if (!recipient.starts_with("ssh-")) return std::string(recipient.substr(0, kShown)) + "…";
  const auto key = recipient.find(' ');
  const auto comment = recipient.find(' ', key + 1);
  // decrypt_command() writes the comment inside "${…}", where the shell interprets these
  // characters.
  if (comment != std::string_view::npos &&
      recipient.find_first_of("\"'`$\\}!", comment) == std::string_view::npos)
    return std::string(recipient.substr(comment + 1));
  const auto word = recipient.substr(key + 1, comment - key - 1);
  return "…" + std::string(word.substr(word.size() - std::min(word.size(), kShown)));
}

}  // namespace etcdmon::backup
