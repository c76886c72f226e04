// The HTTP server behind TLS.
#include <array>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "net/http_server.hpp"
#include "net/stream.hpp"
#include "net/testing/loop.hpp"
#include "net/testing/tls_peer.hpp"

namespace etcdmon::net {
namespace {

using namespace std::chrono_literals;
using test::in;
using test::run;
using testing::AllOf;
using testing::EndsWith;
using testing::HasSubstr;
using testing::StartsWith;

// The result of one client.
struct Talk {
  std::string received;
  std::string server;  // name in the server's certificate
};

// The client's name in its certificate.
Task<Response> say_who(const Request& request) {
  Response response;
  response.content_type = "text/plain";
  response.body = "[" + request.certificate_name + "]";
  co_return response;
}

Task<Talk> talk(Executor executor, ConnectOptions options, std::string request) {
  Resolver resolver(executor);
  Talk talk;
  auto stream = co_await Stream::connect(resolver, std::move(options), in(5s));
  if (!stream) co_return Talk{stream.error().message, ""};
  if ((*stream)->is_tls()) talk.server = (*stream)->peer_certificates().front().subject;
  const auto sent = co_await (*stream)->write_all(std::as_bytes(std::span(request)));
  if (!sent) co_return Talk{sent.error().message, talk.server};
  std::array<std::byte, 4096> buffer;
  while (true) {
    const auto count = co_await (*stream)->read_some(buffer);
    if (!count) talk.received += count.error().message;
    if (!count || *count == 0) co_return talk;
    talk.received.append(reinterpret_cast<const char*>(buffer.data()), *count);
  }
}

class HttpsServer : public testing::Test {
 protected:
  void start(TlsServerOptions tls = {}, std::chrono::milliseconds header_timeout = 10s) {
    const auto identity = authority_.issue({.name = "monitor"});
    tls.cert_file = folder_.write("server.pem", identity.cert_pem);
    tls.key_file = folder_.write("server.key", identity.key_pem);
    auto context = TlsServerContext::make(tls);
    ASSERT_TRUE(context) << context.error().message;
    HttpServerOptions options;
    options.host = "127.0.0.1";
    options.port = 0;
    options.header_timeout = header_timeout;
    options.sweep_interval = 5ms;
    options.headers = {{"Strict-Transport-Security", "max-age=60"}};
    options.tls = *context;
    auto server = HttpServer::listen(loop_.get_executor(), options, say_who, {});
    ASSERT_TRUE(server) << server.error().message;
    server_ = *std::move(server);
    server_->start();
  }

  ConnectOptions to_server(const test::Identity* client = nullptr) {
    TlsOptions tls{.ca_file = folder_.write("ca.pem", authority_.pem())};
    if (client != nullptr) {
      // Each client has its own files, since a context reads them again after they have changed.
      const auto name = "client-" + std::to_string(++clients_);
      tls.cert_file = folder_.write(name + ".pem", client->cert_pem);
      tls.key_file = folder_.write(name + ".key", client->key_pem);
    }
    auto context = TlsContext::client(tls);
    EXPECT_TRUE(context) << context.error().message;
    return {.endpoint = {.tls = true, .host = "127.0.0.1", .port = server_->port()},
            .tls = *context,
            .alpn = {"http/1.1"},
            .alpn_required = true};
  }

  // Runs several clients one after the other, then stops the server.
  std::vector<Talk> ask(
      std::vector<ConnectOptions> clients,
      std::string request = "GET / HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n") {
    return run(loop_, all(std::move(clients), std::move(request)));
  }
  Task<std::vector<Talk>> all(std::vector<ConnectOptions> clients, std::string request) {
    std::vector<Talk> talks;
    for (auto& client : clients)
      talks.push_back(co_await talk(loop_.get_executor(), std::move(client), request));
    co_await server_->stop(in(2s));
    co_return talks;
  }

  test::TempFolder folder_;
  test::Authority authority_{"ca"};
  test::Authority other_authority_{"other authority"};
  Loop loop_{1};
  std::unique_ptr<HttpServer> server_;
  int clients_ = 0;
};

TEST_F(HttpsServer, Answers) {
  start();
  const auto talks = ask({to_server(), to_server()});
  for (const auto& [received, server] : talks) {
    EXPECT_EQ(server, "CN=monitor");
    EXPECT_THAT(received, AllOf(StartsWith("HTTP/1.1 200 OK"), EndsWith("[]"),
                                HasSubstr("Strict-Transport-Security: max-age=60\r\n")));
  }
}

TEST_F(HttpsServer, KnowsClientsByTheirCertificates) {
  start({.client_ca_file = folder_.write("clients.pem", authority_.pem())});
  const auto ann = authority_.issue({.name = "ann", .usage = "clientAuth"});
  const auto server = authority_.issue({.name = "server", .usage = "serverAuth"});
  const auto forged = other_authority_.issue({.name = "ann", .usage = "clientAuth"});
  const auto ended = authority_.issue({.name = "ann", .ends = -60s, .usage = "clientAuth"});
  const auto talks = ask({to_server(&ann), to_server(), to_server(&server), to_server(&forged),
                          to_server(&ended), to_server(&ann)});
  EXPECT_THAT(talks[0].received, EndsWith("[ann]"));
  EXPECT_THAT(talks[1].received, EndsWith("[]"));
  for (std::size_t i : {2U, 3U, 4U}) EXPECT_THAT(talks[i].received, HasSubstr("TLS")) << i;
  EXPECT_THAT(talks[5].received, EndsWith("[ann]"));
}

TEST_F(HttpsServer, MayInsistOnACertificate) {
  start({.client_ca_file = folder_.write("clients.pem", authority_.pem()),
         .client_cert_required = true});
  const auto ann = authority_.issue({.name = "ann"});
  const auto talks = ask({to_server(), to_server(&ann)});
  EXPECT_THAT(talks[0].received, HasSubstr("certificate"));
  EXPECT_THAT(talks[1].received, EndsWith("[ann]"));
}

TEST_F(HttpsServer, ExplainsItselfToPlainHttpClients) {
  start();
  auto plain = to_server();
  plain.endpoint.tls = false;
  EXPECT_THAT(ask({plain})[0].received,
              AllOf(StartsWith("HTTP/1.1 400 "), EndsWith("This port speaks https only.\r\n")));
}

TEST_F(HttpsServer, DropsWhoNeverFinishesTheHandshake) {
  start({}, 200ms);
  auto silent = to_server();
  silent.endpoint.tls = false;
  // The start of a record that is never completed.
  EXPECT_EQ(ask({silent}, "\x16\x03\x01\x02")[0].received, "");
  EXPECT_EQ(server_->counts().connections_open, 0U);
}

TEST_F(HttpsServer, RefusesFilesThatDoNotBelongTogether) {
  const auto one = authority_.issue();
  const auto other = authority_.issue();
  const auto context = TlsServerContext::make({.cert_file = folder_.write("a.pem", one.cert_pem),
                                               .key_file = folder_.write("a.key", other.key_pem)});
  ASSERT_FALSE(context);
  EXPECT_THAT(context.error().message,
              AllOf(StartsWith("server key "), HasSubstr("does not match the certificate")));
}

}  // namespace
}  // namespace etcdmon::net
