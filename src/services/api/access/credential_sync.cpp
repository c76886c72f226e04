#include "api/access/credential_sync.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "api/access/account_changes.hpp"
#include "api/access/account_interval.hpp"

namespace etcdmon::api {

namespace {

// A client may use its rate limit of this time at once.
constexpr unsigned kBurstSeconds = 5;

auth::RateLimit rate_limit(std::uint32_t per_second) {
  if (per_second == 0) return {.burst = 0};
  return {.burst = per_second * kBurstSeconds,
          .every = Duration(std::chrono::seconds(1)) / per_second};
}

std::vector<Issuers::Issuer> issuers_of(const auth::AuthSettings& settings) {
  std::vector<Issuers::Issuer> issuers;
  for (const auto& issuer : settings.issuers) {
    issuers.push_back({.url = issuer.url,
                       .title = issuer.title,
                       .tls = {.ca_file = issuer.ca_file},
                       .client_id = issuer.client_id,
                       .client_secret = issuer.client_secret,
                       .scope = issuer.scope});
  }
  return issuers;
}

auth::AuthSettings effective_settings(auth::AuthSettings settings) {
  if (settings.enabled) return settings;
  settings.users.clear();
  settings.certificates.clear();
  settings.issuers.clear();
  settings.max_rate = settings.max_address_rate = 0;
  return settings;
}

Result<auth::Accounts> accounts_from(const auth::AuthSettings& settings,
                                     Result<std::vector<store::Record>> records,
                                     const Logger& logger) {
  if (records && !settings.enabled)
    std::erase_if(*records, [](const auto& record) { return record.kind == store::Kind::kUser; });
  auto accounts =
      records ? auth::accounts_of(settings, *records) : Result<auth::Accounts>(records.error());
  if (accounts || settings.enabled) return accounts;
  // The local token still works, so this must not prevent a start or a reload.
  logger.error("cannot read the tokens in state.db; they are refused",
               {{"why", accounts.error().message}});
  return auth::accounts_of(settings, {});
}

AccessControl::Options access_options(const ApiSettings& api, const std::string& external_url) {
  const auto settings = effective_settings(api.auth);
  const bool has_https = !api.tls.cert_file.empty() || external_url.starts_with("https://");
  return {.policy = {.requires_credential = settings.enabled,
                     .anonymous_role = api.anonymous_role,
                     .trusts_plain_http = settings.allow_plain_http,
                     .external_url = external_url},
          .sessions = {.keep = settings.session, .secure = has_https},
          .per_identity = rate_limit(settings.max_rate),
          .per_address = rate_limit(settings.max_address_rate)};
}

}  // namespace

Result<std::vector<store::Record>> StoredAccounts::load() {
  ETCDMON_TRY(auto records, store_.load(store::Kind::kUser));
  ETCDMON_TRY(const auto tokens, store_.load(store::Kind::kApiToken));
  records.insert(records.end(), tokens.begin(), tokens.end());
  return records;
}

Task<Result<std::vector<store::Record>>> StoredAccounts::read() {
  auto records = co_await store_.records(store::Kind::kUser);
  if (!records) co_return std::move(records).error();
  const auto tokens = co_await store_.records(store::Kind::kApiToken);
  if (!tokens) co_return tokens.error();
  records->insert(records->end(), tokens->begin(), tokens->end());
  co_return records;
}

CredentialSync::CredentialSync(Parts parts, const ApiSettings& api, const std::string& external_url)
    : parts_(std::move(parts)),
      settings_(effective_settings(api.auth)),
      options_(access_options(api, external_url)),
      issuers_(parts_.http, issuers_of(settings_)),
      failing_(settings_.issuers.size()),
      scope_(parts_.executor, parts_.logger) {}

Result<void> CredentialSync::start() {
  ETCDMON_TRY(auto accounts, accounts_from(settings_, parts_.accounts.load(), parts_.logger));
  if (!accounts.shadowed.empty())
    parts_.logger.warn(
        "ignoring users or tokens in state.db: the configuration defines the same names",
        {{"names", fmt::format("{}", fmt::join(accounts.shadowed, ", "))}});
  const auto& known = accounts.credentials;
  if (settings_.enabled && known.users.empty() && known.tokens.empty() && known.issuers.empty())
    parts_.logger.warn(
        "no user can log in yet; `etcd-monitor user add NAME --role=admin` adds the first one");
  parts_.access.enable(options_, std::move(accounts.credentials), std::move(accounts.roles));
  scope_.spawn("accounts", watch());
  return {};
}

Task<Result<void>> CredentialSync::reload(auth::AuthSettings settings) {
  settings = effective_settings(std::move(settings));
  auto loaded = co_await load_accounts(settings);
  if (!loaded) co_return loaded;
  for (auto& entry : account_changes(settings_, settings))
    parts_.access.record_configured(std::move(entry));
  settings_ = std::move(settings);
  co_return loaded;
}

Task<Result<void>> CredentialSync::load_accounts(const auth::AuthSettings& settings) {
  auto records = co_await parts_.accounts.read();
  auto accounts = accounts_from(settings, std::move(records), parts_.logger);
  if (!accounts) co_return std::move(accounts).error();
  parts_.access.replace(std::move(accounts->credentials), std::move(accounts->roles));
  co_return Result<void>();
}

Task<> CredentialSync::watch() {
  bool failing = false;
  bool outdated = false;
  while (true) {
    fetch_due_keys();
    Result<void> done;
    const auto changed = co_await parts_.accounts.changed();
    if (!changed) done = changed.error();
    outdated = outdated || (changed && *changed);
    if (changed && outdated) {
      done = co_await load_accounts(settings_);
      outdated = !done;
    }
    if (!done && !failing)
      parts_.logger.error("cannot read users and tokens; the previous ones stay valid",
                          {{"why", done.error().message}});
    failing = !done;
    co_await async::sleep_until_tick(kAccountInterval);
  }
}

void CredentialSync::fetch_due_keys() {
  const auto now = std::chrono::steady_clock::now();
  for (const auto& url : parts_.access.authenticator()->begin_fetches(now)) {
    const auto found = std::ranges::find(issuers_.all(), url, &Issuers::Issuer::url);
    if (found != issuers_.all().end())
      scope_.spawn("keys of " + url,
                   fetch_keys(static_cast<std::size_t>(found - issuers_.all().begin())));
  }
}

Task<> CredentialSync::fetch_keys(std::size_t issuer) {
  auto keys = co_await issuers_.fetch_keys(issuer);
  const auto& url = issuers_.all()[issuer].url;
  auto& authenticator = *parts_.access.authenticator();
  if (!keys) {
    authenticator.fetch_failed(url);
    if (!failing_[issuer])
      parts_.logger.error(
          "cannot fetch the keys of an issuer; the previous ones stay valid for a day",
          {{"issuer", url}, {"why", keys.error().message}});
    failing_[issuer] = true;
    co_return;
  }
  if (failing_[issuer])
    parts_.logger.info("the keys of an issuer are available again", {{"issuer", url}});
  failing_[issuer] = false;
  authenticator.keys_fetched(url, *std::move(keys), std::chrono::steady_clock::now());
}

}  // namespace etcdmon::api
