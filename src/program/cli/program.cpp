#include "cli/program.hpp"

#include <cstdio>
#include <exception>
#include <new>
#include <system_error>

#include "base/standard_streams.hpp"
#include "cli/command/plugin.hpp"
#include "cli/commands.hpp"
#include "cli/output/output.hpp"
#include "cli/output/screen.hpp"
#include "cli/output/style.hpp"
#include "os/terminal.hpp"

namespace etcdmon::cli {

namespace {

Exit report_exception(const std::exception& error) {
  // fmt::print() throws if it cannot write.
  if (std::ferror(stdout) != 0) {
    const auto* const failed = dynamic_cast<const std::system_error*>(&error);
    return output_failed(failed == nullptr ? error.what() : failed->code().message());
  }
  if (std::ferror(stderr) != 0) return end_without_result(Exit::kFailed, error.what());
  const bool out_of_memory = dynamic_cast<const std::bad_alloc*>(&error) != nullptr;
  const auto failure = out_of_memory
                           ? command_error("out of memory")
                           : command_error("{}. This is a bug; please report it.", error.what());
  print_error(failure);
  return end_without_result(Exit::kFailed, failure.message);
}

Exit run_words(Words words) {
  const bool wants_all = words == Words{"--help-all"};
  if (wants_all || words == Words{"--help"} || words == Words{"-help"} || words == Words{"-h"}) {
    fmt::print("{}", wants_all ? command_reference() : program_overview());
    return Exit::kOk;
  }
  std::string name;
  if (!words.empty() && !words.front().starts_with('-')) {
    name = words.front();
    words.erase(words.begin());
  }
  const auto command =
      command_named(name.empty() ? "run" : name, words.empty() ? "" : words.front());
  if (!command) {
    print_error(command.error());
    return Exit::kUsage;
  }
  set_running_command(name);
  return execute(**command, std::move(words));
}

}  // namespace

int run(int argc, char** argv) {
  enable_colours(os::shows_colours(os::kStdout));
  wrap_prose_at(os::terminal_width(os::kStdout));
  try {
    return finish_output(run_words(Words(argv + 1, argv + argc)));
  } catch (const std::exception& error) {
    flush_standard_streams();
    return static_cast<int>(report_exception(error));
  }
}

}  // namespace etcdmon::cli
