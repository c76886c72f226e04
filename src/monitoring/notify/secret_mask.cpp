#include "notify/secret_mask.hpp"

#include <algorithm>
#include <cctype>
#include <utility>
#include <vector>

#include "base/ascii_case.hpp"
#include "base/base64.hpp"
#include "base/printable_text.hpp"
#include "base/trim.hpp"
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

// Such as the value of --retry. It would hide the numbers of an error.
bool is_small_number(std::string_view word) {
  return word.size() <= 2 && word.find_first_not_of("0123456789") == std::string_view::npos;
}

// An IP address is one word.
bool is_whole_word(std::string_view text, std::size_t begin, std::size_t end) {
  const auto is_digit = [text](std::size_t at) {
    return at < text.size() && std::isdigit(static_cast<unsigned char>(text[at])) != 0;
  };
  const auto is_in_word = [&](std::size_t at) {
    return std::isalnum(static_cast<unsigned char>(text[at])) != 0 ||
           (text[at] == '.' && at > 0 && is_digit(at - 1) && is_digit(at + 1));
  };
  return (begin == 0 || !is_in_word(begin - 1)) && (end == text.size() || !is_in_word(end));
}

void mark(std::vector<bool>& is_secret, std::size_t begin, std::size_t size) {
  std::fill_n(is_secret.begin() + static_cast<std::ptrdiff_t>(begin), size, true);
}

// As `curl -v` prints them. A program may have them from a file of its own.
void mark_authorization_headers(std::string_view text, std::vector<bool>& is_secret) {
  constexpr std::string_view kHeader = "authorization: ";
  const auto lower = to_lower(text);
  for (auto at = lower.find(kHeader); at != std::string::npos; at = lower.find(kHeader, at)) {
    at += kHeader.size();
    mark(is_secret, at, std::min(text.find_first_of("\"'\r\n", at), text.size()) - at);
  }
}

// The last lines that one_line() does not shorten. A progress meter ends its lines with \r.
std::string last_lines(std::string_view text) {
  constexpr std::size_t kMaxLength = 200;
  text = trim(text);
  if (text.size() > kMaxLength) {
    const auto first = text.size() - kMaxLength;
    const auto line_break = text.find_first_of("\r\n", first - 1);
    text.remove_prefix(line_break == std::string_view::npos ? first : line_break + 1);
  }
  auto line = printable_line(text);
  const auto are_spaces = [](char a, char b) { return a == ' ' && b == ' '; };
  line.erase(std::ranges::unique(line, are_spaces).begin(), line.end());
  return std::string(trim(line));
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
    const bool is_command = field.name == "command";
    quotes_end_ = quotes_end_ || is_command;
    for (std::size_t i = is_command ? 1 : 0; i < value.children.size(); ++i)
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
    if (part.empty() || is_address || is_option_name(part) || is_small_number(part)) return;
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

std::vector<bool> SecretMask::find_parts(std::string_view text, std::size_t min_length) const {
  std::vector<bool> is_secret(text.size());
  for (const auto& part : parts_) {
    if (part.size() < min_length) continue;
    for (auto at = text.find(part); at != std::string_view::npos; at = text.find(part, at + 1)) {
      if (part.size() >= kDistinctLength || is_whole_word(text, at, at + part.size()))
        mark(is_secret, at, part.size());
    }
  }
  return is_secret;
}

// The encoding of a secret depends on the text before it, so the words are decoded.
void SecretMask::mark_base64(std::string_view text, std::vector<bool>& is_secret) const {
  constexpr std::string_view kAlphabet =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  for (auto at = text.find_first_of(kAlphabet); at != std::string_view::npos;) {
    const auto end = std::min(text.find_first_not_of(kAlphabet, at), text.size());
    const auto plain = decode_base64(text.substr(at, end - at), Base64::kPlain);
    // Ordinary words can be decoded too, but not to text.
    if (plain && end - at >= kDistinctLength && printable_line(*plain) == *plain &&
        std::ranges::count(find_parts(*plain, 1), true) > 0)
      mark(is_secret, at, std::min(text.find_first_not_of('=', end), text.size()) - at);
    at = text.find_first_of(kAlphabet, end);
  }
}

// Secrets may overlap, so all are found before any is replaced.
std::string SecretMask::masked(std::string_view text, std::size_t min_length) const {
  auto is_secret = find_parts(text, min_length);
  mark_base64(text, is_secret);
  mark_authorization_headers(text, is_secret);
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
  const auto whole = masked(std::exchange(outcome.answer, {}), 1);
  const auto answer = quotes_end_ ? last_lines(whole) : one_line(whole);
  if (!answer.empty()) outcome.why += ": " + answer;
  return outcome;
}

std::unique_ptr<Channel> with_mask(std::unique_ptr<Channel> channel, SecretMask mask) {
  return std::make_unique<MaskedChannel>(std::move(channel), std::move(mask));
}

}  // namespace etcdmon::notify
