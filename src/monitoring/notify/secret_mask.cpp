#include "notify/secret_mask.hpp"

#include <algorithm>
#include <cctype>
#include <utility>
#include <vector>

#include "base/base64.hpp"
#include "base/url.hpp"
#include "net/percent_encoding.hpp"

namespace etcdmon::notify {

namespace {

// A shorter part also occurs inside of ordinary words, so it is masked only as a whole word.
constexpr std::size_t kDistinctLength = 8;

// Of URLs, headers, JSON and shell commands.
constexpr std::string_view kSecretSeparators = " \t\r\n/\\?&=#:@,;|\"'`(){}[]<>";

// "-v" or "--token", but not "-pPASSWORD".
bool is_option_name(std::string_view word) {
  constexpr std::string_view kLetters = "-abcdefghijklmnopqrstuvwxyz";
  return (word.starts_with('-') && word.size() <= 2) ||
         (word.starts_with("--") && word.find_first_not_of(kLetters) == std::string_view::npos);
}

bool is_whole_word(std::string_view text, std::size_t begin, std::size_t end) {
  const auto is_in_word = [text](std::size_t at) {
    return std::isalnum(static_cast<unsigned char>(text[at])) != 0;
  };
  return (begin == 0 || !is_in_word(begin - 1)) && (end == text.size() || !is_in_word(end));
}

class MaskedChannel final : public Channel {
 public:
  MaskedChannel(std::unique_ptr<Channel> channel, SecretMask mask)
      : channel_(std::move(channel)), mask_(std::move(mask)) {}

  Task<Outcome> send(model::Notification notification, Deadline deadline) override {
    auto outcome = co_await channel_->send(std::move(notification), deadline);
    co_return mask_.apply(std::move(outcome));
  }
  Task<Outcome> refresh(std::vector<model::NotifiedAlert> firing, Deadline deadline) override {
    auto outcome = co_await channel_->refresh(std::move(firing), deadline);
    co_return mask_.apply(std::move(outcome));
  }
  std::size_t max_parallel_sends() const override { return channel_->max_parallel_sends(); }
  std::chrono::milliseconds min_send_interval() const override {
    return channel_->min_send_interval();
  }
  std::chrono::milliseconds refresh_interval() const override {
    return channel_->refresh_interval();
  }

 private:
  std::unique_ptr<Channel> channel_;
  SecretMask mask_;
};

}  // namespace

void SecretMask::add_section(const config::Schema& schema, const void* options) {
  std::string user;
  std::string password;
  for (const auto& field : schema.fields()) {
    if (field.shape == config::Field::Shape::kSection)
      add_section(field.nested(), field.section(options, 0));
    if (field.nested != nullptr) continue;
    const auto value = field.to_node(options);
    if (field.name == "username") user = value.text;
    if (field.name == "password") password = value.text;
    if (!field.secret) continue;
    add_secret(value.text);
    // Errors name the program of a command.
    for (std::size_t i = field.name == "command" ? 1 : 0; i < value.children.size(); ++i)
      add_secret(value.children[i].text);
  }
  // As in the header of Basic authentication.
  if (!password.empty()) parts_.insert(encode_base64(user + ":" + password, Base64::kPlain));
}

void SecretMask::add_secret(std::string_view value) {
  const auto url = value.starts_with("http") ? split_url(value) : UrlParts();
  const auto add = [&](std::string_view part) {
    // Errors name the server.
    const bool is_address =
        !url.scheme.empty() && (part == url.scheme || part == url.host || part == url.port);
    if (part.empty() || is_address || is_option_name(part)) return;
    parts_.emplace(part);
    parts_.insert(net::percent_encoded(part));
  };
  add(value);
  while (!value.empty()) {
    const auto part = value.substr(0, value.find_first_of(kSecretSeparators));
    add(part);
    value.remove_prefix(std::min(value.size(), part.size() + 1));
  }
}

// Secrets may overlap, so all are found before any is replaced.
std::string SecretMask::masked(std::string_view text, std::size_t min_length) const {
  std::vector<bool> is_secret(text.size());
  for (const auto& part : parts_) {
    if (part.size() < min_length) continue;
    for (auto at = text.find(part); at != std::string_view::npos; at = text.find(part, at + 1)) {
      if (part.size() >= kDistinctLength || is_whole_word(text, at, at + part.size()))
        std::fill_n(is_secret.begin() + static_cast<std::ptrdiff_t>(at), part.size(), true);
    }
  }
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (!is_secret[i])
      out += text[i];
    else if (i == 0 || !is_secret[i - 1])
      out += "<secret>";
  }
  return out;
}

Outcome SecretMask::apply(Outcome outcome) const {
  // These are our own words, in which the argument "1" must not hide "exit code 1".
  outcome.why = masked(outcome.why, kDistinctLength);
  for (auto& [recipient, reason] : outcome.undelivered) reason = masked(reason, kDistinctLength);
  // Shortening it first could cut a secret in two.
  const auto answer = one_line(masked(std::exchange(outcome.answer, {}), 1));
  if (!answer.empty()) outcome.why += ": " + answer;
  return outcome;
}

std::unique_ptr<Channel> with_mask(std::unique_ptr<Channel> channel, SecretMask mask) {
  return std::make_unique<MaskedChannel>(std::move(channel), std::move(mask));
}

}  // namespace etcdmon::notify
