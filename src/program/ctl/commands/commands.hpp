// ctl/commands/commands.hpp: the functions of all ctl commands.
#pragma once

#include "ctl/command.hpp"
#include "ctl/output/printer.hpp"

namespace etcdmon::ctl {

/// Ends a command with the reply of etcd: prints it as `Printed`, or fails with its error.
template <class Printed, class Message, class... Details>
Exit print_reply(Printer& printer, const Result<Message>& reply, const Details&... details) {
  if (!reply) return failed(reply.error());
  printer.print(Printed{*reply, details...});
  return {};
}

Task<Exit> run_alarm_disarm(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_alarm_list(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_auth_disable(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_auth_enable(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_auth_status(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_check_datascale(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_check_perf(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_compaction(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_decode(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_defrag(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_del(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_diff(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_downgrade_cancel(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_downgrade_enable(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_downgrade_validate(CommandContext& context, const Request& request,
                                  Printer& printer);
Task<Exit> run_du(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_elect(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_endpoint_hashkv(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_endpoint_health(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_endpoint_status(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_get(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_history(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_lease_grant(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_lease_keep_alive(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_lease_list(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_lease_revoke(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_lease_timetolive(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_lock(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_make_mirror(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_member_add(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_member_list(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_member_promote(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_member_remove(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_member_update(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_move_leader(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_put(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_revert(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_role_add(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_role_delete(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_role_get(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_role_grant_permission(CommandContext& context, const Request& request,
                                     Printer& printer);
Task<Exit> run_role_list(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_role_revoke_permission(CommandContext& context, const Request& request,
                                      Printer& printer);
Task<Exit> run_snapshot_save(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_top_keys(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_txn(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_deletions(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_undelete(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_user_add(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_user_delete(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_user_get(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_user_grant_role(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_user_list(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_user_passwd(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_user_revoke_role(CommandContext& context, const Request& request, Printer& printer);
Task<Exit> run_watch(CommandContext& context, const Request& request, Printer& printer);

Exit run_completion(const Request& request, Printer& printer);
Exit run_shell(const Request& request, Printer& printer);
Exit run_snapshot_restore(const Request& request, Printer& printer);
Exit run_snapshot_status(const Request& request, Printer& printer);
Exit run_version(const Request& request, Printer& printer);

}  // namespace etcdmon::ctl
