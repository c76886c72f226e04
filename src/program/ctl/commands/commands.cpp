#include "ctl/commands/commands.hpp"

#include <array>

namespace etcdmon::ctl {

namespace {

constexpr std::array kCommands = {
    CtlCommand{"alarm disarm", &run_alarm_disarm},
    CtlCommand{"alarm list", &run_alarm_list},
    CtlCommand{"auth disable", &run_auth_disable},
    CtlCommand{"auth enable", &run_auth_enable},
    CtlCommand{"auth status", &run_auth_status},
    CtlCommand{"check datascale", &run_check_datascale},
    CtlCommand{"check perf", &run_check_perf},
    CtlCommand{"compaction", &run_compaction},
    CtlCommand{"decode", &run_decode},
    CtlCommand{"defrag", &run_defrag},
    CtlCommand{"del", &run_del},
    CtlCommand{"deletions", &run_deletions},
    CtlCommand{"diff", &run_diff},
    CtlCommand{"downgrade cancel", &run_downgrade_cancel},
    CtlCommand{"downgrade enable", &run_downgrade_enable},
    CtlCommand{"downgrade validate", &run_downgrade_validate},
    CtlCommand{"du", &run_du},
    CtlCommand{"elect", &run_elect, true},
    CtlCommand{"endpoint hashkv", &run_endpoint_hashkv},
    CtlCommand{"endpoint health", &run_endpoint_health},
    CtlCommand{"endpoint status", &run_endpoint_status},
    CtlCommand{"get", &run_get},
    CtlCommand{"history", &run_history},
    CtlCommand{"lease grant", &run_lease_grant},
    CtlCommand{"lease keep-alive", &run_lease_keep_alive},
    CtlCommand{"lease list", &run_lease_list},
    CtlCommand{"lease revoke", &run_lease_revoke},
    CtlCommand{"lease timetolive", &run_lease_timetolive},
    CtlCommand{"lock", &run_lock, true},
    CtlCommand{"make-mirror", &run_make_mirror},
    CtlCommand{"member add", &run_member_add},
    CtlCommand{"member list", &run_member_list},
    CtlCommand{"member promote", &run_member_promote},
    CtlCommand{"member remove", &run_member_remove},
    CtlCommand{"member update", &run_member_update},
    CtlCommand{"move-leader", &run_move_leader},
    CtlCommand{"put", &run_put},
    CtlCommand{"revert", &run_revert},
    CtlCommand{"role add", &run_role_add},
    CtlCommand{"role delete", &run_role_delete},
    CtlCommand{"role get", &run_role_get},
    CtlCommand{"role grant-permission", &run_role_grant_permission},
    CtlCommand{"role list", &run_role_list},
    CtlCommand{"role revoke-permission", &run_role_revoke_permission},
    CtlCommand{"snapshot save", &run_snapshot_save},
    CtlCommand{"top-keys", &run_top_keys, true},
    CtlCommand{"txn", &run_txn},
    CtlCommand{"undelete", &run_undelete},
    CtlCommand{"user add", &run_user_add},
    CtlCommand{"user delete", &run_user_delete},
    CtlCommand{"user get", &run_user_get},
    CtlCommand{"user grant-role", &run_user_grant_role},
    CtlCommand{"user list", &run_user_list},
    CtlCommand{"user passwd", &run_user_passwd},
    CtlCommand{"user revoke-role", &run_user_revoke_role},
    CtlCommand{"watch", &run_watch},
};

constexpr std::array kLocalCommands = {
    LocalCommand{"completion", &run_completion},
    LocalCommand{"shell", &run_shell},
    LocalCommand{"snapshot restore", &run_snapshot_restore},
    LocalCommand{"snapshot status", &run_snapshot_status},
    LocalCommand{"version", &run_version},
};

}  // namespace

bool reads_only_file(std::string_view command, const Request& request) {
  return request.file && command != "diff" && command != "undelete";
}

std::span<const CtlCommand> commands() {
  return kCommands;
}

std::span<const LocalCommand> local_commands() {
  return kLocalCommands;
}

}  // namespace etcdmon::ctl
