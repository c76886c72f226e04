#include "api/access/access_control.hpp"

#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "api/access/audit_action.hpp"
#include "api/http/parameters.hpp"
#include "api/http/request_origin.hpp"

namespace etcdmon::api {

namespace {

using namespace std::chrono_literals;
using auth::Authenticator;
using auth::Reason;
using auth::Refusal;
using net::Request;
using net::Response;

constexpr std::size_t kMaxBuckets = 8192;
// Unauthenticated clients could write long texts into the audit log.
constexpr std::size_t kMaxRecordedText = 256;
// A scraper with an expired token would fill the logs.
constexpr auth::RateLimit kLogRate{.burst = 1, .every = std::chrono::minutes(10)};
constexpr auth::RateLimit kRepeatedReadRate{.burst = 1, .every = std::chrono::hours(1)};
// Enough for every password that the login throttle admits.
constexpr auth::RateLimit kRecordRate{.burst = 20, .every = std::chrono::seconds(3)};

bool is_read_only(const Request& request) {
  return request.method == "GET" || request.method == "HEAD" || request.method == "OPTIONS";
}

bool is_refused(int status) {
  return status == 401 || status == 403;
}

// Also a POST, if its question is too long for an address. Logins are public and recorded.
bool only_reads(const Access& access) {
  return access.action == auth::Action::kRead && access.scope != Access::Scope::kPublic;
}

// Other routes ignore the parameter, so it must not keep their changes out of the audit log.
bool is_dry_run(const HttpRouter::Route& route, const Request& request) {
  if (!route.has_dry_run) return false;
  const auto is_set = boolean_parameter(request, "dry_run");
  return is_set && *is_set;
}

// A session counts less than an Authorization header, and more than a client certificate.
bool yields_to_session(const Authenticator::Resolution& verdict) {
  const auto* const refusal = std::get_if<Refusal>(&verdict);
  return refusal != nullptr ? refusal->reason == Reason::kNoCredentials
                            : std::get<auth::Identity>(verdict).how == auth::Proof::kCertificate;
}

// Not a 401, which would send an open page to the login during a failover.
Response session_not_checked(const Request& request, const Error& error) {
  const auto why = error.message + (is_read_only(request) ? "" : ". Nothing was changed");
  auto response = net::problem(503, net::reason_phrase(503), why, request.path);
  response.headers = {{"Retry-After", "5"}, {"Cache-Control", "no-store"}};
  return response;
}

std::optional<auth::TokenBuckets> buckets_of(const auth::RateLimit& limit) {
  if (limit.burst == 0) return std::nullopt;
  return auth::TokenBuckets(limit, kMaxBuckets);
}

store::AuditEntry entry_of(const Request& request, WallTime now) {
  // Without the query, which may hold a secret.
  return {.at = now,
          .remote = request.remote,
          .what = request.method,
          .target = request.path.substr(0, kMaxRecordedText)};
}

}  // namespace

// Written when the request has ended, also by an exception or a timeout.
class AccessControl::Record {
 public:
  Record(AccessControl& access, const Request& request, const Caller& caller)
      : access_(access), entry_(entry_of(request, access.parts_.clock.now().wall)) {
    if (const auto* identity = caller.identity()) {
      entry_.who = identity->subject;
      entry_.how = name_of(identity->how);
    }
    entry_.status = 500;
  }
  ~Record() { access_.record(std::move(entry_)); }
  Record(const Record&) = delete;
  Record& operator=(const Record&) = delete;

  void set_status(int status) { entry_.status = status; }
  void set_reason(std::string why) { entry_.why = std::move(why); }
  void add(const AuditDetails& details) { add_details(entry_, details); }

 private:
  AccessControl& access_;
  store::AuditEntry entry_;
};

AccessControl::AccessControl(Parts parts)
    : parts_(std::move(parts)),
      local_(parts_.enter_container),
      logged_(kLogRate, kMaxBuckets),
      recorded_(kRecordRate, kMaxBuckets),
      reads_(kRepeatedReadRate, kMaxBuckets),
      unrecorded_(
          parts_.registry.counter("etcdmon_audit_skipped_total",
                                  "Refused requests and failed logins that were left out of the "
                                  "audit log because their address exceeded the limit.")) {}

AccessControl::~AccessControl() = default;

void AccessControl::enable(Options options, auth::Credentials credentials,
                           std::shared_ptr<const auth::Roles> roles) {
  policy_ = std::move(options.policy);
  options.authenticator.local_token = local_.token();
  options.authenticator.only_api_tokens = !policy_.requires_credential;
  // A cookie that was copied on plain HTTP must not gain permissions when these change.
  options.authenticator.session_terms =
      fmt::format("logins={} trusts_plain_http={} https={}", policy_.requires_credential,
                  policy_.trusts_plain_http, options.sessions.secure);
  if (policy_.requires_credential)
    passwords_.emplace(async::BlockingPool::Options{.name = "passwords", .threads = 2, .queue = 2});
  identities_ = buckets_of(options.per_identity);
  addresses_ = buckets_of(options.per_address);
  authenticator_.emplace(std::move(options.authenticator), std::move(credentials));
  roles_ = std::move(roles);
  sessions_.emplace(parts_.sessions, options.sessions);
  parts_.sessions.revise(*authenticator_);
}

void AccessControl::replace(auth::Credentials credentials,
                            std::shared_ptr<const auth::Roles> roles) {
  authenticator_->replace(std::move(credentials));
  roles_ = std::move(roles);
  parts_.sessions.revise(*authenticator_);
}

Task<Response> AccessControl::handle(const Request& request) {
  auto client = co_await identify(request);
  if (auto* const refusal = std::get_if<Response>(&client)) co_return std::move(*refusal);
  co_return co_await handle_as(std::get<Caller>(std::move(client)), parts_.router.match(request),
                               request);
}

Task<Response> AccessControl::handle_forwarded(const Request& request,
                                               std::optional<auth::Identity> who) {
  return handle_as(caller_of(request, std::move(who)), parts_.router.match(request), request);
}

Task<std::variant<Caller, Response>> AccessControl::identify(const Request& request) {
  if (!authenticator_) co_return Caller::unauthenticated();
  if (auto refused = limit_rate(addresses_, auth::address_of(request.remote)))
    co_return *std::move(refused);
  auto verdict = co_await authenticate(request);
  if (yields_to_session(verdict)) {
    auto session = co_await sessions_->find(request);
    if (!session) co_return session_not_checked(request, session.error());
    if (session->has_value()) co_return caller_of(request, *std::move(session));
  }
  auto* const refusal = std::get_if<Refusal>(&verdict);
  if (refusal == nullptr)
    co_return caller_of(request, std::get<auth::Identity>(std::move(verdict)));
  if (refusal->reason == Reason::kNoCredentials) co_return caller_of(request, std::nullopt);
  co_return refuse(request, std::move(*refusal));
}

Caller AccessControl::caller_of(const Request& request, std::optional<auth::Identity> who) const {
  using enum Caller::ReadOnly;
  if (who) {
    // Others on the network can copy such a credential. With `api.auth.enabled`, the settings rule
    // this out, and commands send the local token only within their machine.
    const bool is_exposed = !request.tls && !request.loopback && !policy_.trusts_plain_http &&
                            !policy_.requires_credential && who->how != auth::Proof::kLocalToken;
    return {*std::move(who), roles_, is_exposed ? kPlainHttp : kNo};
  }
  if (policy_.requires_credential) return Caller::unauthenticated();
  if (policy_.anonymous_role.empty()) return Caller::visitor();
  // A browser would otherwise lend this role to every page that it shows.
  const auto read_only = is_cross_site(request)                          ? kCrossSite
                         : has_known_host(request, policy_.external_url) ? kNo
                                                                         : kUnknownHost;
  return Caller::anonymous(policy_.anonymous_role, roles_, read_only);
}

Task<Response> AccessControl::handle_as(Caller caller, HttpRouter::Match match,
                                        const Request& request) {
  if (const auto* const who = caller.identity()) {
    if (auto refused = limit_rate(identities_, who->subject)) co_return *std::move(refused);
    if (!is_read_only(request) && is_cross_site(request))
      co_return recorded(request, caller, refuse_cross_site(request));
  }
  const bool is_anonymous = caller.identity() == nullptr;
  // No handler runs without a route, and logins record themselves.
  if (match.route == nullptr ||
      (is_anonymous && match.route->access.scope == Access::Scope::kPublic))
    co_return co_await parts_.router.answer(std::move(match), request, caller);
  if (is_anonymous && caller.why_read_only().empty() &&
      !parts_.router.permits(match, request, caller))
    co_return refuse(request, missing_credential(request));
  co_return co_await recorded(std::move(match), request, caller);
}

Refusal AccessControl::missing_credential(const Request& request) const {
  if (!authenticator_)
    return {.response = net::problem(503, "the monitor has not loaded its users yet")};
  auto refusal = authenticator_->unauthorised(Reason::kNoCredentials);
  if (policy_.requires_credential) return refusal;
  const auto detail = fmt::format(
      "this requires a credential. As the monitor's user, run `{}`, or `{}` for a browser. For "
      "other programs, create a token with `etcd-monitor token create`, and send \"Authorization: "
      "Bearer TOKEN\"",
      local_command().line("api PATH"), local_command().line("open"));
  refusal.response.body = net::problem(401, net::reason_phrase(401), detail, request.path).body;
  return refusal;
}

Task<Response> AccessControl::recorded(HttpRouter::Match match, const Request& request,
                                       const Caller& caller) {
  if (is_read_only(request) || only_reads(match.route->access) ||
      is_dry_run(*match.route, request)) {
    auto response = co_await parts_.router.answer(std::move(match), request, caller);
    if (is_refused(response.status)) record_refusal(request, caller, response.status);
    co_return response;
  }
  Record record(*this, request, caller);
  record.add(details_of(request));
  auto response = co_await confirmed(std::move(match), request, caller);
  record.add(details_of(response));
  record.set_status(response.status);
  record.set_reason(response.failure.substr(0, kMaxRecordedText));
  co_return response;
}

Response AccessControl::recorded(const Request& request, const Caller& caller, Response refusal) {
  record_refusal(request, caller, refusal.status);
  return refusal;
}

void AccessControl::record_refusal(const Request& request, const Caller& caller, int status,
                                   std::string why) {
  const auto cluster = request.parameter("cluster");
  if (why.empty() && cluster) why = fmt::format("cluster {}", cluster->substr(0, kMaxRecordedText));
  const auto now = parts_.clock.now().steady;
  const auto address = auth::address_of(request.remote);
  if (is_read_only(request) && recorded_.wait(address, now) == Duration::zero()) {
    const auto* const who = caller.identity();
    const auto kind =
        fmt::format("{} {} {} {} {}", address, status, who != nullptr ? who->subject : "",
                    request.path.substr(0, kMaxRecordedText), why);
    if (reads_.wait(kind, now) > Duration::zero()) return unrecorded_.add();
    reads_.take(kind, now);
  }
  Record record(*this, request, caller);
  record.set_status(status);
  record.set_reason(std::move(why));
}

Task<Response> AccessControl::confirmed(HttpRouter::Match match, const Request& request,
                                        const Caller& caller) {
  const bool is_saved = match.route->changes == HttpRouter::Changes::kState;
  auto response = co_await parts_.router.answer(std::move(match), request, caller);
  if (!is_saved || response.status >= 400) co_return response;
  const auto saved = co_await parts_.saved();
  if (!saved) co_return not_saved(request, "the change", saved.error());
  co_return response;
}

Task<Authenticator::Resolution> AccessControl::authenticate(const Request& request) {
  const auto credentials = request.header("authorization").value_or("");
  // After a successful check, the authenticator knows the password. A check that was cancelled is
  // repeated by the first request that waited for it.
  while (const auto running = checks_.find(credentials)) {
    co_await running->done.wait();
    if (running->refusal) co_return *running->refusal;
  }
  auto outcome = authenticator_->authenticate(request, parts_.clock.now());
  if (auto* identity = std::get_if<auth::Identity>(&outcome)) co_return std::move(*identity);
  if (auto* refusal = std::get_if<Refusal>(&outcome)) co_return std::move(*refusal);
  PasswordChecks::Running running(checks_, credentials);
  auto verdict = co_await verify(request, std::get<auth::PasswordCheck>(std::move(outcome)));
  if (const auto* refusal = std::get_if<Refusal>(&verdict)) running.refuse(*refusal);
  co_return verdict;
}

Task<Authenticator::Resolution> AccessControl::log_in(const Request& request, std::string user,
                                                      Secret password) {
  auto outcome = authenticator_->log_in(std::move(user), std::move(password), request.remote,
                                        parts_.clock.now());
  if (auto* identity = std::get_if<auth::Identity>(&outcome)) {
    record_login(request, identity->subject, identity->how, 200);
    co_return std::move(*identity);
  }
  auto* refused = std::get_if<Refusal>(&outcome);
  Authenticator::Resolution verdict;
  if (refused != nullptr) {
    verdict = std::move(*refused);
  } else {
    verdict = co_await verify(request, std::get<auth::PasswordCheck>(std::move(outcome)));
  }
  if (const auto* refusal = std::get_if<Refusal>(&verdict)) report(request, *refusal);
  co_return verdict;
}

Task<Authenticator::Resolution> AccessControl::verify(const Request& request,
                                                      auth::PasswordCheck check) {
  const auto shared = std::make_shared<const auth::PasswordCheck>(std::move(check));
  auto job = [shared] { return shared->matches(); };
  const auto matched = co_await passwords_->run(std::move(job));
  auto verdict = authenticator_->finish(*shared, matched && *matched, parts_.clock.now());
  const auto* refusal = std::get_if<Refusal>(&verdict);
  record_login(request, refusal != nullptr ? refusal->who : shared->user(), auth::Proof::kPassword,
               refusal != nullptr ? refusal->response.status : 200,
               refusal != nullptr ? name_of(refusal->reason) : std::string_view());
  co_return verdict;
}

void AccessControl::record_login(const Request& request, const std::string& who, auth::Proof how,
                                 int status, std::string_view why) {
  auto entry = entry_of(request, parts_.clock.now().wall);
  entry.who = who.substr(0, kMaxRecordedText);
  entry.how = name_of(how);
  entry.what = "login";
  entry.status = status;
  entry.why = why.substr(0, kMaxRecordedText);
  record(std::move(entry));
}

void AccessControl::record_configured(store::AuditEntry entry) {
  entry.at = parts_.clock.now().wall;
  entry.how = "reload";
  entry.remote = "configuration";
  record(std::move(entry));
}

void AccessControl::record(store::AuditEntry entry) {
  if (entry.status >= 400) {
    const auto address = auth::address_of(entry.remote);
    const auto now = parts_.clock.now().steady;
    if (recorded_.wait(address, now) > Duration::zero()) return unrecorded_.add();
    recorded_.take(address, now);
  }
  parts_.record(std::move(entry));
}

void AccessControl::report(const Request& request, const Refusal& refusal) {
  const auto reason = std::string(name_of(refusal.reason));
  parts_.registry
      .counter("etcdmon_auth_refusals_total", "Requests without valid credentials, by reason.",
               {{"reason", reason}})
      .add();
  const auto fault = refusal.fault ? std::string(name_of(*refusal.fault)) : std::string();
  const auto kind = fmt::format("{} {} {}", auth::address_of(request.remote), reason, fault);
  const auto now = parts_.clock.now().steady;
  if (refusal.reason != Reason::kNoCredentials && logged_.wait(kind, now) == Duration::zero()) {
    logged_.take(kind, now);
    parts_.logger.warn(
        "request refused: invalid credentials; repeats from this address are not logged for 10 "
        "minutes",
        {{"remote", request.remote}, {"reason", reason}, {"fault", fault}, {"path", request.path}});
  }
  // verify() has recorded a wrong password.
  if (refusal.reason == Reason::kThrottled)
    record_login(request, refusal.who, auth::Proof::kPassword, refusal.response.status, reason);
}

Response AccessControl::refuse(const Request& request, Refusal refusal) {
  report(request, refusal);
  // verify() has recorded a wrong password.
  if (is_refused(refusal.response.status) && refusal.reason != Reason::kBadPassword) {
    auto why = std::string(name_of(refusal.reason));
    if (refusal.fault) why += fmt::format(" {}", name_of(*refusal.fault));
    record_refusal(request, Caller::unauthenticated(), refusal.response.status, std::move(why));
  }
  auto response = std::move(refusal.response);
  // For a request from a script, the browser would open its own login dialog over that of the page.
  if (request.header("sec-fetch-mode").value_or("navigate") != "navigate" ||
      request.header("x-requested-with"))
    std::erase_if(response.headers,
                  [](const net::HttpField& field) { return field.value.starts_with("Basic "); });
  return response;
}

std::optional<Response> AccessControl::limit_rate(std::optional<auth::TokenBuckets>& buckets,
                                                  std::string_view name) {
  if (!buckets) return std::nullopt;
  const auto now = parts_.clock.now().steady;
  const auto wait = buckets->wait(name, now);
  if (wait == Duration::zero()) {
    buckets->take(name, now);
    return std::nullopt;
  }
  const auto per_second = std::chrono::duration<double>(1s) / buckets->limit().every;
  auto response = net::problem(
      429, fmt::format("{} exceeded the limit of {:.0f} requests per second (`api.auth.{}`)", name,
                       per_second, &buckets == &identities_ ? "max_rate" : "max_address_rate"));
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(wait).count();
  response.headers.push_back({"Retry-After", fmt::format("{}", seconds)});
  return response;
}

}  // namespace etcdmon::api
