// os/shared_library.hpp: loads a shared library at its first use.
#pragma once

#include <string>

namespace etcdmon::os {

/// For libraries that many runs do not need: libcurl alone loads 25 others, which take 4 MB and
/// some milliseconds of each start. Code includes the library's headers as usual; only linking
/// happens at run time. The library is never unloaded.
///
/// Threads: any. Bind functions before other threads use them.
class SharedLibrary {
 public:
  /// Throws std::runtime_error, which names the Debian package to install.
  SharedLibrary(const char* soname, const char* package);

  /// Sets `into` to the function or variable `symbol`. Throws like the constructor.
  template <class T>
  void bind(T*& into, const char* symbol) const {
    into = reinterpret_cast<T*>(find(symbol));
  }

 private:
  void* find(const char* symbol) const;
  std::string missing(const std::string& what) const;

  void* handle_ = nullptr;
  const char* soname_;
  const char* package_;
};

}  // namespace etcdmon::os

// etcdmon_loads() in CMake defines ETCDMON_LIBRARY, unless the library is linked into the program.
#ifdef ETCDMON_LIBRARY
#define ETCDMON_LOAD(package) ::etcdmon::os::SharedLibrary(ETCDMON_LIBRARY, package)
#define ETCDMON_BIND(library, into, function) (library).bind(into, #function)
#else
#define ETCDMON_LOAD(package) nullptr
#define ETCDMON_BIND(library, into, function) ((void)(library), (into) = &(function))
#endif
