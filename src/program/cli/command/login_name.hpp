// cli/command/login_name.hpp: the name of the system user.
#pragma once

#include <string>

namespace etcdmon::cli {

/// The user, also when run through sudo; the numeric id if there is no name.
std::string login_name();

}  // namespace etcdmon::cli
