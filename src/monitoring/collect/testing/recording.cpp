#include "collect/testing/recording.hpp"

#include <algorithm>
#include <map>
#include <sstream>
#include <stdexcept>

#include <zlib.h>

#include "base/testing/folders.hpp"

namespace etcdmon::collect::test {

namespace {

using Fields = std::map<std::string, std::string>;

std::string read_gzip(const std::string& path) {
  const gzFile file = ::gzopen(path.c_str(), "rb");
  if (file == nullptr) throw std::runtime_error("cannot open " + path);
  std::string text;
  char buffer[16'384];
  int n = 0;
  while ((n = ::gzread(file, buffer, sizeof buffer)) > 0)
    text.append(buffer, static_cast<std::size_t>(n));
  if (::gzclose_r(file) != Z_OK || n < 0 || text.empty())
    throw std::runtime_error("cannot read " + path);
  return text;
}

std::vector<std::string> split(const std::string& text, char by) {
  std::vector<std::string> parts;
  std::istringstream in(text);
  for (std::string part; std::getline(in, part, by);) parts.push_back(part);
  return parts;
}

std::uint64_t number(const Fields& fields, const char* name) {
  const auto found = fields.find(name);
  return found == fields.end() ? 0 : std::stoull(found->second);
}

model::StatusSample to_status(const Fields& fields, SteadyTime at) {
  model::StatusSample sample;
  sample.sent = at - std::chrono::milliseconds(2);
  sample.received = at;
  sample.cluster_id = ClusterId{number(fields, "cluster")};
  sample.member_id = MemberId{number(fields, "member")};
  sample.version = fields.at("version");
  sample.leader = MemberId{number(fields, "leader")};
  sample.raft_term = number(fields, "term");
  sample.raft_index = number(fields, "index");
  sample.raft_applied_index = number(fields, "applied");
  sample.revision = static_cast<std::int64_t>(number(fields, "revision"));
  sample.db_size = number(fields, "size");
  if (fields.contains("in_use")) sample.db_size_in_use = number(fields, "in_use");
  if (fields.contains("quota")) sample.db_size_quota = number(fields, "quota");
  if (fields.contains("storage")) sample.storage_version = fields.at("storage");
  sample.learner = fields.contains("learner");
  if (fields.contains("errors")) {
    sample.errors = split(fields.at("errors"), '|');
    for (auto& error : sample.errors) std::ranges::replace(error, '_', ' ');
  }
  return sample;
}

model::MemberListPtr to_members(const Fields& fields) {
  std::vector<model::MemberEntry> members;
  for (const auto& [id, text] : fields) {
    auto parts = split(text, ',');
    parts.resize(4);
    members.push_back({MemberId{std::stoull(id)}, parts[0], split(parts[2], '|'),
                       split(parts[3], '|'), parts[1] == "learner"});
  }
  std::ranges::sort(members, {}, &model::MemberEntry::id);
  return std::make_shared<const std::vector<model::MemberEntry>>(std::move(members));
}

// Each line has only what changed since the member's previous answer.
class RecordingReader {
 public:
  Recording read(const std::string& text) {
    std::istringstream in(text);
    for (std::string line; std::getline(in, line);) read_line(line);
    finish();
    return std::move(recording_);
  }

 private:
  void read_line(const std::string& line) {
    std::istringstream in(line);
    std::string time;
    std::string member;
    std::string call;
    in >> time >> member;
    if (time == "series") {
      in.ignore();
      std::getline(in, series_[member]);
      return;
    }
    in >> call >> std::ws;
    const auto at = kRecordingStart + std::chrono::duration_cast<Duration>(
                                          std::chrono::duration<double>(std::stod(time)));
    recording_.end = std::max(recording_.end, at);
    if (call == "event") {
      std::getline(in, recording_.events.emplace_back(RecordedEvent{at, {}}).text);
      return;
    }
    auto& fields = last_[member][call];
    bool refused = false;
    for (std::string change; in >> change;) {
      const auto equals = change.find('=');
      refused = equals == std::string::npos;
      if (refused) break;
      const auto name = change.substr(0, equals);
      if (equals + 1 == change.size())
        fields.erase(name);
      else
        fields[name] = change.substr(equals + 1);
    }
    add_answer(member_of(member), call, at, refused ? nullptr : &fields);
  }

  RecordedMember& member_of(const std::string& name) {
    const auto found = std::ranges::find(recording_.members, name, &RecordedMember::name);
    if (found != recording_.members.end()) return *found;
    return recording_.members.emplace_back(RecordedMember{name, {}, {}, {}, {}});
  }

  void add_answer(RecordedMember& member, const std::string& call, SteadyTime at,
                  const Fields* fields) {
    if (call == "status") {
      auto& answer = member.status.emplace_back(at, std::nullopt);
      if (fields) answer.value = to_status(*fields, at);
    } else if (call == "metrics") {
      auto& answer = member.pages.emplace_back(at, std::nullopt);
      if (fields) answer.value = to_page(*fields);
    } else {
      auto& answer = member.members.emplace_back(at, std::nullopt);
      if (fields) answer.value = to_members(*fields);
    }
  }

  std::string to_page(const Fields& fields) const {
    std::string page;
    for (const auto& [number, head] : series_) {
      const auto value = fields.find(number);
      if (value != fields.end()) page.append(head).append(" ").append(value->second).append("\n");
    }
    return page;
  }

  void finish() {
    std::ranges::sort(recording_.members, {}, &RecordedMember::name);
    for (auto& member : recording_.members) {
      const auto& list = **member.members.front().value;
      const auto entry = std::ranges::find(list, member.name, &model::MemberEntry::name);
      member.url = entry->client_urls.front();
    }
    // The members started shortly before.
    const auto& page = *recording_.members.front().pages.front().value;
    const std::string start_time = "\nprocess_start_time_seconds ";
    const double started = std::stod(page.substr(page.find(start_time) + start_time.size()));
    recording_.start_wall = WallTime(std::chrono::seconds(static_cast<std::int64_t>(started) + 3));
  }

  Recording recording_;
  std::map<std::string, std::string> series_;                  ///< by number
  std::map<std::string, std::map<std::string, Fields>> last_;  ///< by member and call
};

}  // namespace

SteadyTime Recording::time_of(std::string_view text) const {
  for (const auto& event : events) {
    if (event.text.find(text) != std::string::npos) return event.at;
  }
  throw std::runtime_error("no event " + std::string(text));
}

Recording load_recording(const std::string& name) {
  return RecordingReader().read(
      read_gzip(testing_folders::source() + "/tests/data/recordings/" + name + ".txt.gz"));
}

}  // namespace etcdmon::collect::test
