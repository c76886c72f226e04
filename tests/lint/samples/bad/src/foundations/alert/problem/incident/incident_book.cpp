bool has_ended(const Alert& alert) {
  return alert.cleared_at.has_value();  // expect: records
}
