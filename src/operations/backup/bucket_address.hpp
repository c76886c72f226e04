// backup/bucket_address.hpp: the URL and the region of a bucket.
#pragma once

#include <string>
#include <string_view>

#include "backup/credentials.hpp"
#include "backup/settings.hpp"

namespace etcdmon::backup {

struct BucketAddress {
  std::string url{};     ///< objects are at URL/KEY
  std::string region{};  ///< for signatures
};

/// The region is that of the settings, else the one that the endpoint names, else that of
/// AWS_REGION or AWS_DEFAULT_REGION, else us-east-1.
BucketAddress address_of(const BucketSettings& settings, const CredentialPlaces& places);

/// The domain of AWS's services in a region: that of China is its own.
std::string_view aws_domain(std::string_view region);

}  // namespace etcdmon::backup
