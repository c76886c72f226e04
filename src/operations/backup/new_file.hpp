// backup/new_file.hpp: the output file of a command, which never replaces another file.
#pragma once

#include <string>

#include "base/result.hpp"
#include "os/temporary_file.hpp"

namespace etcdmon::backup {

/// To fail before the work is done. Errors: kAlreadyExists, also for a dangling link.
Result<void> refuse_existing_file(const std::string& path);
/// Errors: also kAlreadyExists: the name was taken meanwhile.
Result<void> commit_as_new_file(os::TemporaryFile& draft, const std::string& path);

}  // namespace etcdmon::backup
