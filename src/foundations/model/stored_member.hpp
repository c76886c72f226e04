// model/stored_member.hpp: the stored fields of a member; see base/stored_fields.hpp.
#pragma once

#include <string>
#include <vector>

#include "base/stored_codecs.hpp"
#include "model/member.hpp"

namespace etcdmon::model {

/// `id_codec` decides whether an invalid ID is an error.
void member_fields(MemberEntry& member, auto& field, const auto& id_codec) {
  using Urls = std::vector<std::string>;
  using SharedUrls = SharedList<std::string>;
  constexpr stored::Codec<SharedUrls, Urls> kUrls{
      [](const SharedUrls& urls) { return Urls(urls.begin(), urls.end()); },
      [](const Urls& urls) { return SharedUrls(urls); }};
  field("id", member.id, id_codec);
  field("name", member.name);
  field("peer_urls", member.peer_urls, kUrls);
  field("client_urls", member.client_urls, kUrls);
  field("learner", member.learner);
}

}  // namespace etcdmon::model
