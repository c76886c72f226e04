// startup/detail/recorded_fields.hpp: the keys under which a recording stores the facts of a
// survey.
#pragma once

#include <optional>

#include <nlohmann/json.hpp>

#include "base/stored_codecs.hpp"
#include "model/stored_member.hpp"
#include "startup/facts.hpp"

namespace etcdmon::startup {

/// Except for those of a member, the keys are optional, so that older recordings stay readable.
struct StartFormat {
  using Json = nlohmann::json;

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

}  // namespace etcdmon::startup
