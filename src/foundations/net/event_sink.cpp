#include "net/event_sink.hpp"

#include <algorithm>
#include <utility>

namespace etcdmon::net {

namespace {

// Texts that wait are sent together up to this size: a write costs more than copying them.
constexpr std::size_t kMostCopied = 16U << 10U;

}  // namespace

bool EventSink::send(std::shared_ptr<const std::string> text) {
  if (ended_) return false;
  if (beginning_) {
    ++uncounted_;
  } else {
    // A single text may exceed the limit.
    if (pending_bytes_ > 0 && pending_bytes_ + text->size() > max_pending_) return false;
    pending_bytes_ += text->size();
  }
  pending_.push_back(std::move(text));
  changed_.set();
  return true;
}

void EventSink::end(std::string last_text) {
  if (ended_) return;
  beginning_ = nullptr;
  pending_.clear();
  uncounted_ = 0;
  if (!last_text.empty())
    pending_.push_back(std::make_shared<const std::string>(std::move(last_text)));
  ended_ = true;
  changed_.set();
}

std::shared_ptr<const std::string> EventSink::take() {
  if (beginning_) {
    if (auto text = beginning_()) return text;
    beginning_ = nullptr;
  }
  if (pending_.empty()) return nullptr;
  const auto next = [this] {
    auto text = std::move(pending_.front());
    pending_.pop_front();
    if (uncounted_ > 0)
      --uncounted_;
    else
      pending_bytes_ -= std::min(pending_bytes_, text->size());
    return text;
  };
  const auto fits = [this](std::size_t size) {
    return !pending_.empty() && size + pending_.front()->size() <= kMostCopied;
  };
  auto first = next();
  if (!fits(first->size())) return first;
  std::string together = *first;
  while (fits(together.size())) together += *next();
  return std::make_shared<const std::string>(std::move(together));
}

}  // namespace etcdmon::net
