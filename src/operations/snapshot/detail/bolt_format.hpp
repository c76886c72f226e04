// snapshot/detail/bolt_format.hpp: the constants of bbolt's file format.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>

namespace etcdmon::snapshot::bolt {

static_assert(std::endian::native == std::endian::little, "bbolt uses the byte order of its host");

inline constexpr std::uint32_t kMagic = 0xED0CDAED;
inline constexpr std::uint32_t kVersion = 2;
inline constexpr std::uint16_t kBranchPage = 0x01;
inline constexpr std::uint16_t kLeafPage = 0x02;
inline constexpr std::uint16_t kMetaPage = 0x04;
inline constexpr std::uint16_t kFreelistPage = 0x10;
inline constexpr std::uint32_t kBucketElement = 0x01;
inline constexpr std::size_t kPageHeader = 16;
inline constexpr std::size_t kElement = 16;
inline constexpr std::size_t kBucketHeader = 16;
inline constexpr std::size_t kMetaSize = 64;
inline constexpr std::size_t kMetaSum = 56;

}  // namespace etcdmon::snapshot::bolt
