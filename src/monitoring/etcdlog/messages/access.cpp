// Users, passwords, tokens and permissions.
#include "etcdlog/messages/subjects.hpp"

namespace etcdmon::etcdlog {

using model::CauseKind;
using model::Severity;

std::vector<KnownMessage> access_messages() {
  return {
      {.texts = {{"authentication failed, invalid user ID or password"},
                 {"invalid authentication was requested"},
                 {"invalid authentication request to user", 4, 4}},
       .kind = CauseKind::kOther,
       .severity = Severity::kWarning,
       .headline = "A client is using the wrong user name or password.",
       .meaning = "Its requests are rejected. Each attempt costs etcd a lot of CPU, because "
                  "password hashing is deliberately slow.",
       .next = "Correct the client's password, or set a new one: `etcdctl user passwd NAME`.",
       .command = "etcd-monitor ctl user list",
       .runbook = "NotAuthorised",
       .sample = "Error: etcdserver: authentication failed, invalid user ID or password"},
      {.texts = {{"etcdserver: permission denied"}, {"auth: permission denied"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kOther,
       .severity = Severity::kWarning,
       .headline = "The user is not allowed to read or write these keys.",
       .meaning = "Authentication is enabled, and none of the user's roles covers the key range. "
                  "Changing members or users requires the `root` role.",
       .next = "Grant a role that covers the range, or use another user.",
       .command = "etcd-monitor ctl role list",
       .runbook = "NotAuthorised",
       .sample = "Error: etcdserver: permission denied"},
      {.texts = {{"etcdserver: user name is empty"}, {"auth: user name is empty"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kOther,
       .severity = Severity::kWarning,
       .headline = "A request has no user, but authentication is enabled.",
       .meaning = "etcd rejects the request.",
       .next = "Add `--user=NAME`, or a client certificate whose Common Name is the user.",
       .command = "etcd-monitor ctl user list",
       .runbook = "NotAuthorised",
       .sample = "Error: etcdserver: user name is empty"},
      {.texts = {{"signature is invalid"}, {": verification error"}},
       .with = {"failed to parse a JWT token", "failed to parse jwt token"},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kOther,
       .severity = Severity::kWarning,
       .headline = "A JWT token was not signed with this member's key.",
       .meaning = "The members have different keys, or the key was replaced. Requests with such "
                  "a token are rejected.",
       .next = "Give all members the same keys in `--auth-token`. If they already have them, make "
               "the client log in again.",
       .command = kShowStatus,
       .runbook = "TokenKeysDiffer",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","msg":"failed to parse a JWT token","error":"token signature is invalid: crypto/rsa: verification error"})log",
       .written_by = "etcd's JWT library"},
      {.texts = {{"invalid auth token"},
                 {"failed to parse a JWT token"},
                 {"failed to parse jwt token", 4, 4}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kOther,
       .severity = Severity::kInfo,
       .headline = "A client is using a token that this member does not recognize.",
       .meaning = "Tokens expire after five minutes without requests, or when the member restarts. "
                  "Clients log in again and continue.",
       .next = "No action is needed if clients are working. Custom clients must authenticate again "
               "after this error.",
       .command = "etcd-monitor ctl user list",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"auth/store.go:992","msg":"invalid auth token","token":"abc.123"})log"},
      {.texts = {{"revision of auth store is old"},
                 {"request auth revision is less than current node auth revision"}},
       .kind = CauseKind::kOther,
       .severity = Severity::kInfo,
       .headline = "Users or roles changed while a request was in flight.",
       .meaning = "Clients log in again and retry the request.",
       .next = "No action is needed if the errors stop. If they continue, a program keeps changing "
               "users or roles, or one member is lagging.",
       .command = kShowStatus,
       .sample = "etcdserver: revision of auth store is old"},
      {.texts = {{"etcdserver: authentication is not enabled"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kOther,
       .severity = Severity::kInfo,
       .headline = "A client is trying to log in, but authentication is disabled.",
       .meaning = "The client was given a user and a password that this cluster does not need.",
       .next =
           "Remove them from the client, or run `etcdctl auth enable` if clients should log in.",
       .command = "etcd-monitor ctl user list",
       .sample = "Error: etcdserver: authentication is not enabled"},
      {.texts = {{"root user does not exist"}, {"root user does not have root role"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kOther,
       .severity = Severity::kInfo,
       .headline = "Authentication requires a `root` user with the `root` role.",
       .meaning = "`auth enable` was rejected so that you do not lock yourself out.",
       .next =
           "Run `etcdctl user add root` and `etcdctl user grant-role root root`, then try again.",
       .command = "etcd-monitor ctl user list",
       .sample = "Error: etcdserver: root user does not exist"},
  };
}

}  // namespace etcdmon::etcdlog
