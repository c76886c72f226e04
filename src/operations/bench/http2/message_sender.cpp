#include "bench/http2/message_sender.hpp"

#include <utility>

namespace etcdmon::bench {

void MessageSender::send_when_allowed(Call& call, Payload message, bool last) {
  BlockedMessage blocked{.call = &call, .bytes = {}, .sent = 0, .last = last};
  blocked.bytes.resize(rpc::kPrefixSize + message.size());
  write_prefix(blocked.bytes.data(), message.size());
  std::ranges::copy(message, blocked.bytes.begin() + rpc::kPrefixSize);
  blocked_.push_back(std::move(blocked));
  resume();
  if (!blocked_.empty() && blocked_.back().call == &call) ++window_limited_;
}

void MessageSender::resume() {
  for (auto it = blocked_.begin(); it != blocked_.end() && window_ > 0;) {
    auto& call = *it->call;
    // The messages of a stream stay in order: if one is blocked, so is its stream's window.
    while (it->sent < it->bytes.size()) {
      const auto size = std::min(sendable(call), it->bytes.size() - it->sent);
      if (size == 0) break;
      const bool ends = it->last && it->sent + size == it->bytes.size();
      h2::append_frame(output_, h2::Type::kData, ends ? h2::flag::kEndStream : std::uint8_t{0},
                       call.id, std::span(it->bytes).subspan(it->sent, size));
      it->sent += size;
      use_window(call, size);
    }
    it = it->sent == it->bytes.size() ? blocked_.erase(it) : std::next(it);
  }
}

void MessageSender::discard(const Call& call) {
  if (blocked_.empty()) return;
  std::erase_if(blocked_, [&call](const BlockedMessage& b) { return b.call == &call; });
}

bool MessageSender::is_waiting(const Call& call) const {
  return !blocked_.empty() &&
         std::ranges::find(blocked_, &call, &BlockedMessage::call) != blocked_.end();
}

bool MessageSender::extend_window(std::uint32_t bytes) {
  window_ += bytes;
  return window_ <= h2::kMaxWindow;
}

}  // namespace etcdmon::bench
