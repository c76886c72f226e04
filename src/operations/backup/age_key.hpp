// backup/age_key.hpp: the user's secret key, which may have a passphrase.
#pragma once

#include <string>
#include <vector>

#include "async/subprocess.hpp"
#include "async/task.hpp"

namespace etcdmon::backup {

class Job;

struct AgeKey {
  std::string file{};  ///< for `age --identity`
  /// age may ask a question for each file, as with a plugin, so only one may run at a time.
  bool may_prompt = false;
};

/// The user's file with the secret key, from the variable AGE_KEY_FILE; empty: it is not set.
std::string age_key_file();

/// The key in age_key_file(), which must be set. If it has a passphrase, the first call in the
/// process asks for it on the terminal, and later ones get the same result. The unlocked key stays
/// in memory, in a file without a name. The wait does not count for the timeout of `job`.
///
/// Errors: kPermissionDenied: the passphrase is wrong, or there is no terminal; kCancelled.
Result<AgeKey> open_age_key(Job& job);

/// Like async::capture(), but the program can use the terminal. In a process group of its own, it
/// would be stopped at its first question.
Task<Result<async::ProcessResult>> capture_on_terminal(async::Subprocess::Options options,
                                                       std::string input);

}  // namespace etcdmon::backup
