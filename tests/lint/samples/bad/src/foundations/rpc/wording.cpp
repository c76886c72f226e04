void decide(const Error& error, const Result<int>& result, const Error* last) {
  if (error.message.find("compacted") != npos) retry();       // expect: message-search
  if (result.error().message.starts_with(kCannotRead)) fail();  // expect: message-search
  if (last->message.ends_with(trouble)) fail();               // expect: message-search
  if (error.message == "session expired") fail();             // expect: message-search
  if (backup::kNoBackup != result.error().message) fail();    // expect: message-search
  if (std::string_view(error.message).contains("auth")) fail();  // expect: message-search
  if (contains_any(result.error().message, {"a", "b"})) fail();  // expect: message-search
}
