// rpc/detail/block_cache.hpp: a memory allocator for nghttp2 that reuses small blocks.
#pragma once

#include <nghttp2/nghttp2.h>

namespace etcdmon::rpc {

/// The allocator for the sessions of the calling thread. nghttp2 allocates about ten small blocks
/// for each call, more than glibc's per-thread cache can keep. Without this cache, malloc() takes a
/// tenth of the time of a call.
///
/// Threads:  use a session only on the thread that created it.
/// Lifetime: keeps up to 256 free blocks of each size until the thread ends.
nghttp2_mem* thread_block_cache();

}  // namespace etcdmon::rpc
