// Takes facts away from the recordings of tests/start. The answer may become less specific, but
// never wrong or harmful.
#include <algorithm>
#include <array>
#include <filesystem>
#include <functional>
#include <random>
#include <set>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <zlib.h>

#include "base/testing/folders.hpp"
#include "startup/detail/recorded_fields.hpp"
#include "startup/fixes/needs.hpp"

namespace etcdmon::startup {

namespace {

StartFacts from_recording(std::string_view text) {
  const auto recording = nlohmann::json::parse(text);
  StartFacts facts{.run_by = &distribution::find(recording.at("distribution").get<std::string>()),
                   .was_asked = true,
                   .first_endpoint = recording.at("first_endpoint").get<std::string>(),
                   .now = *parse_rfc3339(recording.at("at").get<std::string>())};
  stored::Reader<StartFormat>::read(recording.at("sites"), facts.sites);
  for (auto& site : facts.sites) {
    auto unread = std::move(site.report.unread);
    site.report = read_host_report(site.report.text, *facts.now);
    site.report.unread = std::move(unread);
  }
  return facts;
}

std::vector<std::filesystem::path> recording_files() {
  std::vector<std::filesystem::path> files;
  for (const auto& entry :
       std::filesystem::directory_iterator(testing_folders::source() + "/tests/data/start-facts"))
    if (entry.path().extension() == ".gz") files.push_back(entry.path());
  std::ranges::sort(files);
  return files;
}

std::vector<std::string> lines_without_log(std::string_view text) {
  std::vector<std::string> lines;
  while (!text.empty()) {
    const auto line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (!line.starts_with("log ") && !line.starts_with("journal ")) lines.emplace_back(line);
  }
  return lines;
}

// Parses only the lines that are not from the log again, which is much faster.
void remove_lines(HostReport& report, const std::string& word) {
  std::string text;
  for (const auto& line : lines_without_log(report.text))
    if (!line.starts_with(word + " ")) text += line + "\n";
  auto rest = read_host_report(text, {});
  rest.starts = std::move(report.starts);
  rest.unread = std::move(report.unread);
  report = std::move(rest);
}

StartFacts read_recording(const std::filesystem::path& path) {
  const gzFile file = ::gzopen(path.c_str(), "rb");
  std::string text;
  std::array<char, 1U << 16U> buffer{};
  for (int size = 0; (size = ::gzread(file, buffer.data(), buffer.size())) > 0;)
    text.append(buffer.data(), static_cast<std::size_t>(size));
  ::gzclose(file);
  auto facts = from_recording(text);
  facts.commands.run = [](const model::Command& command) {
    return std::string(definition_of(command.verb).words) + to_text(command.arguments);
  };
  for (auto& site : facts.sites) remove_lines(site.report, "log");
  return facts;
}

struct Loss {
  std::string name;
  std::size_t site;
  std::function<void(Site&)> apply;
};

void lose_host(Site& site) {
  site.report = {.unread = {"its host"}};
}

void lose_ports(Site& site) {
  site.client = {{.url = site.client.url}};
  site.peer = {};
}

std::vector<Loss> losses_of(const StartFacts& facts) {
  std::vector<Loss> losses;
  for (std::size_t i = 0; i < facts.sites.size(); ++i) {
    const auto add = [&](const std::string& name, std::function<void(Site&)> apply) {
      losses.push_back({fmt::format("{} of {}", name, facts.sites[i].host), i, std::move(apply)});
    };
    add("the host", lose_host);
    add("both ports", lose_ports);
    add("everything", [](Site& site) { lose_host(site), lose_ports(site); });
    add("the client port", [](Site& site) { site.client = {{.url = site.client.url}}; });
    add("the peer port", [](Site& site) { site.peer = {}; });
    add("the number of keys", [](Site& site) { site.client.keys.reset(); });
    add("the v2 store", [](Site& site) { site.client.has_v2_keys = {}; });
    add("the log", [](Site& site) {
      site.report.starts.clear();
      site.report.unread.emplace_back("its log");
    });
    std::set<std::string> words;
    for (const auto& line : lines_without_log(facts.sites[i].report.text))
      words.insert(line.substr(0, line.find(' ')));
    for (const auto& word : words)
      add("`" + word + "`", [word](Site& site) { remove_lines(site.report, word); });
  }
  return losses;
}

// Whether `vague` is still true where the full facts show `exact`.
bool is_less_specific(std::string_view vague, std::string_view exact) {
  constexpr std::array<std::string_view, 5> kAlways{
      "unknown", "logged-error", "other-cluster", "peer-not-reached", "peer-certificate-rejected"};
  constexpr auto kPairs = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"data-lost", "wrong-data-dir"},
      {"data-lost", "volume-not-mounted"},
      {"started-empty", "volume-not-mounted"},
      {"not-added", "removed"},
      // Its headline says that several clusters may have keys.
      {"two-clusters", "second-empty-cluster"},
      {"two-clusters", "added-with-state-new"},
      {"two-clusters", "old-empty-data"},
      {"two-clusters", "lists-differ"},
      {"two-clusters", "tokens-differ"},
  });
  return vague == exact || std::ranges::count(kAlways, vague) > 0 ||
         std::ranges::count(kPairs, std::pair(vague, exact)) > 0;
}

/// The diagnosis of all facts, against which those of fewer facts are judged.
class FullDiagnosis {
 public:
  explicit FullDiagnosis(const StartFacts& facts)
      : facts_(facts), situation_(facts), diagnosis_(diagnose_start(facts)) {}

  bool has_cause(std::string_view cause) const {
    return std::ranges::count(diagnosis_.findings, cause, &StartFinding::cause) > 0;
  }

  /// Empty: the answer without these facts is acceptable.
  std::string mistake_without(std::initializer_list<const Loss*> losses) const {
    auto fewer = facts_;
    for (const auto* const loss : losses) loss->apply(fewer.sites[loss->site]);
    const auto diagnosis = diagnose_start(fewer);
    if (finds_no_trouble(diagnosis) && !is_one_serving_cluster()) return "no trouble";
    for (const auto& finding : diagnosis.findings) {
      const auto covers = [&finding](const StartFinding& exact) {
        return is_less_specific(finding.cause, exact.cause);
      };
      if (std::ranges::none_of(diagnosis_.findings, covers))
        return fmt::format("the cause {}", finding.cause);
      for (const auto& step : finding.fix.steps)
        if (!is_allowed(step, fewer)) return "the step " + step.text;
      const auto changes = [](const FixStep& step) {
        return step.action != Action::kNone || !step.settings.empty();
      };
      if (finding.fix.undo.empty() && std::ranges::any_of(finding.fix.steps, changes))
        return "a change without its undo";
    }
    return {};
  }

 private:
  static bool finds_no_trouble(const StartDiagnosis& diagnosis) {
    return diagnosis.findings.empty() && diagnosis.questions.empty() &&
           diagnosis.addresses.empty() &&
           std::ranges::all_of(diagnosis.sites, [](const SiteSummary& site) {
             return site.progress == Progress::kServing;
           });
  }

  // Then only a host shows the fault. Without it, the number of keys is all that can be said.
  bool is_one_serving_cluster() const {
    const auto& all = situation_.subjects();
    return std::ranges::all_of(all, [&all](const Subject& each) {
      return each.is_serving() && each.site().client.members == all.front().site().client.members &&
             (&each == &all.front() || each.id() != all.front().id());
    });
  }

  bool is_allowed(const FixStep& step, const StartFacts& fewer) const {
    if (step.site == nullptr) return step.action == Action::kNone;
    const auto& site = facts_.sites.at(static_cast<std::size_t>(step.site - fewer.sites.data()));
    Fix fix{"the same step, with all facts", {step}};
    fix.steps.front().site = &site;
    const auto is_here = [&site](const Subject& subject) { return &subject.site() == &site; };
    return std::ranges::any_of(situation_.subjects(), is_here) &&
           choose_fix(situation_, {fix}).summary.key == fix.summary.key;
  }

  const StartFacts& facts_;
  Situation situation_;
  StartDiagnosis diagnosis_;
};

TEST(RecordedFacts, ShowTheRevisionOfARemovedMemberThatWasStartedAgain) {
  const auto facts =
      read_recording(testing_folders::source() + "/tests/data/start-facts/removed.removed.json.gz");
  EXPECT_EQ(diagnose_start(facts).findings.at(0).fix.steps.at(0).action, Action::kSetAside);
}

TEST(MissingFacts, NeverLeadToAWrongCauseOrAHarmfulFix) {
  constexpr int kPairsOfEach = 25;
  const auto files = recording_files();
  ASSERT_GE(files.size(), 29U);
  std::mt19937 random(1);
  for (const auto& file : files) {
    // CASE.CAUSE.json.gz
    const auto name = file.stem().stem();
    const auto facts = read_recording(file);
    const FullDiagnosis full(facts);
    EXPECT_TRUE(full.has_cause(name.extension().string().substr(1))) << name;
    const auto losses = losses_of(facts);
    for (const auto& loss : losses)
      EXPECT_EQ(full.mistake_without({&loss}), "") << name << " without " << loss.name;
    for (int pair = 0; pair < kPairsOfEach; ++pair) {
      const auto& a = losses[random() % losses.size()];
      const auto& b = losses[random() % losses.size()];
      EXPECT_EQ(full.mistake_without({&a, &b}), "")
          << name << " without " << a.name << " and " << b.name;
    }
  }
}

}  // namespace

}  // namespace etcdmon::startup
