#include "startup/recording.hpp"

#include <nlohmann/json.hpp>

#include "base/stored_codecs.hpp"
#include "model/stored_member.hpp"

namespace etcdmon::startup {

namespace {

using nlohmann::json;

// Except for those of a member, the keys are optional, so that older recordings stay readable.
struct StartFormat {
  using Json = json;

  static constexpr stored::Codec<Fact, std::optional<bool>> kFact{
      [](const Fact& fact) {
        return fact.is_known() ? std::optional(fact.is_yes()) : std::nullopt;
      },
      [](const std::optional<bool>& is_yes) {
        return is_yes ? Fact(*is_yes, Source::kAnswer) : Fact();
      }};

  static void fields(model::MemberEntry& entry, auto& field) {
    model::member_fields(entry, field, stored::kHexOrNone<MemberId>);
  }

  static void fields(LinkError& error, auto& field) {
    field.optional("fault", error.fault);
    field.optional("url", error.url);
    field.optional("quote", error.quote);
  }

  static void fields_of_port(ClusterAnswer& answer, auto& field) {
    field.optional("url", answer.url);
    field.optional("port", answer.port);
    field.optional("error", answer.error);
    field.optional("cluster", answer.cluster, stored::kHexOrNone<ClusterId>);
    field.optional("members", answer.members);
  }

  static void fields(ClientAnswer& answer, auto& field) {
    fields_of_port(answer, field);
    field.optional("member", answer.member, stored::kHexOrNone<MemberId>);
    field.optional("leader", answer.leader, stored::kHexOrNone<MemberId>);
    field.optional("is_learner", answer.is_learner);
    field.optional("has_quorum", answer.has_quorum);
    field.optional("revision", answer.revision);
    field.optional("keys", answer.keys);
    field.optional("has_v2_keys", answer.has_v2_keys, kFact);
    field.optional("is_guess", answer.is_guess);
    field.optional("missed_revision", answer.missed_revision);
  }

  static void fields(PeerPortAnswer& answer, auto& field) {
    fields_of_port(answer, field);
    field.optional("has_wrong_scheme", answer.has_wrong_scheme);
    field.optional("certificate_faults", answer.certificate_faults);
  }

  static void fields(Site& site, auto& field) {
    field.optional("host", site.host);
    field.optional("name", site.name);
    field.optional("peer_url", site.peer_url);
    field.optional("named_as", site.named_as);
    field.optional("listed_by", site.listed_by, stored::kHexOrNone<ClusterId>);
    field.optional("is_only_address", site.is_only_address);
    field.optional("client", site.client);
    field.optional("peer", site.peer);
    field.optional("report", site.report.text);
    field.optional("unread", site.report.unread);
  }
};

}  // namespace

std::string to_recording(const StartFacts& facts) {
  const json recording{{"at", to_rfc3339(facts.now.value_or(WallTime()))},
                       {"distribution", facts.run_by->name},
                       {"first_endpoint", facts.first_endpoint},
                       {"sites", stored::Writer<StartFormat>::write(facts.sites)}};
  return recording.dump(-1, ' ', false, json::error_handler_t::replace);
}

StartFacts from_recording(std::string_view text) {
  const auto recording = json::parse(text);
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

}  // namespace etcdmon::startup
