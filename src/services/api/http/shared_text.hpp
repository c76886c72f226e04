// api/http/shared_text.hpp: a large text that is rendered once for several concurrent requests.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "async/event.hpp"
#include "async/task.hpp"

namespace etcdmon::api {

/// The first request renders the text, the others wait for it.
///
/// Threads:  the loop only.
/// Lifetime: shared by all of them.
class SharedText {
 public:
  using Text = std::shared_ptr<const std::string>;

  /// Held by the request that renders the text. Its end wakes the others, even without a text.
  class Renderer {
   public:
    explicit Renderer(std::shared_ptr<SharedText> shared) : shared_(std::move(shared)) {}
    ~Renderer() { shared_->done_.set(); }
    Renderer(const Renderer&) = delete;
    Renderer& operator=(const Renderer&) = delete;

    void set(Text text) { shared_->text_ = std::move(text); }

   private:
    std::shared_ptr<SharedText> shared_;
  };

  /// Null once it is done: rendering was cancelled.
  const Text& text() const { return text_; }
  bool done() const { return done_.is_set(); }
  Task<> wait() { return done_.wait(); }

 private:
  async::Event done_;
  Text text_;
};

}  // namespace etcdmon::api
