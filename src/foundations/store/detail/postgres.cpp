#include "store/detail/postgres.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "base/json_text.hpp"
#include "os/socket.hpp"

namespace etcdmon::store::detail {

namespace {

constexpr Oid kBytea = 17;
constexpr Oid kInt8 = 20;
constexpr Oid kText = 25;
constexpr int kBinary = 1;
constexpr std::string_view kReadOnly = "25006";  // SQLSTATE
constexpr std::size_t kCopyChunk = 64U << 10U;

template <class T>
void append_number(std::string& out, T number) {
  for (int shift = 8 * (static_cast<int>(sizeof(T)) - 1); shift >= 0; shift -= 8)
    out += static_cast<char>(static_cast<std::uint64_t>(number) >> static_cast<unsigned>(shift));
}

void append_raw(std::string& out, std::string_view bytes) {
  append_number(out, static_cast<std::int32_t>(bytes.size()));
  out += bytes;
}

std::string_view chars(std::span<const std::uint8_t> bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

std::string valid_text(std::string_view text) {
  std::string clean(text);
  std::ranges::replace(clean, '\0', '?');
  for (auto at = invalid_utf8_at(clean); at != std::string::npos; at = invalid_utf8_at(clean))
    clean[at] = '?';
  return clean;
}

Oid array_of(Oid element) {
  return element == kInt8 ? 1016 : element == kText ? 1009 : 1001;
}

// Messages of libpq may have several lines.
std::string to_one_line(std::string_view message) {
  while (message.ends_with('\n')) message.remove_suffix(1);
  std::string line(message);
  std::ranges::replace(line, '\n', ' ');
  std::ranges::replace(line, '\t', ' ');
  return line;
}

ErrorCode error_code_of(std::string_view state) {
  const auto error_class = state.substr(0, std::min<std::size_t>(2, state.size()));
  if (state == "23505") return ErrorCode::kAlreadyExists;
  if (state == kReadOnly || error_class == "08" || error_class == "40" || error_class == "55" ||
      error_class == "57")
    return ErrorCode::kUnavailable;
  if (error_class == "22") return ErrorCode::kInvalidArgument;
  if (error_class == "53") return ErrorCode::kResourceExhausted;
  if (error_class == "28" || state == "42501") return ErrorCode::kPermissionDenied;
  if (error_class == "0A") return ErrorCode::kUnimplemented;
  if (state == "XX001" || state == "XX002") return ErrorCode::kDataLoss;
  return ErrorCode::kInternal;
}

std::string_view state_of(const PGresult* result) {
  const char* state = pq().result_error_field(result, PG_DIAG_SQLSTATE);
  return state == nullptr ? "" : state;
}

Error error_of(const PGresult* result) {
  const char* message = pq().result_error_field(result, PG_DIAG_MESSAGE_PRIMARY);
  return {
      error_code_of(state_of(result)),
      fmt::format("PostgreSQL: {}",
                  to_one_line(message == nullptr ? pq().result_error_message(result) : message))};
}

}  // namespace

void append_field(std::string& out, std::int64_t number) {
  append_number(out, static_cast<std::int32_t>(sizeof number));
  append_number(out, number);
}

void append_field(std::string& out, std::string_view text) {
  append_raw(out, valid_text(text));
}

void append_field(std::string& out, std::span<const std::uint8_t> bytes) {
  append_raw(out, chars(bytes));
}

void append_row(std::string& out, std::int16_t fields) {
  append_number(out, fields);
}

Oid PgValues::type_of(std::int64_t /*unused*/) {
  return kInt8;
}
Oid PgValues::type_of(std::string_view /*unused*/) {
  return kText;
}
Oid PgValues::type_of(std::span<const std::uint8_t> /*unused*/) {
  return kBytea;
}

PgValues& PgValues::add(std::int64_t number) {
  types_.push_back(kInt8);
  append_number(texts_.emplace_back(), number);
  return *this;
}

PgValues& PgValues::add(std::string_view text) {
  types_.push_back(kText);
  texts_.push_back(valid_text(text));
  return *this;
}

PgValues& PgValues::add(std::span<const std::uint8_t> bytes) {
  types_.push_back(kBytea);
  texts_.emplace_back(chars(bytes));
  return *this;
}

PgValues& PgValues::add_array(Oid element, std::int32_t count, std::string_view fields) {
  types_.push_back(array_of(element));
  auto& out = texts_.emplace_back();
  append_number(out, std::int32_t{count == 0 ? 0 : 1});  // dimensions
  append_number(out, std::int32_t{0});                   // no nulls
  append_number(out, static_cast<std::int32_t>(element));
  if (count == 0) return *this;
  append_number(out, count);
  append_number(out, std::int32_t{1});  // the first index
  out += fields;
  return *this;
}

std::int64_t PgResult::number(int row, int column) const {
  const auto raw = bytes(row, column);
  std::uint64_t value = !raw.empty() && (raw[0] & 0x80U) != 0 ? ~std::uint64_t{0} : 0;
  for (const auto byte : raw) value = value << 8U | byte;
  return static_cast<std::int64_t>(value);
}

std::string PgResult::text(int row, int column) const {
  return std::string(chars(bytes(row, column)));
}

std::span<const std::uint8_t> PgResult::bytes(int row, int column) const {
  return {reinterpret_cast<const std::uint8_t*>(pq().value(handle_.get(), row, column)),
          static_cast<std::size_t>(pq().length(handle_.get(), row, column))};
}

void Postgres::use_password(Secret password) {
  if (password == options_.password) return;
  options_.password = std::move(password);
  handle_.reset();
}

Result<bool> Postgres::connect() {
  if (handle_) return false;
  if (stopped_waiting_)
    return Error{ErrorCode::kUnavailable, "PostgreSQL: the monitor is stopping"};
  // After a failover, the name of the database may lead to a replica for a while. Values before
  // `dbname` are defaults, which the URL overrides.
  const std::array names = {"target_session_attrs",
                            "dbname",
                            "password",
                            "connect_timeout",
                            "fallback_application_name",
                            "client_encoding",
                            static_cast<const char*>(nullptr)};
  const char* password = options_.password.empty() ? nullptr : options_.password.reveal().c_str();
  const auto seconds = std::to_string(options_.connect_timeout.count());
  const std::array values = {"read-write",
                             options_.url.c_str(),
                             password,
                             seconds.c_str(),
                             "etcd-monitor",
                             "UTF8",
                             static_cast<const char*>(nullptr)};
  handle_.reset(pq().connect(names.data(), values.data(), 1));
  if (handle_ == nullptr || pq().status(handle_.get()) != CONNECTION_OK)
    return close_after_error(handle_ == nullptr ? "out of memory"
                                                : pq().error_message(handle_.get()));
  // By default libpq writes notices to stderr.
  pq().set_notice_processor(handle_.get(), [](void*, const char*) {}, nullptr);
  pq().set_nonblocking(handle_.get(), 1);
  where_ = fmt::format("{}@{}:{}/{}", pq().user(handle_.get()), pq().host(handle_.get()),
                       pq().port(handle_.get()), pq().database(handle_.get()));
  return true;
}

Error Postgres::close_after_error(const std::string& why) {
  handle_.reset();
  return {ErrorCode::kUnavailable, fmt::format("PostgreSQL: {}", to_one_line(why))};
}

bool Postgres::wait(os::SocketWait socket, Until until) const {
  using std::chrono::milliseconds;
  constexpr milliseconds kCheckInterval{50};  // of stopped_waiting_
  socket.socket = pq().socket(handle_.get());
  while (!stopped_waiting_) {
    const auto left = std::chrono::ceil<milliseconds>(until - std::chrono::steady_clock::now());
    if (left.count() <= 0) return false;
    if (os::wait_for_sockets({&socket, 1}, std::min(left, kCheckInterval))) return true;
  }
  return false;
}

Result<void> Postgres::flush_and_wait(Until until) {
  while (true) {
    const int unsent = pq().flush(handle_.get());
    if (unsent < 0) return close_after_error(pq().error_message(handle_.get()));
    if (unsent == 0 && pq().is_busy(handle_.get()) == 0) return {};
    if (!wait({.writes = unsent != 0}, until))
      return close_after_error(fmt::format("no response within {}", options_.timeout));
    if (pq().consume_input(handle_.get()) == 0)
      return close_after_error(pq().error_message(handle_.get()));
  }
}

Result<PgResult> Postgres::receive_result(bool sent, Until until) {
  if (!sent) return close_after_error(pq().error_message(handle_.get()));
  PgResult::Handle last;
  std::optional<Error> failure;
  bool is_read_only = false;
  while (true) {
    if (auto settled = flush_and_wait(until); !settled) return std::move(settled).error();
    PgResult::Handle next(pq().get_result(handle_.get()));
    if (next == nullptr) break;
    const auto status = pq().result_status(next.get());
    if ((status == PGRES_FATAL_ERROR || status == PGRES_BAD_RESPONSE) && !failure) {
      failure = error_of(next.get());
      is_read_only = state_of(next.get()) == kReadOnly;
    }
    last = std::move(next);
    // The server waits for the rows of COPY: there is no further result.
    if (status == PGRES_COPY_IN) break;
  }
  if (pq().status(handle_.get()) != CONNECTION_OK)
    return close_after_error(failure ? failure->message : pq().error_message(handle_.get()));
  // The next connection looks for the primary again.
  if (is_read_only) handle_.reset();
  if (failure) return *std::move(failure);
  return PgResult(std::move(last));
}

Result<PgResult> Postgres::query(const std::string& sql, const PgValues& values) {
  if (!handle_) return Error{ErrorCode::kUnavailable, "PostgreSQL: not connected"};
  std::vector<const char*> texts;
  std::vector<int> lengths;
  for (const auto& text : values.texts_) {
    texts.push_back(text.data());
    lengths.push_back(static_cast<int>(text.size()));
  }
  const std::vector<int> formats(texts.size(), kBinary);
  const int sent = pq().send_query_params(handle_.get(), sql.c_str(),
                                          static_cast<int>(texts.size()), values.types_.data(),
                                          texts.data(), lengths.data(), formats.data(), kBinary);
  return receive_result(sent == 1, time_limit());
}

Result<void> Postgres::run(const std::string& sql, const PgValues& values) {
  const auto done = query(sql, values);
  if (!done) return done.error();
  return {};
}

Result<void> Postgres::script(const std::string& sql) {
  if (!handle_) return Error{ErrorCode::kUnavailable, "PostgreSQL: not connected"};
  const auto done = receive_result(pq().send_query(handle_.get(), sql.c_str()) == 1, time_limit());
  if (!done) return done.error();
  return {};
}

Result<bool> Postgres::wait_for_notification(const os::Waker& wake,
                                             std::chrono::milliseconds limit) {
  if (!handle_) return Error{ErrorCode::kUnavailable, "PostgreSQL: not connected"};
  const auto take_all = [this] {
    bool any = false;
    while (auto* const notification = pq().notifies(handle_.get())) {
      pq().free_memory(notification);
      any = true;
    }
    return any;
  };
  // They also arrive with the results of statements.
  if (take_all()) return true;
  std::array sockets{os::SocketWait{pq().socket(handle_.get())}, os::SocketWait{wake.handle()}};
  if (!os::wait_for_sockets(sockets, limit)) return true;
  if (sockets[0].is_ready && pq().consume_input(handle_.get()) == 0)
    return close_after_error(pq().error_message(handle_.get()));
  const bool is_woken = sockets[1].is_ready;
  if (is_woken) wake.reset();
  return take_all() || !is_woken;
}

Result<void> Postgres::copy(const std::string& sql, std::string_view rows) {
  using namespace std::string_view_literals;
  if (auto begun = script(sql); !begun) return begun;
  const auto until = time_limit();
  std::string all("PGCOPY\n\377\r\n\0\0\0\0\0\0\0\0\0"sv);
  all += rows;
  append_number(all, std::int16_t{-1});
  const auto push = [&](const auto& put) -> Result<void> {
    while (true) {
      const int taken = put();
      if (taken > 0) return {};
      if (taken < 0) return close_after_error(pq().error_message(handle_.get()));
      if (!wait({.reads = false, .writes = true}, until))
        return close_after_error(fmt::format("no response within {}", options_.timeout));
    }
  };
  for (std::string_view rest = all; !rest.empty();) {
    const auto part = rest.substr(0, kCopyChunk);
    rest.remove_prefix(part.size());
    auto pushed = push([&] {
      return pq().put_copy_data(handle_.get(), part.data(), static_cast<int>(part.size()));
    });
    if (!pushed) return pushed;
  }
  if (auto ended = push([&] { return pq().put_copy_end(handle_.get(), nullptr); }); !ended)
    return ended;
  const auto done = receive_result(true, until);
  if (!done) return done.error();
  return {};
}

}  // namespace etcdmon::store::detail
