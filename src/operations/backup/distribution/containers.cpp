// Members in containers without a shell. All commands run on the machine that has the backup.
#include <optional>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "backup/distribution/common_steps.hpp"
#include "backup/distribution/data_directory.hpp"
#include "base/ids.hpp"
#include "distribution/inspect/scripts.hpp"
#include "net/endpoint.hpp"

namespace etcdmon::backup {

namespace {

using Lines = std::vector<std::string>;

// The root of the helper may be read-only.
constexpr std::string_view kRecordsInHelper = "/dev/shm/";

// A container is known by its host name. A single member often has etcd's default peer URL, with
// `localhost`, and peers may use IP addresses.
std::string container_name(const model::MemberEntry& member) {
  for (const auto* const urls : {&member.peer_urls, &member.client_urls}) {
    for (const auto& url : *urls) {
      const auto endpoint = net::parse_endpoint(url);
      if (!endpoint || net::is_loopback(endpoint->host)) continue;
      const auto& host = endpoint->host;
      const bool is_address = host.find(':') != std::string::npos ||
                              host.find_first_not_of("0123456789.") == std::string::npos;
      if (!is_address) return host;
    }
  }
  return member.name;
}

// What a switch changes in a volume besides etcd's data.
// These are lines for the shell of BusyBox. Each may be interrupted and run again.

// etcd refuses a data directory that has both `member` and `proxy`. With `proxy` alone, 3.6 and
// later exit too, and earlier releases fail to create the directory of a v2 proxy in its place.
constexpr std::string_view kBlockingFile = "proxy";

// Makes etcd exit when it starts, before it opens any data, since a controller may start a
// container at any time. An etcd that already runs is not affected.
std::string block_start(const DataDirectory& data) {
  return "touch " + data.file(kBlockingFile);
}

std::string unblock_start(const DataDirectory& data) {
  return "rm -f " + data.file(kBlockingFile);
}

// Keeps the block between two renames, where etcd would start a new, empty cluster.
std::string unblock_if_complete(const DataDirectory& data) {
  return fmt::format("[ ! -d {} ] || {}", data.member(), unblock_start(data));
}

// Fails if an etcd has the database open, even in a container that the plan does not know.
// Debian's BusyBox lacks flock. NFS grants only shared locks on a file that is open for reading.
std::string require_unlocked(const DataDirectory& data) {
  return require(
      fmt::format("[ ! -e {0} ] || ! command -v flock >/dev/null || flock -s -n {0} true",
                  data.database()),
      "etcd is still running: its database is locked.");
}

// Bitnami's images keep the member's ID in the file `member_id`, and exit if the cluster does not
// know that ID. This follows the switch: it keeps the file with the old data, and writes the new
// ID. If that is unknown, the file is removed, and the image starts etcd without using an ID.
// The copies keep the owner and the mode, and get their names only when they are complete.
Lines store_member_id(const DataDirectory& data, std::optional<MemberId> restored) {
  const auto file = data.file("member_id");
  const auto draft = data.file("member_id.new");
  const auto keep = fmt::format(
      "[ ! -s {0} ] || [ ! -d {2} ] || [ -e {2}/member_id ] || {{ cp -p {0} {1} && sync {1} && mv "
      "{1} {2}/member_id; }}",
      file, draft, data.old_data());
  if (!restored) return {keep, "rm -f " + file};
  // An image may create the file after the first start. It then has the new ID already.
  const auto is_current = fmt::format("grep -qsx {} {}", to_hex(*restored), file);
  return {fmt::format("{} || {}", is_current, keep),
          fmt::format("{0} || [ ! -s {1} ] || {{ cp -p {1} {2} && echo {3} >{2} && sync {2} && mv "
                      "{2} {1}; }}",
                      is_current, file, draft, to_hex(*restored))};
}

// Follows the renames of a rollback.
Lines bring_back_member_id(const DataDirectory& data, std::optional<MemberId> restored) {
  const auto file = data.file("member_id");
  std::vector lines{
      fmt::format("[ ! -e {0} ] || mv -f {0} {1}", data.file("member/member_id"), file),
      "rm -f " + data.file("member_id.new")};
  if (restored)
    lines.push_back(fmt::format("! grep -qsx {0} {1} || rm {1}", to_hex(*restored), file));
  return lines;
}

class ContainerPlan {
 public:
  explicit ContainerPlan(const PlanFacts& facts)
      : facts_(facts),
        containers_(*facts.run_by->containers),
        data_(
            DataDirectory::recorded_in(std::string(kRecordsInHelper) + facts.token, facts.token)) {
    for (const auto& voter : facts.voters)
      members_.push_back(
          {{.name = voter.name, .host = container_name(voter)}, facts.voters.size() == 1});
  }

  std::vector<PlanStep> steps() const {
    return {inspect(),
            prepare(),
            while_stopped(
                {.title = "Stop all members, and switch them to the new data",
                 .why = (facts_.spares_old_hosts ? "" : "Stop the cluster's clients first. ") +
                        data_.about_switch()},
                {data_.require_prepared()}, data_.switch_data(), data_.is_switched()),
            start(data_.require_switched(),
                  [this](const model::MemberEntry& voter) {
                    return store_member_id(data_, restored_id(facts_, voter));
                  }),
            check_step(facts_, expected_after_prepare(facts_)),
            clean_up()};
  }

  std::vector<PlanStep> rollback() const {
    return {inspect(),
            {.title = "Check that every member has its old data",
             .commands = {{.lines = in_all_volumes(
                               {data_.require_old_data(), data_.require_not_replaced()})}}},
            while_stopped({.title = "Stop all members, and switch them back to their old data",
                           .why = data_.about_rollback()},
                          {data_.require_old_data(), data_.require_not_replaced()},
                          data_.roll_back(), data_.has_nothing_to_undo()),
            start(require(data_.has_nothing_to_undo(), "This member was not switched back."),
                  [this](const model::MemberEntry& voter) {
                    return bring_back_member_id(data_, restored_id(facts_, voter));
                  }),
            check_rollback_step(facts_),
            clean_up()};
  }

 private:
  // During the switch, only the helpers exist, and they keep their records.
  PlanStep inspect() const {
    auto lines = containers_.check_all(members_);
    lines.push_back(
        fmt::format("inspect=$(cat <<'END'{}END\n)", distribution::inspect::container()));
    for (const auto& member : members_) {
      const auto run = fmt::format(
          R"(printf '%s\n' "$settings" | {} env RESTORE_DATA_DIR="${{RESTORE_DATA_DIR-}}" RESTORE_WAL_DIR="${{RESTORE_WAL_DIR-}}" )"
          R"(sh -c "$inspect" inspect {})",
          containers_.in_helper(member), data_.inspection_arguments(facts_));
      const auto first_time =
          concatenated({containers_.start_helper(member),
                        {fmt::format("settings=$({})", containers_.print_settings(member)),
                         require(run, "The error occurred on " + member.name + ".")}});
      lines.push_back(fmt::format("{} || {{\n{}; }}", holds(member, "true"),
                                  fmt::join(as_one_command(first_time), "\n")));
    }
    return inspection_step({{.lines = std::move(lines)}});
  }

  PlanStep prepare() const {
    const std::string program = is_before(facts_.etcd_version, 5) ? "etcdctl" : "etcdutl";
    PlanStep step{.title = "Prepare the new data in the volume of every member",
                  .why =
                      "etcd can keep running: this step does not change its data. A busybox "
                      "container writes to each volume. " +
                      about_revision(facts_, program)};
    if (!facts_.download.empty()) step.commands.push_back({.lines = {facts_.download}});
    for (std::size_t i = 0; i < members_.size(); ++i) {
      const auto& member = members_[i];
      Lines lines{
          check_hash(facts_, facts_.snapshot),
          require_program(program, "etcd " + facts_.etcd_version), require_release(facts_, program),
          "rm -rf " + local_data(),
          restore_command(facts_, program, facts_.voters[i], facts_.snapshot, local_data())};
      lines.push_back(
          fmt::format("tar -C {} -c member | {}", local_data(), in_volume(member, receive_data())));
      lines.push_back("rm -rf " + local_data());
      step.commands.push_back(
          {.lines = std::move(lines), .done_if = holds(member, data_.is_prepared())});
    }
    return step;
  }

  Lines receive_data() const {
    const auto unfinished = data_.unfinished();
    return concatenated({{data_.require_unused()},
                         data_.delete_prepared(),
                         {data_.require_space(facts_.bytes), "mkdir " + unfinished,
                          fmt::format("tar -C {} -xo", unfinished),
                          fmt::format("test -s {}/member/snap/db", unfinished)},
                         data_.finish_preparing()});
  }

  // One block, so that no data is moved unless all members have stopped.
  PlanStep while_stopped(PlanStep step, const Lines& guards, const Lines& renames,
                         const std::string& done_if) const {
    auto lines = concatenated({in_all_volumes(guards), stop_and_keep_stopped(),
                               in_all_volumes(concatenated({{require_unlocked(data_)}, renames}))});
    Lines conditions;
    for (const auto& member : members_) conditions.push_back(holds(member, done_if));
    step.phase = Phase::kSwitch;
    step.commands = {
        {.lines = std::move(lines), .done_if = fmt::format("{}", fmt::join(conditions, " && "))}};
    return step;
  }

  // The members are checked after they are blocked, so the check also holds during the renames. If
  // it fails, they are unblocked: an etcd that runs would otherwise fail at its next restart.
  Lines stop_and_keep_stopped() const {
    auto lines = concatenated({containers_.stop_all(members_),
                               in_all_volumes({block_start(data_)}),
                               {containers_.are_stopped(members_)},
                               in_all_volumes({require_unlocked(data_)})});
    Lines on_failure;
    for (const auto& member : members_)
      on_failure.push_back(without_input(member, {unblock_if_complete(data_)}) + " || true");
    const auto message =
        fmt::format("Could not keep all members stopped, so no data was moved in this run. {}",
                    containers_.what_to_pause);
    return {fmt::format("{{\n{}\n}} || {{\n{}\necho {} >&2; false; }}",
                        fmt::join(as_one_command(lines), "\n"), fmt::join(on_failure, "\n"),
                        shell_word(message))};
  }

  // Scripts never skip this step, so `finish` also runs if the renames were done by an earlier run.
  PlanStep start(const std::string& guard, const LinesOfMember& finish) const {
    auto lines = in_all_volumes({guard});
    for (std::size_t i = 0; i < members_.size(); ++i) {
      lines.push_back(naming_member(
          members_[i], concatenated({finish(facts_.voters[i]), {unblock_start(data_)}})));
    }
    lines.push_back(containers_.start_all(members_));
    return {.phase = Phase::kSwitch,
            .title = "Start all members",
            .commands = {{.lines = std::move(lines)}}};
  }

  PlanStep clean_up() const {
    PlanStep step{.phase = Phase::kCleanUp,
                  .title = "Remove the containers that wrote to the volumes",
                  .commands = {{.lines = {"rm -rf " + local_data()}}}};
    for (const auto& member : members_) {
      step.commands.push_back(
          {.lines = {fmt::format("! {} || {}", holds(member, "true"),
                                 without_input(member, data_.delete_prepared())),
                     containers_.remove_helper(member)}});
    }
    return step;
  }

  std::string local_data() const { return shell_word("/var/tmp/" + facts_.token); }

  std::string in_volume(const distribution::Container& member, Lines lines) const {
    lines.insert(lines.begin(), data_.require_inspected());
    return fmt::format("{} sh -c {}", containers_.in_helper(member),
                       shell_word(fmt::format("{}", fmt::join(as_one_command(lines), " "))));
  }

  // The command would otherwise read the rest of a pasted block.
  std::string without_input(const distribution::Container& member, Lines lines) const {
    return in_volume(member, std::move(lines)) + " </dev/null";
  }

  // Also false if the helper does not exist, or has no record.
  std::string holds(const distribution::Container& member, const std::string& condition) const {
    return without_input(member, {condition}) + " 2>/dev/null";
  }

  std::string naming_member(const distribution::Container& member, const Lines& lines) const {
    return require(without_input(member, lines), "The error occurred on " + member.name + ".");
  }

  Lines in_all_volumes(const Lines& lines) const {
    Lines all;
    for (const auto& member : members_) all.push_back(naming_member(member, lines));
    return all;
  }

  const PlanFacts& facts_;
  const distribution::Containers& containers_;
  DataDirectory data_;
  std::vector<distribution::Container> members_;
};

}  // namespace

PlanSteps container_steps(const PlanFacts& facts) {
  return ContainerPlan(facts).steps();
}

std::vector<PlanStep> container_rollback(const PlanFacts& facts) {
  return ContainerPlan(facts).rollback();
}

}  // namespace etcdmon::backup
