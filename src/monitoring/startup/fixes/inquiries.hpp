// startup/fixes/inquiries.hpp: the steps that find out a missing fact. They change no keys.
#pragma once

#include "startup/situation.hpp"

namespace etcdmon::startup {

/// How to hear from the members that have not answered, or to bring them back.
FixStep ask_members(const Situation& situation);
FixStep read_log(const Situation& situation, const Subject& subject);
/// For a removed member, which exits again before it changes anything in the cluster.
FixStep log_revision(const Subject& subject);
FixStep look_for_data(const Subject& subject);
/// For a container.
FixStep look_at_volumes(const Subject& subject);
FixStep look_into_volume(const Subject& subject, const std::string& volume);

}  // namespace etcdmon::startup
