// launcher/failure_line.hpp: why one of etcd's programs has failed, according to its output. Pure.
#pragma once

#include <istream>
#include <string>
#include <string_view>

namespace etcdmon::launcher {

/// The line that gives the reason. After a crash, that is not the last one: a stack trace follows.
std::string failure_line(std::istream& output);

/// Whether `line` says that the content of a database is invalid. An unknown failure does not.
bool rejects_database(std::string_view line);

}  // namespace etcdmon::launcher
