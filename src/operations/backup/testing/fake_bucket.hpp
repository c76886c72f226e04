// backup/testing/fake_bucket.hpp: the requests of S3 that BucketFiles uses, in memory.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "backup/detail/xml.hpp"
#include "backup/files/bucket_files.hpp"
#include "base/digest.hpp"

namespace etcdmon::backup::test {

struct FakeBucket {
  /// The bucket must outlive the files that are opened with them.
  BucketFiles::Options options(const std::string& cluster) {
    return {.client = {.bucket = {.bucket = "b",
                                  .endpoint = "http://bucket.invalid",
                                  .region = "test",
                                  .prefix = "etcd/",
                                  .access_key = "KEY",
                                  .secret_key = Secret("secret")},
                       .first_retry = Duration(0),
                       .transport = std::bind_front(&FakeBucket::send, this)},
            .cluster = cluster,
            .part_size = 10};
  }

  std::map<std::string, std::string> objects;
  std::size_t page_size = 2;
  std::size_t requests = 0;
  /// The HTTP status of a refusal; 0: the request is served.
  std::function<int(const net::HttpRequest&)> refuse = [](const auto&) { return 0; };

 private:
  static std::string decoded(std::string text) {
    for (std::size_t at = 0; (at = text.find('%', at)) != std::string::npos; ++at)
      text.replace(at, 3, 1, static_cast<char>(std::stoi(text.substr(at + 1, 2), nullptr, 16)));
    return text;
  }
  static std::string escaped(std::string text) {
    for (std::size_t at = 0; (at = text.find('&', at)) != std::string::npos; ++at)
      text.insert(at + 1, "amp;");
    return text;
  }
  static std::string parameter(const std::string& query, const std::string& name) {
    const auto at = query.find(name + "=");
    if (at == std::string::npos) return {};
    const auto value = query.substr(at + name.size() + 1);
    return decoded(value.substr(0, value.find('&')));
  }
  static std::string tag_of(const std::string& bytes) { return '"' + sha256_hex(bytes) + '"'; }

  Task<Result<net::HttpReply>> send(net::HttpRequest request) {
    ++requests;
    if (const int status = refuse(request)) co_return net::HttpReply{.status = status};
    const std::string url(request.url.reveal());
    const auto path = url.substr(url.find("/b/") + 3);
    const auto mark = path.find('?');
    co_return answer(request, decoded(path.substr(0, mark)),
                     mark == std::string::npos ? "" : path.substr(mark + 1));
  }

  net::HttpReply answer(const net::HttpRequest& request, const std::string& key,
                        const std::string& query) {
    net::HttpReply reply{.status = 200};
    if (query.find("list-type") != std::string::npos) {
      reply.body = list(parameter(query, "prefix"), parameter(query, "continuation-token"));
    } else if (query == "delete=") {
      for (const auto& each : detail::elements_of(request.body, "Object"))
        objects.erase(detail::element_of(each, "Key"));
      reply.body = "<DeleteResult></DeleteResult>";
    } else if (query.ends_with("uploads=")) {
      parts_.clear();
      reply.body = "<UploadId>1</UploadId>";
    } else if (!query.empty()) {
      if (request.method == "PUT") parts_ += request.body;
      if (request.method == "POST") objects[key] = parts_;
    } else if (request.method == "PUT") {
      reply.headers.emplace_back("etag", tag_of(objects[key] = request.body));
    } else if (request.method == "DELETE") {
      objects.erase(key);
    } else if (!objects.contains(key)) {
      reply.status = 404;
    } else {
      reply.headers.emplace_back("etag", tag_of(objects[key]));
      reply.body = range_of(objects[key], request);
    }
    return reply;
  }

  static std::string range_of(const std::string& bytes, const net::HttpRequest& request) {
    for (const auto& [name, value] : request.headers) {
      if (name != "Range") continue;
      const std::string range(value.reveal());
      const auto first = std::stoul(range.substr(range.find('=') + 1));
      return bytes.substr(first, std::stoul(range.substr(range.find('-') + 1)) - first + 1);
    }
    return bytes;
  }

  std::string list(const std::string& prefix, const std::string& after) const {
    std::string page = "<ListBucketResult>";
    std::size_t count = 0;
    for (auto each = objects.upper_bound(after); each != objects.end(); ++each) {
      const auto& [key, bytes] = *each;
      if (!key.starts_with(prefix) || key.find('/', prefix.size()) != std::string::npos) continue;
      page += fmt::format("<Contents><Key>{}</Key><ETag>{}</ETag><Size>{}</Size></Contents>",
                          escaped(key), tag_of(bytes), bytes.size());
      if (++count < page_size) continue;
      page += fmt::format("<NextContinuationToken>{}</NextContinuationToken>", escaped(key));
      break;
    }
    return page + "</ListBucketResult>";
  }

  std::string parts_;
};

}  // namespace etcdmon::backup::test
