#include "auth/login_sessions.hpp"

#include <algorithm>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/stored_codecs.hpp"
#include "base/stored_fields.hpp"
#include "store/session_records.hpp"

namespace etcdmon::auth {

namespace {

constexpr std::ptrdiff_t kMostOfOneUser = 64;

// No session has the proof kApiToken, so one of a later release ends.
Proof parse_proof(std::string_view name) {
  return stored::find_by_name<Proof::kLink, Proof::kApiToken>(name);
}

struct SessionFormat {
  using Json = nlohmann::json;

  static void fields(LoginSession& session, auto& field) {
    field("user", session.who.subject);
    field("roles", session.who.roles);
    field("how", session.who.how, stored::kParsedBy<parse_proof>);
    field("proof", session.proof);
    field("opened_at", session.opened, stored::kUnixMillis);
    field("expires_at", session.who.expires, stored::kUnixMillis);
  }
};

std::string session_key(const std::string& digest) {
  return std::string(store::kSessionPrefix) + digest;
}

}  // namespace

void LoginSessions::restore(const std::vector<store::Record>& records, Now now) {
  for (const auto& record : records) {
    if (!record.key.starts_with(store::kSessionPrefix)) continue;
    auto session =
        stored::parse<SessionFormat, LoginSession>(record.body, Error{ErrorCode::kDataLoss, ""})
            .value_or(LoginSession());
    // The lifetime may have been shortened, or the clock set back.
    const WallTime latest = std::min(session.opened, now.wall) + options_.keep;
    const auto expires = std::min(session.who.expires.value_or(WallTime()), latest);
    session.who.expires = expires;
    order_.push_back(record.key.substr(store::kSessionPrefix.size()));
    entries_.emplace(order_.back(), Entry{.session = std::move(session),
                                          .until = now.steady + (expires - now.wall)});
  }
  std::ranges::sort(order_, {},
                    [this](const auto& digest) { return entries_.at(digest).session.opened; });
  remove_if([now](const std::string&, const Entry& entry) { return now.steady >= entry.until; });
}

void LoginSessions::open(const std::string& digest, Identity who, std::string proof, Now now) {
  remove_if([&](const std::string& other, const Entry& entry) {
    return now.steady >= entry.until || other == digest;
  });
  const auto is_of_user = [&](const std::string& other) {
    return entries_.at(other).session.who.subject == who.subject;
  };
  // Otherwise a user with many logins would end the sessions of others.
  if (std::ranges::count_if(order_, is_of_user) >= kMostOfOneUser)
    close({*std::ranges::find_if(order_, is_of_user)});
  else if (entries_.size() >= options_.most && !order_.empty())
    close({order_.front()});
  // The expiry of the original credential no longer applies.
  who.expires = now.wall + options_.keep;
  LoginSession session{.who = std::move(who), .proof = std::move(proof), .opened = now.wall};
  changes_.records.put.push_back(
      {store::Kind::kMonitor, session_key(digest), stored::to_text<SessionFormat>(session)});
  order_.push_back(digest);
  entries_.emplace(digest,
                   Entry{.session = std::move(session), .until = now.steady + options_.keep});
}

const LoginSession* LoginSessions::find(const std::vector<std::string>& digests, Now now) const {
  for (const auto& digest : digests) {
    const auto found = entries_.find(digest);
    if (found != entries_.end() && now.steady < found->second.until) return &found->second.session;
  }
  return nullptr;
}

void LoginSessions::close(const std::vector<std::string>& digests) {
  remove_if([&digests](const std::string& digest, const Entry&) {
    return std::ranges::find(digests, digest) != digests.end();
  });
}

bool LoginSessions::close_all(const std::vector<std::string>& digests, const Identity& who,
                              Now now) {
  const auto* const session = find(digests, now);
  if (session == nullptr && who.how != Proof::kPassword) return false;
  // Users of different issuers may have the same name.
  const auto issuer = session != nullptr && session->who.how != Proof::kPassword
                          ? std::optional(session->proof)
                          : std::nullopt;
  revise([user = who.subject, how = who.how, &issuer](const Identity& other,
                                                      const std::string& proof) {
    return other.subject != user || other.how != how || (issuer && proof != *issuer);
  });
  return true;
}

void LoginSessions::revise(const std::function<bool(Identity&, const std::string&)>& stays) {
  remove_if([&stays](const std::string&, Entry& entry) {
    return !stays(entry.session.who, entry.session.proof);
  });
}

void LoginSessions::remove_if(const std::function<bool(const std::string&, Entry&)>& has_ended) {
  std::erase_if(order_, [&](const std::string& digest) {
    auto& entry = entries_.at(digest);
    if (!has_ended(digest, entry)) return false;
    changes_.records.remove.push_back({store::Kind::kMonitor, session_key(digest)});
    changes_.logged_out.insert(entry.session.who.subject);
    entries_.erase(digest);
    return true;
  });
}

}  // namespace etcdmon::auth
