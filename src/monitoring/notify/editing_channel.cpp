#include "notify/editing_channel.hpp"

#include <fmt/format.h>

#include "notify/text.hpp"

namespace etcdmon::notify {

namespace {

using model::Notification;
using model::NotificationKind;

bool stands_alone(const Notification& notification) {
  return notification.kind == NotificationKind::kTest ||
         notification.kind == NotificationKind::kDigest;
}

}  // namespace

Task<Outcome> EditingChannel::send(Notification notification, Deadline deadline) {
  const bool is_update = notification.kind == NotificationKind::kUpdated;
  const auto known = messages_.find(notification.dedup_key);
  if (known != messages_.end() && !stands_alone(notification)) {
    const auto id = known->second;
    auto state = notification;
    state.kind = NotificationKind::kUpdated;
    auto editing = call(service_.edit(state, context(), id), deadline);
    const auto edited = co_await std::move(editing);
    if (edited.outcome.kind == Outcome::Kind::kRetry) co_return edited.outcome;
    if (edited.outcome.delivered()) {
      if (is_update) co_return edited.outcome;
      auto replying = call(service_.reply(notification, id), deadline);
      const auto replied = co_await std::move(replying);
      if (replied.outcome.delivered() &&
          notification.status == model::NotificationStatus::kResolved)
        messages_.erase(notification.dedup_key);
      co_return replied.outcome;
    }
    // The message was deleted, or is too old to be edited.
    messages_.erase(notification.dedup_key);
  }
  // A new message would notify users of what is not worth it.
  if (is_update) co_return Outcome{};
  auto posting = post(std::move(notification), deadline);
  co_return co_await std::move(posting);
}

Task<Outcome> EditingChannel::post(Notification notification, Deadline deadline) {
  constexpr std::size_t kMaxRemembered = 1'000;
  auto posting = call(service_.post(notification, context()), deadline);
  const auto posted = co_await std::move(posting);
  const bool may_change = notification.status != model::NotificationStatus::kResolved &&
                          !stands_alone(notification) && !posted.id.empty();
  if (posted.outcome.delivered() && may_change) {
    if (messages_.size() >= kMaxRemembered) messages_.erase(messages_.begin());
    messages_.insert_or_assign(notification.dedup_key, posted.id);
  }
  co_return posted.outcome;
}

Task<EditingChannel::Answer> EditingChannel::call(net::HttpRequest request, Deadline deadline) {
  const auto reply = co_await dependencies_.send(std::move(request), deadline);
  Answer answer;
  if (reply) {
    answer.id = service_.id_of(reply->body);
    answer.outcome = service_.outcome_of(*reply, dependencies_.clock.now().wall);
  } else {
    answer.outcome = outcome_of_error(reply.error());
  }
  co_return answer;
}

std::string reply_text(const Notification& notification) {
  auto text = title(notification);
  if (notification.status != model::NotificationStatus::kFiring) return text;
  const auto incidents = incidents_of(notification);
  const auto& first = incidents.front();
  const auto& step = first.cause().next.text;
  return first.resolved() || step.empty() ? text
                                          : fmt::format("{}\n{}", text, truncated(step, 400));
}

}  // namespace etcdmon::notify
