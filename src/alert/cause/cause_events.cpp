#include "alert/cause/cause_events.hpp"

#include <utility>

namespace etcdmon::alert {

std::optional<model::Event> CauseEvents::note(const std::string& cluster,
                                              const model::Diagnosis& cause, Now now) {
  if (!cause.is_confident() || is_symptom(cause.kind) ||
      cause.kind == model::CauseKind::kDefragmentation) {
    found_.clear();
    return std::nullopt;
  }
  if (std::exchange(found_, cause.text) != cause.text) found_since_ = now;
  if (now.steady - found_since_.steady < kHolds) return std::nullopt;
  const bool is_new = recorded_ != found_ || now.steady - recorded_found_at_ > kForgotten;
  recorded_ = found_;
  recorded_found_at_ = now.steady;
  if (!is_new) return std::nullopt;
  auto text = cause.text;
  if (!cause.evidence.empty()) text += ' ' + cause.evidence.front().text + '.';
  return model::Event{.kind = model::EventKind::kCauseFound,
                      .cluster = cluster,
                      .subject = std::string(name_of(cause.kind)),
                      .text = std::move(text),
                      .at = now.wall,
                      .caused_by = cause.member};
}

}  // namespace etcdmon::alert
