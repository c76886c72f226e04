# What the compiler and the linker need on each platform.
set(ETCDMON_DROP_UNUSED -Wl,--gc-sections)
if(WIN32)
  add_compile_definitions(WIN32_LEAN_AND_MEAN NOMINMAX NOGDI _USE_MATH_DEFINES _POSIX_THREAD_SAFE_FUNCTIONS _FILE_OFFSET_BITS=64
                          CERT_CHAIN_PARA_HAS_EXTRA_FIELDS)
  # The limits on nested input assume the stack size of Linux.
  add_link_options(-Wl,--stack,8388608 -Wl,--no-insert-timestamp)
elseif(APPLE)
  set(ETCDMON_DROP_UNUSED -Wl,-dead_strip)
  add_compile_definitions(_DARWIN_C_SOURCE)
  add_compile_options(-Wframe-larger-than=150000) # threads have stacks of only 512 KiB
else()
  # The same code goes into programs and into libetcdmon.so; one flag for both keeps one precompiled header.
  add_compile_options(-fPIC)
endif()

if(APPLE OR ETCDMON_TARGET STREQUAL portable)
  add_compile_definitions(_LIBCPP_ENABLE_EXPERIMENTAL) # std::jthread, before libc++ 20
endif()
if(ETCDMON_TARGET STREQUAL portable)
  add_compile_definitions(BOOST_ASIO_DISABLE_EPOLL BOOST_ASIO_DISABLE_EVENTFD)
endif()
