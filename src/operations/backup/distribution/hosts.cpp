#include "backup/distribution/hosts.hpp"

#include <fmt/format.h>

namespace etcdmon::backup {

namespace {

// For the end of the inspection: only the installation shows how clients must connect.
std::string_view require_usable_check(const PlanFacts& facts) {
  constexpr std::string_view kTls =
      R"sh(case $(setting listen-client-urls) in *http://*) ;; *https://*) refuse 'etcd serves )sh"
      "clients with TLS, so the check of the restored cluster needs certificates. Run restore-plan "
      "again with --endpoints, --cacert, --cert and --key, or with --config.' ;; esac\n";
  // etcd requires a client certificate as soon as it has an authority for them.
  constexpr std::string_view kCertificate =
      R"sh([ -z "$(flag trusted-ca-file)" ] || refuse 'etcd requires a client certificate, so )sh"
      "the check of the restored cluster needs one. Run restore-plan again with --cert and "
      "--key.'\n";
  return facts.lacks_tls ? kTls : facts.lacks_certificate ? kCertificate : std::string_view();
}

class HostPlan {
 public:
  HostPlan(const PlanFacts& facts, const HostProcedure& procedure)
      : facts_(facts), procedure_(procedure), data_(data_on_host(facts)) {}

  std::vector<PlanStep> steps() const {
    auto copy = copy_step(facts_, facts_.voters);
    for (auto& upload : copy.commands.front().uploads) upload.done_if = data_.is_prepared();
    return ending_with_checks(
        {inspect(),
         std::move(copy),
         prepare(),
         stop(data_.require_prepared(), data_.is_switched()),
         {.phase = Phase::kSwitch,
          .title = "Switch every member to the new data",
          .why = data_.about_switch(),
          .commands = on_all(
              concatenated({{data_.require_prepared(), require_stopped()}, data_.switch_data()}),
              data_.is_switched())},
         start(data_.require_switched()),
         check_step(facts_, expected_after_prepare(facts_))});
  }

  std::vector<PlanStep> rollback() const {
    return ending_with_checks(
        {{.title = "Check that every member has its old data",
          .commands = on_all({data_.require_old_data()})},
         stop(data_.require_old_data(), data_.has_nothing_to_undo()),
         {.phase = Phase::kSwitch,
          .title = "Switch every member back to its old data",
          .why = data_.about_rollback(),
          .commands = on_all(concatenated({{require_stopped()}, data_.roll_back()}),
                             data_.has_nothing_to_undo())},
         start(require(data_.has_nothing_to_undo(), "This member was not switched back.")),
         check_rollback_step(facts_)});
  }

 private:
  std::vector<PlanCommands> on_all(const LinesOfMember& lines, const std::string& done_if) const {
    auto all = on_each(facts_.voters, lines);
    for (auto& commands : all) commands.done_if = done_if;
    return all;
  }

  std::vector<PlanCommands> on_all(const std::vector<std::string>& lines,
                                   const std::string& done_if = {}) const {
    return on_all(LinesOfMember([&lines](const model::MemberEntry&) { return lines; }), done_if);
  }

  // In a subshell, so that an error does not end the shell that it is pasted into.
  PlanStep inspect() const {
    const auto script =
        fmt::format("(set -- {} {}{}{})", data_.inspection_arguments(facts_), procedure_.inspected,
                    procedure_.inspection, require_usable_check(facts_));
    return inspection_step(on_all({script}, data_.is_prepared()));
  }

  PlanStep prepare() const {
    const auto& program = procedure_.program;
    const auto lines = [this, &program](const model::MemberEntry& member) {
      return concatenated(
          {{data_.require_inspected(), check_hash(facts_, copy_of(facts_)), data_.require_unused()},
           procedure_.checks,
           {require_release(facts_, program), require_program("flock", "util-linux")},
           data_.delete_prepared(),
           {data_.require_space(facts_.bytes),
            restore_command(facts_, program, member, copy_of(facts_), data_.unfinished())},
           data_.finish_preparing()});
    };
    return {.title = "Prepare the new data on every member",
            .why = "etcd can keep running: this step does not change its data. " +
                   about_revision(facts_, program) + procedure_.about_checks,
            .commands = on_all(LinesOfMember(lines), data_.is_prepared())};
  }

  PlanStep stop(const std::string& guard, const std::string& done_if) const {
    const auto lines = [this, &guard](const model::MemberEntry& member) {
      return concatenated({{guard}, procedure_.stop(member)});
    };
    return {.phase = Phase::kSwitch,
            .title = procedure_.stop_title,
            .why = procedure_.about_stop,
            .commands = on_all(LinesOfMember(lines), done_if)};
  }

  PlanStep start(const std::string& guard) const {
    return {.phase = Phase::kSwitch,
            .title = procedure_.start_title,
            .why = facts_.voters.size() == 1
                       ? ""
                       : "The first members wait for a quorum, so all of them must be started.",
            .commands = on_all(concatenated({{guard}, procedure_.start}))};
  }

  // etcd holds a lock on its database until its process ends.
  std::string require_stopped() const {
    return require(fmt::format("[ ! -e {0} ] || flock -w 60 {0} true", data_.database()),
                   "etcd is still running.");
  }

  std::vector<PlanStep> ending_with_checks(std::vector<PlanStep> steps) const {
    const auto& further = procedure_.further_verification;
    steps.insert(steps.end(), further.begin(), further.end());
    steps.push_back(delete_copies_step(facts_, facts_.voters));
    for (auto& commands : steps.back().commands)
      commands.lines = concatenated({commands.lines, data_.delete_prepared()});
    return steps;
  }

  const PlanFacts& facts_;
  const HostProcedure& procedure_;
  DataDirectory data_;
};

}  // namespace

std::string record_on_host(const PlanFacts& facts) {
  return "/var/lib/etcd-restores/" + facts.token;
}

DataDirectory data_on_host(const PlanFacts& facts) {
  return DataDirectory::recorded_in(record_on_host(facts), facts.token);
}

std::vector<PlanStep> host_steps(const PlanFacts& facts, const HostProcedure& procedure) {
  return HostPlan(facts, procedure).steps();
}

std::vector<PlanStep> host_rollback(const PlanFacts& facts, const HostProcedure& procedure) {
  return HostPlan(facts, procedure).rollback();
}

}  // namespace etcdmon::backup
