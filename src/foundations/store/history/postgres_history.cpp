#include "store/history/postgres_history.hpp"

#include <memory>
#include <utility>

#include "store/detail/postgres_tables.hpp"
#include "store/history/block_history.hpp"

namespace etcdmon::store {

namespace {

Error invalid_url(const char* message) {
  return {ErrorCode::kInvalidArgument, message, Cause::kLocal};
}

}  // namespace

Result<void> check_postgres_url(std::string_view url) {
  const auto scheme = url.find("://");
  if (!url.starts_with("postgresql://") && !url.starts_with("postgres://"))
    return invalid_url("use postgresql://user@host:5432/database");
  const auto login = url.substr(scheme + 3, url.substr(scheme + 3).find_first_of("@/?"));
  const bool has_login = url.substr(scheme + 3 + login.size()).starts_with('@');
  if ((has_login && login.find(':') != std::string_view::npos) ||
      url.find("password=") != std::string_view::npos)
    return invalid_url("the URL must not contain a password: set `password` instead");
  return {};
}

Result<std::unique_ptr<HistoryBackend>> make_postgres_history(PostgresOptions options) {
  char* message = nullptr;
  auto* const parameters = detail::pq().parse_conninfo(options.url.c_str(), &message);
  detail::pq().free_conninfo(parameters);
  detail::pq().free_memory(message);
  if (parameters == nullptr)
    return invalid_url(
        "storage.postgres.url is not a PostgreSQL URL: use postgresql://user@host:5432/database, "
        "with any libpq parameters after a question mark: "
        "?sslmode=verify-full&sslrootcert=/etc/ssl/ca.pem");
  return std::make_unique<BlockHistory>(
      std::make_unique<detail::PostgresTables>(std::move(options)));
}

}  // namespace etcdmon::store
