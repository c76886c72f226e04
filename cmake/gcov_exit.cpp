// In the preset `coverage`, the linker sends the program's calls of _Exit() here. The monitor and
// many commands end that way, and would not write their counters.
extern "C" {
void __gcov_dump();
[[noreturn]] void __real__Exit(int code);

[[noreturn]] void __wrap__Exit(int code) {
  __gcov_dump();
  __real__Exit(code);
}
}
