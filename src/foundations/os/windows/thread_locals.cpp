// MinGW frees the thread_local variables of a thread before it runs their destructors. The linker
// replaces its registration with this one, whose key is older and therefore cleaned up first.
#include <cstdlib>
#include <memory>

#include <pthread.h>

namespace etcdmon::os {

namespace {

struct ThreadLocal {
  void (*destroy)(void*);
  void* object;
  void* older;
};

pthread_key_t newest_thread_local;

// A destructor may create further variables.
void destroy_thread_locals(void* newest) {
  for (; newest != nullptr; newest = ::pthread_getspecific(newest_thread_local)) {
    const std::unique_ptr<ThreadLocal> one(static_cast<ThreadLocal*>(newest));
    ::pthread_setspecific(newest_thread_local, one->older);
    one->destroy(one->object);
  }
}

[[gnu::constructor(101)]] void create_first_key() {
  if (::pthread_key_create(&newest_thread_local, &destroy_thread_locals) != 0) std::abort();
}

}  // namespace

int at_thread_exit(void (*destroy)(void*), void* object,
                   void* library) asm("__wrap___cxa_thread_atexit");

int at_thread_exit(void (*destroy)(void*), void* object, void* /*library*/) {
  return ::pthread_setspecific(
      newest_thread_local,
      new ThreadLocal{destroy, object, ::pthread_getspecific(newest_thread_local)});
}

}  // namespace etcdmon::os
