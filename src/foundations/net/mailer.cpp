#include "net/mailer.hpp"

#include <algorithm>
#include <chrono>
#include <future>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "base/base64.hpp"
#include "base/printable_text.hpp"
#include "net/detail/curl_thread.hpp"
#include "net/percent_encoding.hpp"
#include "os/machine.hpp"

namespace etcdmon::net {

namespace {

// libcurl would greet with the first label only, which strict servers reject. A slow name server
// must not delay the other transfers or the end of the process, so the lookup has its own thread.
std::string name_for_greeting() {
  constexpr std::chrono::milliseconds kLookupWithin{500};
  static const auto& lookup =
      *new std::shared_future<std::string>(std::async(std::launch::async, os::full_host_name));
  return lookup.wait_for(kLookupWithin) == std::future_status::ready ? lookup.get()
                                                                     : os::host_name();
}

// Runs on the curl thread; the closure owns the data that it refers to.
void prepare(const Mail& mail, detail::Transfer& transfer, CURL* handle) {
  const bool implicit = mail.security == SmtpSecurity::kImplicit;
  const auto host =
      mail.server.find(':') == std::string::npos ? mail.server : fmt::format("[{}]", mail.server);
  const auto hello = mail.hello.empty() ? percent_encoded(name_for_greeting()) : mail.hello;
  const auto url =
      fmt::format("{}://{}:{}/{}", implicit ? "smtps" : "smtp", host, mail.port, hello);
  detail::set_option(handle, CURLOPT_URL, url.c_str());
  detail::set_option(handle, CURLOPT_PROTOCOLS_STR, "smtp,smtps");
  if (mail.security != SmtpSecurity::kNone)
    detail::set_option(handle, CURLOPT_USE_SSL, static_cast<long>(CURLUSESSL_ALL));
  detail::set_authorities(handle, mail.tls.ca_file);
  if (mail.tls.insecure_skip_verify) {
    detail::set_option(handle, CURLOPT_SSL_VERIFYPEER, 0L);
    detail::set_option(handle, CURLOPT_SSL_VERIFYHOST, 0L);
  }
  if (!mail.user.empty()) {
    detail::set_option(handle, CURLOPT_USERNAME, mail.user.c_str());
    if (mail.access_token.empty())
      detail::set_option(handle, CURLOPT_PASSWORD, mail.password.reveal().c_str());
    else
      detail::set_option(handle, CURLOPT_XOAUTH2_BEARER, mail.access_token.reveal().c_str());
    const auto wanted = mail.auth.empty() ? std::string() : fmt::format("AUTH={}", mail.auth);
    if (!wanted.empty()) detail::set_option(handle, CURLOPT_LOGIN_OPTIONS, wanted.c_str());
  }
  detail::set_option(handle, CURLOPT_MAIL_FROM, fmt::format("<{}>", mail.from).c_str());
  for (const auto& receiver : mail.to) {
    transfer.recipients =
        detail::curl().slist_append(transfer.recipients, fmt::format("<{}>", receiver).c_str());
  }
  detail::set_option(handle, CURLOPT_MAIL_RCPT, transfer.recipients);
  detail::set_option(handle, CURLOPT_UPLOAD, 1L);
  detail::set_option(handle, CURLOPT_INFILESIZE_LARGE,
                     static_cast<curl_off_t>(transfer.sent.size()));
}

// Whether the reply has a piece of the secret, as it is or as the login mechanisms encode it.
bool quotes_login(std::string_view reply, const Mail& mail) {
  constexpr std::size_t kPiece = 8;
  const auto& secret = (mail.access_token.empty() ? mail.password : mail.access_token).reveal();
  if (secret.empty()) return false;
  std::vector<std::string> forms{secret};
  // Base64 depends on the position in a group of three bytes. The characters that also depend on
  // the neighbours of the secret are left out.
  for (std::size_t before = 0; before < 3; ++before) {
    const auto encoded = encode_base64(std::string(before, ' ') + secret, Base64::kPlain);
    const auto begin = (before * 4 + 2) / 3;
    const auto end = (before + secret.size()) * 4 / 3;
    if (end > begin) forms.push_back(encoded.substr(begin, end - begin));
  }
  return std::ranges::any_of(forms, [&](std::string_view form) {
    const auto size = std::min(kPiece, form.size());
    for (std::size_t at = 0; at + size <= form.size(); ++at)
      if (reply.find(form.substr(at, size)) != std::string_view::npos) return true;
    return false;
  });
}

std::string refusal_text(const detail::Transfer& transfer, const std::string& doing,
                         const Mail& mail, const MailReply& reply) {
  const bool is_login = reply.error.code == ErrorCode::kUnauthenticated;
  // libcurl reports a refusal also if it has tried no mechanism.
  if (is_login && reply.code < 300) {
    return fmt::format("{}: the server does not offer {}", doing,
                       mail.auth.empty() ? "password authentication"
                                         : "the authentication mechanism " + mail.auth);
  }
  // With XOAUTH2, many servers send their reason as a further challenge, at which libcurl stops.
  const bool is_challenge = is_login && reply.code == 334 && transfer.smtp_refusal.size() > 4;
  if (reply.code < 400 && !is_challenge) return reply.error.message;
  const auto reason =
      is_challenge ? decode_base64(transfer.smtp_refusal.substr(4), Base64::kPadded).value_or("")
                   : transfer.smtp_refusal;
  if (reason.empty() || (is_login && quotes_login(reason, mail)))
    return fmt::format("{} (the server said {})", reply.error.message, reply.code);
  constexpr std::size_t kMaxText = 400;
  const auto text = printable_line(std::string_view(reason).substr(0, kMaxText));
  return fmt::format("{}: {}: {}", doing, is_login ? "login refused" : "the server refused it",
                     text);
}

}  // namespace

Task<MailReply> Mailer::send(Mail mail, Deadline deadline) {
  const auto doing = fmt::format("mail via {}:{}", mail.server, mail.port);
  const auto transfer = std::make_shared<detail::Transfer>();
  transfer->deadline = deadline;
  transfer->sent = std::move(mail.message);
  const auto held = std::make_shared<const Mail>(std::move(mail));
  transfer->prepare = [held, fresh_connection = steps_ != nullptr](detail::Transfer& self,
                                                                   CURL* handle) {
    prepare(*held, self, handle);
    if (fresh_connection) detail::set_option(handle, CURLOPT_FRESH_CONNECT, 1L);
  };
  co_await outbound_.thread().run(transfer);
  MailReply reply{.code = static_cast<int>(transfer->status), .ok = transfer->code == CURLE_OK};
  if (!reply.ok) {
    reply.error = detail::curl_error(*transfer, doing);
    reply.error.message = refusal_text(*transfer, doing, *held, reply);
  }
  if (steps_ != nullptr) {
    detail::append_steps(*steps_, *transfer,
                         {.doing = doing,
                          .logs_in = !held->user.empty(),
                          .answer = fmt::format("SMTP {}: accepted", reply.code),
                          .failure = reply.ok ? std::string() : reply.error.message});
  }
  co_return reply;
}

}  // namespace etcdmon::net
