#include "store/detail/outbox_tables.hpp"

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/integer_text.hpp"
#include "store/alert_json.hpp"
#include "store/replacement.hpp"

namespace etcdmon::store::detail {

namespace {

using model::Notification;

std::int64_t nanoseconds(SteadyTime time) {
  return std::chrono::duration_cast<std::chrono::nanoseconds>(time.time_since_epoch()).count();
}
std::int64_t nanoseconds(WallTime time) {
  return time.time_since_epoch().count();
}

// The entry of a lease: 17 for "17:3".
std::optional<std::int64_t> entry_of(const std::string& id) {
  return parse_integer<std::int64_t>(id.substr(0, id.find(':')));
}

// Database::query() needs texts that stay at one address.
const char* select_due(bool urgent) {
  const auto text_of = [](std::string_view from) {
    return fmt::format(
        "SELECT o.seq, body, attempts FROM {} WHERE channel = ?1 AND NOT EXISTS(SELECT 1 FROM "
        "temp.busy b WHERE b.seq = o.seq AND b.until > ?2) AND NOT EXISTS(SELECT 1 FROM outbox e "
        "WHERE e.channel = o.channel AND e.dedup_key = o.dedup_key AND e.seq < o.seq) "
        "ORDER BY o.seq LIMIT ?3",
        from);
  };
  static const auto kAll = text_of("outbox o");
  static const auto kUrgent = text_of("temp.urgent u CROSS JOIN outbox o ON o.seq = u.seq");
  return urgent ? kUrgent.c_str() : kAll.c_str();
}

// Lease of an entry that was sent, while the disk refuses to delete it.
constexpr std::string_view kSettled = "settled";

// The newer message in the place of one that the channel has not received. Later messages do not
// repeat the news of an earlier one.
Notification merge(const Notification& waiting, Notification newer) {
  using enum model::NotificationKind;
  if (waiting.kind == kNew || waiting.kind == kEscalated || newer.kind == kUpdated)
    newer.kind = waiting.kind;
  newer.got_worse = newer.got_worse || waiting.got_worse;
  return newer;
}

Error lease_expired() {
  return {ErrorCode::kNotFound,
          "the lease has expired, and another worker has the notification or has settled it"};
}

}  // namespace

Result<OutboxTables> OutboxTables::make(Database& database, std::size_t max_waiting) {
  // `lease` is empty for an entry that waits for its next attempt.
  auto made = database.run(
      "CREATE TEMP TABLE busy(seq INTEGER PRIMARY KEY, lease TEXT NOT NULL, until INTEGER NOT "
      "NULL)");
  if (!made) return made.error();
  made = database.run("CREATE TEMP TABLE urgent(seq INTEGER PRIMARY KEY)");
  if (!made) return made.error();
  OutboxTables tables(database, max_waiting);
  made = tables.note_urgent(0, std::numeric_limits<std::int64_t>::max());
  if (!made) return made.error();
  return tables;
}

Result<void> OutboxTables::note_urgent(std::int64_t first, std::int64_t last) {
  auto note = database_->query(
      "INSERT OR IGNORE INTO temp.urgent SELECT seq FROM outbox WHERE seq BETWEEN ?1 AND ?2 AND "
      "status <> 'resolved' AND instr(body, '\"severity\":\"critical\"') > 0");
  return note.bind_all(first, last).run();
}

// True: a waiting notification about the same thing now has the content of this one.
Result<bool> OutboxTables::replace(const Notification& notification, Now now) {
  auto last = database_->query(
      "SELECT o.seq, o.status, o.body, ifnull(b.lease, '') <> '' AND b.until > ?3 FROM outbox o "
      "LEFT JOIN temp.busy b ON b.seq = o.seq WHERE o.channel = ?1 AND o.dedup_key = ?2 "
      "ORDER BY o.seq DESC LIMIT 1");
  last.bind_all(notification.channel, notification.dedup_key, nanoseconds(now.steady));
  ETCDMON_TRY(const bool found, last.step());
  const bool leased = found && last.number(3) != 0;
  if (!found || leased || last.text(1) != name_of(notification.status)) return false;
  const auto before = parse_notification(last.text(2));
  if (before && !can_replace(*before, notification)) return false;
  const auto entry = last.number(0);
  auto update = database_->query("UPDATE outbox SET body = ?2 WHERE seq = ?1");
  const auto merged = before ? merge(*before, notification) : notification;
  if (const auto updated = update.bind_all(entry, to_json(merged)).run(); !updated)
    return updated.error();
  if (const auto noted = note_urgent(entry, entry); !noted) return noted.error();
  return true;
}

Result<void> OutboxTables::push(const Notification& notification, Now now) {
  ETCDMON_TRY(const bool replaced, replace(notification, now));
  if (replaced) return {};
  auto count = database_->query("SELECT count(*) FROM outbox WHERE channel = ?1");
  if (const auto row = count.bind_all(notification.channel).step(); !row) return row.error();
  if (count.number(0) >= static_cast<std::int64_t>(max_waiting_)) {
    auto insert = database_->query(
        "INSERT INTO dead_letter(channel, body, attempts, died_at, why) VALUES(?1, ?2, 0, ?3, ?4)");
    return insert
        .bind_all(notification.channel, to_json(notification), nanoseconds(now.wall),
                  fmt::format("{} notifications were already queued", max_waiting_))
        .run();
  }
  return append(notification);
}

Result<void> OutboxTables::append(const Notification& notification) {
  auto insert = database_->query(
      "INSERT INTO outbox(channel, dedup_key, status, body, created_at) VALUES(?1, ?2, ?3, ?4, "
      "?5)");
  insert.bind_all(notification.channel, notification.dedup_key, name_of(notification.status),
                  to_json(notification), nanoseconds(notification.created_at));
  if (auto done = insert.run(); !done) return done;
  const auto entry = database_->last_row();
  return note_urgent(entry, entry);
}

Result<void> OutboxTables::lease_due(const std::string& channel, std::size_t limit,
                                     SteadyTime expires, Now now, bool urgent,
                                     std::vector<Lease>& leases) {
  const auto known = leases.size();
  {
    auto due = database_->query(select_due(urgent));
    due.bind_all(channel, nanoseconds(now.steady), static_cast<std::int64_t>(limit - known));
    while (true) {
      ETCDMON_TRY(const bool row, due.step());
      if (!row) break;
      ETCDMON_TRY(auto notification, parse_notification(due.text(1)));
      leases.push_back({.id = fmt::format("{}:{}", due.number(0), ++leases_),
                        .notification = std::move(notification),
                        .attempt = static_cast<int>(due.number(2)) + 1,
                        .expires = expires});
    }
  }
  for (auto i = known; i < leases.size(); ++i) {
    const auto& id = leases[i].id;
    auto take = database_->query("INSERT OR REPLACE INTO temp.busy VALUES(?1, ?2, ?3)");
    take.bind_all(entry_of(id).value_or(0), id, nanoseconds(expires));
    if (auto taken = take.run(); !taken) return taken;
  }
  return {};
}

Result<ClaimResult> OutboxTables::claim(const std::string& channel, std::size_t limit,
                                        std::chrono::milliseconds hold, Now now) {
  save_results();
  ClaimResult claimed;
  for (const bool urgent : {true, false}) {
    auto leased = lease_due(channel, limit, now.steady + hold, now, urgent, claimed.leases);
    if (!leased) return leased.error();
  }
  if (claimed.leases.size() == limit) {
    claimed.next_in = std::chrono::milliseconds(0);
    return claimed;
  }
  auto next = database_->query(
      "SELECT min(b.until), count(*) FROM temp.busy b JOIN outbox o ON o.seq = b.seq "
      "WHERE o.channel = ?1");
  if (const auto row = next.bind_all(channel).step(); !row) return row.error();
  if (next.number(1) > 0) {
    const auto wait = std::chrono::nanoseconds(next.number(0) - nanoseconds(now.steady));
    claimed.next_in =
        std::max(std::chrono::ceil<std::chrono::milliseconds>(wait), std::chrono::milliseconds(0));
  }
  return claimed;
}

Result<void> OutboxTables::settle(const std::string& lease_id, const Settlement& settlement,
                                  Now now) {
  const auto entry = entry_of(lease_id);
  if (!entry) return lease_expired();
  {
    auto held = database_->query(
        "SELECT 1 FROM outbox o JOIN temp.busy b ON b.seq = o.seq WHERE o.seq = ?1 AND b.lease = "
        "?2");
    ETCDMON_TRY(const bool row, held.bind_all(*entry, lease_id).step());
    if (!row) return lease_expired();
  }
  if (settlement.kind == Settlement::Kind::kReleased) return block(*entry, "", 0);
  const bool saved = apply(*entry, settlement, now).has_value();
  if (!saved) unsaved_.push_back({*entry, settlement, now});
  if (settlement.kind == Settlement::Kind::kRetry)
    return block(*entry, "", nanoseconds(now.steady + settlement.backoff));
  if (!saved) return block(*entry, kSettled, std::numeric_limits<std::int64_t>::max());
  return database_->query("DELETE FROM temp.busy WHERE seq = ?1").bind_all(*entry).run();
}

Result<void> OutboxTables::block(std::int64_t entry, std::string_view lease, std::int64_t until) {
  auto busy = database_->query("UPDATE temp.busy SET lease = ?2, until = ?3 WHERE seq = ?1");
  return busy.bind_all(entry, lease, until).run();
}

Result<void> OutboxTables::apply(std::int64_t entry, const Settlement& settlement, Now now) {
  return database_->transaction([&]() -> Result<void> {
    if (settlement.attempt) {
      if (auto recorded = record(*settlement.attempt); !recorded) return recorded;
    }
    if (settlement.notification) {
      auto update = database_->query("UPDATE outbox SET body = ?2 WHERE seq = ?1");
      update.bind_all(entry, to_json(*settlement.notification));
      if (auto updated = update.run(); !updated) return updated;
    }
    if (settlement.kind == Settlement::Kind::kRetry) {
      auto tried = database_->query("UPDATE outbox SET attempts = attempts + 1 WHERE seq = ?1");
      return tried.bind_all(entry).run();
    }
    if (settlement.kind == Settlement::Kind::kDead) {
      if (auto moved = to_dead_letters(entry, settlement, now); !moved) return moved;
    }
    auto forget = database_->query("DELETE FROM temp.urgent WHERE seq = ?1");
    if (auto forgotten = forget.bind_all(entry).run(); !forgotten) return forgotten;
    return database_->query("DELETE FROM outbox WHERE seq = ?1").bind_all(entry).run();
  });
}

void OutboxTables::save_results() {
  while (!unsaved_.empty()) {
    const auto& [entry, settlement, now] = unsaved_.front();
    if (!apply(entry, settlement, now)) return;
    if (settlement.kind != Settlement::Kind::kRetry) {
      auto free = database_->query("DELETE FROM temp.busy WHERE seq = ?1");
      // Without the entry, the row has no effect.
      static_cast<void>(free.bind_all(entry).run().has_value());
    }
    unsaved_.pop_front();
  }
}

Result<void> OutboxTables::make_due(bool also_leased) {
  auto waits = database_->query("DELETE FROM temp.busy WHERE lease = '' OR ?1");
  return waits.bind_all(std::int64_t{also_leased}).run();
}

Result<void> OutboxTables::record(const Attempt& attempt) {
  auto insert = database_->query(
      "INSERT INTO attempt(at, channel, message_id, dedup_key, number, took_ms, outcome, status, "
      "why) VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9)");
  insert.bind_all(nanoseconds(attempt.at), attempt.channel, attempt.message_id, attempt.dedup_key,
                  std::int64_t{attempt.number}, std::int64_t{attempt.took.count()}, attempt.outcome,
                  std::int64_t{attempt.status}, attempt.why);
  if (auto done = insert.run(); !done) return done;
  const auto row = database_->last_row();
  for (const auto& id : attempt.alerts) {
    auto about = database_->query("INSERT OR IGNORE INTO attempt_alert VALUES(?1, ?2)");
    if (auto done = about.bind_all(id, row).run(); !done) return done;
  }
  return {};
}

Result<void> OutboxTables::to_dead_letters(std::int64_t entry, const Settlement& settlement,
                                           Now now) {
  auto move = database_->query(
      "INSERT INTO dead_letter(channel, body, attempts, died_at, why) "
      "SELECT channel, body, attempts + ?2, ?3, ?4 FROM outbox WHERE seq = ?1");
  return move
      .bind_all(entry, std::int64_t{settlement.attempt ? 1 : 0}, nanoseconds(now.wall),
                settlement.attempt ? settlement.attempt->why : std::string())
      .run();
}

Result<std::vector<DeadLetter>> OutboxTables::dead_letters(std::size_t limit) {
  auto query = database_->query(
      "SELECT seq, body, attempts, died_at, why FROM dead_letter ORDER BY seq DESC LIMIT ?1");
  query.bind_all(static_cast<std::int64_t>(limit));
  return query.rows<DeadLetter>([&]() -> Result<DeadLetter> {
    ETCDMON_TRY(auto notification, parse_notification(query.text(1)));
    return DeadLetter{.id = fmt::format("{}", query.number(0)),
                      .notification = std::move(notification),
                      .attempts = static_cast<int>(query.number(2)),
                      .died_at = WallTime(std::chrono::nanoseconds(query.number(3))),
                      .why = query.text(4)};
  });
}

Result<void> OutboxTables::requeue(const std::string& dead_letter_id) {
  const auto letter = entry_of(dead_letter_id);
  return database_->transaction([&]() -> Result<void> {
    std::string body;
    {
      auto query = database_->query("SELECT body FROM dead_letter WHERE seq = ?1");
      ETCDMON_TRY(const bool row, query.bind_all(letter.value_or(0)).step());
      if (!row) return Error{ErrorCode::kNotFound, "no such dead letter"};
      body = query.text(0);
    }
    ETCDMON_TRY(const auto notification, parse_notification(body));
    if (auto appended = append(notification); !appended) return appended;
    return database_->query("DELETE FROM dead_letter WHERE seq = ?1").bind_all(*letter).run();
  });
}

Result<void> OutboxTables::drop(const std::string& dead_letter_id) {
  auto drop = database_->query("DELETE FROM dead_letter WHERE seq = ?1 RETURNING seq");
  ETCDMON_TRY(const bool row, drop.bind_all(entry_of(dead_letter_id).value_or(0)).step());
  if (!row) return Error{ErrorCode::kNotFound, "no such dead letter"};
  return {};
}

Result<std::vector<QueueCount>> OutboxTables::counts() {
  auto query = database_->query(
      "SELECT channel, sum(dead = 0), sum(dead), min(at) FROM (SELECT channel, 0 AS dead, "
      "created_at AS at FROM outbox UNION ALL SELECT channel, 1, NULL FROM dead_letter) "
      "GROUP BY channel ORDER BY channel");
  return query.rows<QueueCount>([&] {
    QueueCount count;
    count.channel = query.text(0);
    count.waiting = static_cast<std::uint64_t>(query.number(1));
    count.dead = static_cast<std::uint64_t>(query.number(2));
    if (count.waiting > 0) count.oldest = WallTime(std::chrono::nanoseconds(query.number(3)));
    return count;
  });
}

Result<std::vector<std::string>> OutboxTables::alerts_of(std::int64_t attempt) {
  auto query = database_->query("SELECT alert_id FROM attempt_alert WHERE attempt = ?1");
  query.bind_all(attempt);
  return query.texts();
}

Result<std::vector<Attempt>> OutboxTables::attempts(const AttemptQuery& wanted) {
  auto query = database_->query(
      wanted.about.empty()
          ? "SELECT at, channel, message_id, dedup_key, number, took_ms, outcome, status, why, seq "
            "FROM attempt WHERE ?1 = '' AND seq < ?3 ORDER BY seq DESC LIMIT ?2"
          : "SELECT at, channel, message_id, dedup_key, number, took_ms, outcome, status, why, seq "
            "FROM attempt WHERE (dedup_key = ?1 OR seq IN (SELECT attempt FROM attempt_alert WHERE "
            "alert_id = ?1)) AND seq < ?3 ORDER BY seq DESC LIMIT ?2");
  query.bind_all(wanted.about, static_cast<std::int64_t>(wanted.limit), wanted.before);
  return query.rows<Attempt>([&]() -> Result<Attempt> {
    Attempt attempt{.channel = query.text(1),
                    .message_id = query.text(2),
                    .dedup_key = query.text(3),
                    .number = static_cast<int>(query.number(4)),
                    .at = WallTime(std::chrono::nanoseconds(query.number(0))),
                    .took = std::chrono::milliseconds(query.number(5)),
                    .outcome = query.text(6),
                    .status = static_cast<int>(query.number(7)),
                    .why = query.text(8),
                    .id = query.number(9)};
    ETCDMON_TRY(attempt.alerts, alerts_of(attempt.id));
    return attempt;
  });
}

}  // namespace etcdmon::store::detail
