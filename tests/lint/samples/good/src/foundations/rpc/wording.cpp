void decide(const Error& error, std::error_code code) {
  if (error.reason == ErrorReason::kCompacted) retry();
  if (error.message != last_report) report(error.message, "error.message.find(x)");
  if (code.message().find(' ') != npos) quote();
  // lint: allow(message-search): only avoids saying it twice
  if (!error.message.ends_with(trouble)) add(trouble);
}
