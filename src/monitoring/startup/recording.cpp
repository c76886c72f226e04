#include "startup/recording.hpp"

#include <type_traits>

#include <nlohmann/json.hpp>

#include "base/rfc3339.hpp"

namespace etcdmon::startup {

namespace {

using nlohmann::json;

// Each lists the fields of its type once, for both directions.

void list_fields(model::MemberEntry& entry, auto& field) {
  field("id", entry.id);
  field("name", entry.name);
  field("peer_urls", entry.peer_urls);
  field("client_urls", entry.client_urls);
  field("learner", entry.learner);
}

void list_fields(LinkError& error, auto& field) {
  field("fault", error.fault);
  field("url", error.url);
  field("quote", error.quote);
}

void list_fields_of_port(ClusterAnswer& answer, auto& field) {
  field("url", answer.url);
  field("port", answer.port);
  field("error", answer.error);
  field("cluster", answer.cluster);
  field("members", answer.members);
}

void list_fields(ClientAnswer& answer, auto& field) {
  list_fields_of_port(answer, field);
  field("member", answer.member);
  field("leader", answer.leader);
  field("is_learner", answer.is_learner);
  field("has_quorum", answer.has_quorum);
  field("revision", answer.revision);
  field("keys", answer.keys);
  field("has_v2_keys", answer.has_v2_keys);
  field("is_guess", answer.is_guess);
  field("missed_revision", answer.missed_revision);
}

void list_fields(PeerPortAnswer& answer, auto& field) {
  list_fields_of_port(answer, field);
  field("has_wrong_scheme", answer.has_wrong_scheme);
  field("certificate_faults", answer.certificate_faults);
}

void list_fields(Site& site, auto& field) {
  field("host", site.host);
  field("name", site.name);
  field("peer_url", site.peer_url);
  field("named_as", site.named_as);
  field("listed_by", site.listed_by);
  field("is_only_address", site.is_only_address);
  field("client", site.client);
  field("peer", site.peer);
  field("report", site.report.text);
  field("unread", site.report.unread);
}

template <class T>
constexpr bool kIsId = std::is_same_v<T, MemberId> || std::is_same_v<T, ClusterId>;
template <class T>
constexpr bool kIsPlain = std::is_scalar_v<T> || std::is_same_v<T, std::string>;

struct FieldWriter {
  json object = json::object();

  template <class T>
  void operator()(const char* name, const T& value) {
    object[name] = write(value);
  }

  template <class T>
  static json write(const T& value) {
    if constexpr (kIsPlain<T>) {
      return value;
    } else if constexpr (kIsId<T>) {
      return to_hex(value);
    } else if constexpr (std::is_same_v<T, Fact>) {
      return value.is_known() ? json(value.is_yes()) : json();
    } else if constexpr (requires { value.has_value(); }) {
      return value ? json(*value) : json();
    } else if constexpr (requires { value.begin(); }) {
      auto items = json::array();
      for (const auto& item : value) items.push_back(write(item));
      return items;
    } else {
      FieldWriter writer;
      T fields = value;  // list_fields() also serves the reader, so it does not take a constant
      list_fields(fields, writer);
      return writer.object;
    }
  }
};

struct FieldReader {
  const json* object;

  template <class T>
  void operator()(const char* name, T& value) const {
    if (object->contains(name) && !object->at(name).is_null()) value = read<T>(object->at(name));
  }

  template <class T>
  static T read(const json& from) {
    if constexpr (kIsPlain<T>) {
      return from.get<T>();
    } else if constexpr (kIsId<T>) {
      return T{parse_hex(from.get<std::string>()).value_or(0)};
    } else if constexpr (std::is_same_v<T, Fact>) {
      return {from.get<bool>(), Source::kAnswer};
    } else if constexpr (requires(T value) { value.has_value(); }) {
      return from.get<typename T::value_type>();
    } else if constexpr (requires(T value) { value.begin(); }) {
      T items;
      for (const auto& item : from) items.push_back(read<typename T::value_type>(item));
      return items;
    } else {
      T value{};
      FieldReader reader{&from};
      list_fields(value, reader);
      return value;
    }
  }
};

}  // namespace

std::string to_recording(const StartFacts& facts) {
  const json recording{{"at", to_rfc3339(facts.now.value_or(WallTime()))},
                       {"distribution", facts.run_by->name},
                       {"first_endpoint", facts.first_endpoint},
                       {"sites", FieldWriter::write(facts.sites)}};
  return recording.dump(-1, ' ', false, json::error_handler_t::replace);
}

StartFacts from_recording(std::string_view text) {
  const auto recording = json::parse(text);
  StartFacts facts{.sites = FieldReader::read<std::vector<Site>>(recording.at("sites")),
                   .run_by = &distribution::find(recording.at("distribution").get<std::string>()),
                   .was_asked = true,
                   .first_endpoint = recording.at("first_endpoint").get<std::string>(),
                   .now = *parse_rfc3339(recording.at("at").get<std::string>())};
  for (auto& site : facts.sites) {
    auto unread = std::move(site.report.unread);
    site.report = read_host_report(site.report.text, *facts.now);
    site.report.unread = std::move(unread);
  }
  return facts;
}

}  // namespace etcdmon::startup
