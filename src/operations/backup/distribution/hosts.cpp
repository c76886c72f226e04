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
  return facts.check_lacks.tls           ? kTls
         : facts.check_lacks.certificate ? kCertificate
                                         : std::string_view();
}

// See inspect/test_host.sh.
std::string rehearsal_arguments(const PlanFacts& facts, const model::MemberEntry& member) {
  if (facts.rehearsal == nullptr) return {};
  auto words = fmt::format(" {} {}", shell_word(member.client_urls.front()),
                           shell_word(facts.voters.size() > 1 ? member.peer_urls.front() : ""));
  for (const auto& url : facts.rehearsal->urls()) words += " " + shell_word(url);
  return words;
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
         stop({data_.require_prepared()}, data_.is_switched()),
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
    const std::vector guards{data_.require_old_data(), data_.require_not_replaced()};
    return ending_with_checks(
        {{.title = "Check that every member has its old data", .commands = on_all(guards)},
         stop(guards, data_.has_nothing_to_undo()),
         {.phase = Phase::kSwitch,
          .title = "Switch every member back to its old data",
          .why = data_.about_rollback(),
          .commands = on_all(
              concatenated({{data_.require_not_replaced(), require_stopped()}, data_.roll_back()}),
              data_.has_nothing_to_undo())},
         start(require(data_.has_nothing_to_undo(), "This member was not switched back.")),
         check_rollback_step(facts_)});
  }

  // A host that the inspection has refused has no record, and nothing is done there.
  std::vector<PlanStep> delete_rehearsed_data() const {
    const auto is_untouched = "! " + data_.is_inspected();
    const auto guard = data_.require_not_replaced();
    const auto has_own_data = fmt::format("{{ [ -e {} ] && ! {} && {}; }}", data_.member(),
                                          data_.is_restored(), data_.has_nothing_to_undo());
    auto copies = delete_copies_step(facts_, facts_.voters);
    for (auto& commands : copies.commands) {
      commands.lines = concatenated({commands.lines,
                                     data_.delete_prepared(),
                                     {"rm -rf " + shell_word(record_on_host(facts_))}});
      commands.done_if = is_untouched;
    }
    const auto deletion =
        concatenated({{guard, fmt::format("{} || {}", has_own_data, require_stopped())},
                      data_.delete_restored()});
    return {{.title = "Check that the data is that of the rehearsal", .commands = on_all({guard})},
            stop({guard}, fmt::format("{} || {}", is_untouched, has_own_data)),
            {.phase = Phase::kSwitch,
             .title = "Delete the restored data",
             .why = "A host that had data before the rehearsal gets it back.",
             .commands = on_all(deletion, is_untouched)},
            {.phase = Phase::kSwitch,
             .title = "Start etcd on the hosts that have data of their own",
             .commands = on_all(procedure_.start, fmt::format("[ ! -d {} ]", data_.member()))},
            std::move(copies)};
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
    const auto script = [this](const model::MemberEntry& member) {
      return std::vector{fmt::format("(set -- {} {} {}{}{}{})", data_.inspection_arguments(facts_),
                                     procedure_.inspected, shell_word(facts_.needed_release),
                                     rehearsal_arguments(facts_, member), procedure_.inspection,
                                     require_usable_check(facts_))};
    };
    return inspection_step(on_all(LinesOfMember(script), data_.is_prepared()));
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

  PlanStep stop(const std::vector<std::string>& guards, const std::string& done_if) const {
    const auto lines = [this, &guards](const model::MemberEntry& member) {
      return concatenated({guards, procedure_.stop(member)});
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
  const HostPlan plan(facts, procedure);
  return facts.rehearsal != nullptr ? plan.delete_rehearsed_data() : plan.rollback();
}

}  // namespace etcdmon::backup
