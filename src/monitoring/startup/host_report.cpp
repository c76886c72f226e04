#include "startup/host_report.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "base/integer_text.hpp"
#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "collect/peer_port.hpp"

namespace etcdmon::startup {

namespace {

using std::string_view;

constexpr std::size_t kMostFacts = 2000;
constexpr std::size_t kLongestFact = 8192;

// Removes the first word from `text`, and returns it.
std::string take_word(string_view& text) {
  const auto word = text.substr(0, text.find(' '));
  text.remove_prefix(std::min(text.size(), word.size() + 1));
  return std::string(word);
}

// Go's templates quote a message, so that it stays on one line.
std::string message_from(string_view text) {
  std::string message(text.starts_with('"') ? etcdlog::quoted_after(text, "\"") : text);
  etcdlog::remove_escapes(message);
  return etcdlog::excerpt_of(message);
}

SettingPlace place_from(string_view text) {
  using enum SettingPlace::Form;
  const auto form = take_word(text);
  return {form == "yaml" ? kYaml : form == "variable" ? kVariable : kFlag, std::string(text)};
}

HostProcess process_from(std::string address, string_view text) {
  HostProcess process{.address = std::move(address)};
  process.pid = take_word(text);
  process.name = take_word(text);
  process.service = text;
  return process;
}

template <std::string HostReport::* Field>
void set_text(HostReport& report, string_view text) {
  report.*Field = text;
}

template <std::vector<std::string> HostReport::* Field>
void add_text(HostReport& report, string_view text) {
  (report.*Field).emplace_back(text);
}

void read_state(HostReport& report, string_view text) {
  using enum HostReport::State;
  report.state = text == "running" ? kRunning : text == "missing" ? kMissing : kStopped;
}

void read_files(HostReport& report, string_view text) {
  using enum HostReport::Files;
  report.files = text == "wal" ? kWal : text == "none" ? kNone : kNoWal;
}

void read_waiting(HostReport& report, string_view text) {
  report.waiting = take_word(text);
  report.waiting_message = message_from(text);
}

void read_setting(HostReport& report, string_view text) {
  const auto name = take_word(text);
  etcdlog::keep_setting(report.settings, name, text);
}

void read_place(HostReport& report, string_view text) {
  auto name = take_word(text);
  report.places.insert_or_assign(std::move(name), place_from(text));
}

void read_large_file(HostReport& report, string_view text) {
  const auto bytes = parse_integer<std::uint64_t>(take_word(text)).value_or(0);
  report.large_files.push_back(fmt::format("{} ({})", text, human_bytes(bytes)));
}

void read_owner(HostReport& report, string_view text) {
  FileOwner owner{take_word(text), take_word(text)};
  report.owners.insert_or_assign(std::string(text), std::move(owner));
}

void read_listener(HostReport& report, string_view text) {
  auto address = take_word(text);
  report.listeners.push_back(process_from(std::move(address), text));
}

template <Fact HostReport::* Field>
void set_fact(HostReport& report, string_view text) {
  report.*Field = {text == "yes", Source::kFile};
}

void read_mounted(HostReport& report, string_view text) {
  report.is_mounted = {take_word(text) == "yes", Source::kFile};
  report.unmounted = text;
}

void read_other_data(HostReport& report, string_view text) {
  report.has_other_data = {text != "none", Source::kFile};
  if (text != "none") report.other_data.emplace_back(text);
}

// The database has them in the form of the page /members.
std::vector<model::MemberEntry> members_from(string_view text) {
  return collect::read_peer_members(fmt::format("[{}]", text));
}

void read_db_members(HostReport& report, string_view text) {
  report.db_members = members_from(text);
  if (text == "none" || !report.db_members.empty())
    report.has_db_members = {text != "none", Source::kFile};
}

void read_published(HostReport& report, string_view text) {
  report.published.push_back({take_word(text), take_word(text), take_word(text)});
}

// If the last start in the journal has got as far as the log file, the two are one start.
void add_journal(std::vector<Start>& starts, const std::vector<Start>& journal) {
  if (journal.empty()) return;
  const auto& last = journal.back();
  if (starts.empty() || (last.has_beginning && starts.back().first < last.first))
    return starts.push_back(last);
  auto& start = starts.back();
  if (last.ending > start.ending) {
    start.ending = last.ending;
    start.ending_quote = last.ending_quote;
  }
  if (start.has_failed()) return;
  start.failure = last.failure;
  start.failure_quote = last.failure_quote;
  start.failure_message = last.failure_message;
}

struct FactReader {
  string_view word;
  void (*read)(HostReport& report, string_view text);
};

constexpr auto kFactReaders = std::to_array<FactReader>({
    {"end", [](HostReport& report, string_view) { report.is_complete = true; }},
    {"kind",
     [](HostReport& report, string_view text) { report.run_by = &distribution::find(text); }},
    {"local", [](HostReport& report, string_view) { report.is_local = true; }},
    {"hostname", &set_text<&HostReport::hostname>},
    {"absent", &set_text<&HostReport::absent>},
    {"unread", &add_text<&HostReport::unread>},
    {"service", &set_text<&HostReport::service>},
    {"state", &read_state},
    {"restarts",
     [](HostReport& report, string_view text) {
       report.restarts =
           static_cast<int>(parse_integer<std::uint64_t>(text.substr(0, 9)).value_or(0));
     }},
    {"ended", &set_text<&HostReport::ended>},
    {"waiting", &read_waiting},
    {"event",
     [](HostReport& report, string_view text) { report.events.push_back(message_from(text)); }},
    {"policy", &set_text<&HostReport::policy>},
    {"user", &set_text<&HostReport::user>},
    {"memory-limit",
     [](HostReport& report, string_view text) {
       const auto bytes = parse_integer<std::uint64_t>(text);
       report.memory_limit = bytes ? human_bytes(*bytes) : std::string(text);
     }},
    {"setting", &read_setting},
    {"default-place",
     [](HostReport& report, string_view text) { report.default_place = place_from(text); }},
    {"place", &read_place},
    {"manifest-copy", &add_text<&HostReport::manifest_copies>},
    {"data", &set_text<&HostReport::data>},
    {"wal-dir", &set_text<&HostReport::wal_dir>},
    {"volume", [](HostReport& report,
                  string_view text) { report.has_volume = {text != "none", Source::kRuntime}; }},
    {"mounted", &read_mounted},
    {"mount-unit", &set_text<&HostReport::mount_unit>},
    {"v2-keys", &set_fact<&HostReport::has_v2_keys>},
    {"db-members", &read_db_members},
    {"db-hints",
     [](HostReport& report, string_view text) { report.db_hints = members_from(text); }},
    {"owned", &set_fact<&HostReport::owns_data>},
    {"closed", &add_text<&HostReport::closed>},
    {"published", &read_published},
    {"container-address", &add_text<&HostReport::container_addresses>},
    {"files", &read_files},
    {"db-bytes", [](HostReport& report,
                    string_view text) { report.db_bytes = parse_integer<std::uint64_t>(text); }},
    {"db-revision",
     [](HostReport& report, string_view text) {
       report.db_revision = parse_integer<std::int64_t>(text);
     }},
    {"free-kb",
     [](HostReport& report, string_view text) {
       if (const auto blocks = parse_integer<std::uint64_t>(text))
         report.free_bytes = *blocks * 1024;
     }},
    {"large-file", &read_large_file},
    {"other-data", &read_other_data},
    {"other-volume", &add_text<&HostReport::other_volumes>},
    {"owner", &read_owner},
    {"lock",
     [](HostReport& report, string_view text) { report.locks.push_back(process_from({}, text)); }},
    {"address", &add_text<&HostReport::addresses>},
    {"listener", &read_listener},
});

}  // namespace

HostReport read_host_report(string_view text, WallTime now) {
  HostReport report{.text = std::string(text)};
  etcdlog::LineParser parser(etcdlog::TimeReader(TimeZone::utc(), now));
  etcdlog::StartLog log;
  etcdlog::StartLog journal;
  std::optional<WallTime> at;
  std::size_t facts = 0;
  while (!text.empty()) {
    auto line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    // A terminal, as with `ssh -t`, adds this.
    if (line.ends_with('\r')) line.remove_suffix(1);
    line = line.substr(0, kLongestFact);
    const auto word = take_word(line);
    if (word == "log" || word == "journal") {
      const auto parsed = parser.parse(line);
      if (parsed.at) at = parsed.at;
      (word == "log" ? log : journal).add(parsed, at);
      continue;
    }
    const auto* const reader = std::ranges::find(kFactReaders, word, &FactReader::word);
    if (reader != kFactReaders.end() && ++facts <= kMostFacts)
      reader->read(report, printable_line(line));
  }
  report.starts = log.starts();
  add_journal(report.starts, journal.starts());
  return report;
}

}  // namespace etcdmon::startup
