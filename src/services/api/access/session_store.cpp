#include "api/access/session_store.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string_view>

#include "async/timeout.hpp"
#include "base/digest.hpp"
#include "os/machine.hpp"

namespace etcdmon::api {

namespace {

constexpr std::string_view kCookieIdKey = "cookie_id";
constexpr std::size_t kCookieIdBytes = 6;
// A failing disk must not keep anyone from logging in.
constexpr std::chrono::seconds kSaveLoginWithin{1};

bool is_cookie_id(std::string_view text) {
  return text.size() == 2 * kCookieIdBytes &&
         text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

}  // namespace

void StoredSessions::restore(const std::vector<store::Record>& records) {
  const auto id = std::ranges::find(records, std::string(kCookieIdKey), &store::Record::key);
  if (id != records.end() && is_cookie_id(id->body)) cookie_id_ = id->body;
  sessions_.restore(records, parts_.clock.now());
}

void StoredSessions::revise(const auth::Authenticator& accounts) {
  accounts_ = &accounts;
  sessions_.revise([&accounts](auth::Identity& who, const std::string& proof) {
    return accounts.revise_session(who, proof);
  });
  save_changes();
}

Task<Result<SessionReply>> StoredSessions::answer(SessionRequest request, Deadline /*deadline*/) {
  using enum SessionRequest::Action;
  const auto action = request.action;
  SessionReply reply;
  reply.who = apply(std::move(request));
  reply.cookie_id = cookie_id_;
  if (action == kFind || !reply.who) co_return reply;
  save_changes();
  if (action == kOpen) {
    const auto soon = std::chrono::steady_clock::now() + kSaveLoginWithin;
    co_await async::with_deadline(parts_.saved(), soon);
    co_return reply;
  }
  const auto saved = co_await parts_.saved();
  if (!saved) reply.unsaved = saved.error().message;
  co_return reply;
}

std::optional<auth::Identity> StoredSessions::apply(SessionRequest request) {
  using enum SessionRequest::Action;
  const auto now = parts_.clock.now();
  auto& who = request.who;
  if (request.action == kOpen) {
    // A standby may have checked a password that was changed a moment ago.
    if (!who || request.digests.empty() || !accounts_->revise_session(*who, request.proof))
      return std::nullopt;
    if (cookie_id_.empty()) {
      cookie_id_ = hex_digits(os::random_bytes(kCookieIdBytes));
      parts_.save({.put = {{store::Kind::kMonitor, std::string(kCookieIdKey), cookie_id_}}});
    }
    sessions_.open(request.digests.front(), *who, std::move(request.proof), now);
    return who;
  }
  if (request.action == kCloseAll)
    return who && sessions_.close_all(request.digests, *who, now) ? who : std::nullopt;
  const auto* const session = sessions_.find(request.digests, now);
  if (session == nullptr) return std::nullopt;
  who = session->who;
  if (request.action == kClose) sessions_.close(request.digests);
  return who;
}

void StoredSessions::save_changes() {
  auto changes = sessions_.take_changes();
  parts_.save(std::move(changes.records));
  for (const auto& user : changes.logged_out) parts_.on_logout(user);
}

}  // namespace etcdmon::api
