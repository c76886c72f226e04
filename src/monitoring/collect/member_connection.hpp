// collect/member_connection.hpp: the gRPC connection to a member, at one of its URLs.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "collect/scrape/own_requests.hpp"
#include "collect/watch_context.hpp"
#include "etcd/endpoint_connection.hpp"
#include "model/member.hpp"

namespace etcdmon::collect {

/// Keeps a connection to the first URL that works, and moves on to the next one when it fails.
///
/// Updates `connection` and `endpoint` of the member's facts. While no URL works, they describe the
/// one that worked last, or else the best one: otherwise the reason would change with each attempt.
///
/// Threads:  the loop only.
/// Lifetime: close() must have completed before destruction. Context and facts outlive it.
class MemberConnection {
 public:
  using Ptr = std::shared_ptr<etcd::EndpointConnection>;

  MemberConnection(WatchContext& context, model::MemberFacts& facts, std::vector<std::string> urls);

  /// Applies to the connections that are opened afterwards.
  void count_requests_in(std::shared_ptr<OwnRequests> requests);
  /// `on_event` gets each event after the facts were updated. Its tasks and events keep `owner`
  /// alive.
  void start(std::weak_ptr<void> owner, std::function<void(const etcd::ConnectionEvent&)> on_event);
  /// May be cancelled and run again: a connection is forgotten only after it was closed.
  Task<> close();

  /// nullptr: there is no usable URL, or it is closed.
  const Ptr& current() const { return current_; }
  const std::string& url() const { return urls_[url_index_]; }
  const std::vector<std::string>& urls() const { return urls_; }

  /// Keeps the present connection if its URL is among `urls`.
  void set_urls(std::vector<std::string> urls);
  void try_next_url();
  /// This member has answered on the present connection.
  void on_answer(MemberId member);
  /// Looks up the host of url(). nullopt: it resolves, or is an IP address.
  Task<std::optional<Error>> error_of_name(Deadline deadline);
  /// True if the first connection has had to wait for the monitor's other TLS handshakes, so that
  /// this error says nothing about the member.
  bool awaits_handshake(const Error& error) const;
  /// Calls Status on one of these connections. Some releases of etcd answer only the root role,
  /// and are then asked with the privileged login, if there is one.
  Task<Result<model::StatusSample>> status(etcd::EndpointConnection& connection, Deadline deadline);
  /// If a connection is given one of these, it makes a full TLS handshake like a new client, and
  /// stores the server's certificates there.
  using ReceivedChain = std::shared_ptr<std::vector<net::Certificate>>;
  /// Calls Status on a new connection to `url`, which is closed afterwards. Errors: also
  /// kInvalidArgument for an unusable URL.
  Task<Result<model::StatusSample>> status_on_new_connection(std::string url, Deadline deadline,
                                                             ReceivedChain chain = nullptr);
  /// A further connection, until close_one() or close(). Errors: kInvalidArgument; kCancelled: it
  /// is closed.
  Result<Ptr> open_another(const std::string& url, ReceivedChain chain = nullptr);
  Task<> close_one(Ptr connection);

 private:
  Result<net::Endpoint> endpoint_of(const std::string& url) const;
  Ptr make(net::Endpoint endpoint, ReceivedChain chain = nullptr) const;
  void open();
  void reopen();
  /// The current URL becomes the member's endpoint.
  void make_usual();
  void update_facts(const etcd::ConnectionEvent& event);

  WatchContext& context_;
  model::MemberFacts& facts_;
  std::weak_ptr<void> owner_;
  std::function<void(const etcd::ConnectionEvent&)> on_event_;
  std::vector<std::string> urls_;
  std::size_t url_index_ = 0;
  std::string usual_url_;
  SteadyTime url_chosen_at_;
  std::shared_ptr<etcd::CallObserver> observer_;
  Ptr current_;
  std::vector<Ptr> closing_;  ///< also those of open_another()
  MemberId answered_by_;      ///< last, on the present connection
  bool closed_ = false;
  bool status_needs_root_ = false;  ///< until the next connection: the member may be upgraded
  bool was_queued_ = false;         ///< handshakes were busy when the last attempt failed
};

}  // namespace etcdmon::collect
