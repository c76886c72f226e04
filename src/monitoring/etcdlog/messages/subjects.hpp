// etcdlog/messages/subjects.hpp: the known messages, one function for each file of this folder.
#pragma once

#include <vector>

#include "etcdlog/known_message.hpp"

namespace etcdmon::etcdlog {

inline constexpr std::string_view kCheck = "etcd-monitor check";
inline constexpr std::string_view kShowStatus =
    "etcd-monitor ctl endpoint status --cluster -w table";
inline constexpr std::string_view kShowHealth = "etcd-monitor ctl endpoint health --cluster";
inline constexpr std::string_view kShowMembers = "etcd-monitor ctl member list -w table";

std::vector<KnownMessage> machine_messages();
std::vector<KnownMessage> certificate_messages();
std::vector<KnownMessage> data_messages();
std::vector<KnownMessage> membership_messages();
std::vector<KnownMessage> start_messages();
std::vector<KnownMessage> quota_messages();
std::vector<KnownMessage> leader_messages();
std::vector<KnownMessage> network_messages();
std::vector<KnownMessage> access_messages();
std::vector<KnownMessage> request_messages();
std::vector<KnownMessage> surrounding_messages();
std::vector<KnownMessage> bitnami_messages();
std::vector<KnownMessage> application_messages();
/// Texts that any unknown error may contain.
std::vector<KnownMessage> unspecific_messages();

}  // namespace etcdmon::etcdlog
