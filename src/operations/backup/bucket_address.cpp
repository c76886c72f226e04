#include "backup/bucket_address.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "base/url.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::string_view kAws = ".amazonaws.com";
constexpr std::string_view kAwsChina = ".amazonaws.com.cn";
// Services whose host names contain the region, and that refuse signatures for another one.
constexpr std::array kRegionalServices{kAws, kAwsChina, std::string_view(".backblazeb2.com"),
                                       std::string_view(".scw.cloud"),
                                       std::string_view(".wasabisys.com")};

bool has_only(std::string_view text, std::string_view allowed) {
  return text.find_first_not_of(allowed) == std::string_view::npos;
}

// "eu-west-1", "us-gov-west-1", "us-west-004", "fr-par".
bool is_region(std::string_view label) {
  constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyz";
  return label.size() > 3 && label[2] == '-' && has_only(label.substr(0, 2), kLetters);
}

// Reads "s3.eu-west-1", "s3.dualstack.eu-west-1", "s3-eu-west-1" and the names of VPC endpoints
// from their end. Before "s3" there may be the name of a bucket.
std::string region_in(std::string_view host) {
  const auto* const service =
      std::ranges::find_if(kRegionalServices, [host](auto end) { return host.ends_with(end); });
  if (service == kRegionalServices.end()) return {};
  host.remove_suffix(service->size());
  while (!host.empty()) {
    const auto dot = host.rfind('.');
    auto label = dot == std::string_view::npos ? host : host.substr(dot + 1);
    const bool is_last = label.starts_with("s3") || dot == std::string_view::npos;
    if (label.starts_with("s3-")) label.remove_prefix(3);
    if (is_region(label)) return std::string(label);
    if (is_last) break;
    host = host.substr(0, dot);
  }
  return {};
}

// The wildcard in AWS's certificates covers no dot, and host names have no capital letters.
bool can_be_host_label(std::string_view bucket) {
  return has_only(bucket, "abcdefghijklmnopqrstuvwxyz0123456789-");
}

bool is_virtual_host(const BucketSettings& settings, std::string_view host) {
  if (settings.addressing_style != AddressingStyle::kAuto)
    return settings.addressing_style == AddressingStyle::kVirtual;
  const bool is_aws = host.ends_with(kAws) || host.ends_with(kAwsChina);
  return is_aws && host.starts_with("s3") && can_be_host_label(settings.bucket);
}

}  // namespace

std::string_view aws_domain(std::string_view region) {
  return (region.starts_with("cn-") ? kAwsChina : kAws).substr(1);
}

BucketAddress address_of(const BucketSettings& settings, const CredentialPlaces& places) {
  auto endpoint = settings.endpoint;
  auto region = settings.region.empty() ? region_in(split_url(endpoint).host) : settings.region;
  // AWS's global endpoint accepts only signatures for us-east-1.
  const bool is_global = split_url(endpoint).host.ends_with(kAws);
  for (const auto* const name : {"AWS_REGION", "AWS_DEFAULT_REGION"})
    if (region.empty() && !is_global) region = places.variable(name);
  if (region.empty()) region = "us-east-1";
  if (endpoint.empty()) endpoint = fmt::format("https://s3.{}.{}", region, aws_domain(region));
  while (endpoint.ends_with('/')) endpoint.pop_back();
  if (!is_virtual_host(settings, split_url(endpoint).host))
    return {.url = fmt::format("{}/{}", endpoint, settings.bucket), .region = std::move(region)};
  const auto scheme = endpoint.find("://");
  endpoint.insert(scheme == std::string::npos ? 0 : scheme + 3, settings.bucket + ".");
  return {.url = std::move(endpoint), .region = std::move(region)};
}

}  // namespace etcdmon::backup
