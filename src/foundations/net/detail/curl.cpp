#include "net/detail/curl.hpp"

#include "base/assert.hpp"
#include "base/service_copy.hpp"
#include "net/detail/system_trust.hpp"
#include "os/machine.hpp"
#include "os/platform.hpp"
#include "os/shared_library.hpp"

namespace etcdmon::net::detail {

namespace {

Curl load() {
  const auto library = ETCDMON_LOAD("libcurl4");
  Curl curl;
  ETCDMON_BIND(library, curl.global_init, curl_global_init);
  ETCDMON_BIND(library, curl.easy_init, curl_easy_init);
  ETCDMON_BIND(library, curl.easy_cleanup, curl_easy_cleanup);
  ETCDMON_BIND(library, curl.easy_setopt, curl_easy_setopt);
  ETCDMON_BIND(library, curl.easy_getinfo, curl_easy_getinfo);
  ETCDMON_BIND(library, curl.easy_strerror, curl_easy_strerror);
  ETCDMON_BIND(library, curl.slist_append, curl_slist_append);
  ETCDMON_BIND(library, curl.slist_free_all, curl_slist_free_all);
  ETCDMON_BIND(library, curl.multi_init, curl_multi_init);
  ETCDMON_BIND(library, curl.multi_cleanup, curl_multi_cleanup);
  ETCDMON_BIND(library, curl.multi_add_handle, curl_multi_add_handle);
  ETCDMON_BIND(library, curl.multi_remove_handle, curl_multi_remove_handle);
  ETCDMON_BIND(library, curl.multi_perform, curl_multi_perform);
  ETCDMON_BIND(library, curl.multi_poll, curl_multi_poll);
  ETCDMON_BIND(library, curl.multi_wakeup, curl_multi_wakeup);
  ETCDMON_BIND(library, curl.multi_info_read, curl_multi_info_read);
  const auto initialised = curl.global_init(CURL_GLOBAL_DEFAULT);
  ETCDMON_ASSERT(initialised == CURLE_OK);
  return curl;
}

}  // namespace

const Curl& curl() {
  static const Curl kLoaded = load();
  return kLoaded;
}

void set_authorities(CURL* handle, const std::string& ca_file) {
  if (!ca_file.empty()) {
    curl().easy_setopt(handle, CURLOPT_CAINFO, readable_path(ca_file).c_str());
  } else if (os::kPlatform == os::Platform::kWindows) {
    // Without a file, this build of curl reads the one in SSL_CERT_FILE.
    const curl_ssl_ctx_callback prepare = [](CURL* /*handle*/, void* context, void* /*argument*/) {
      trust_what_the_system_trusts(static_cast<SSL_CTX*>(context));
      return CURLE_OK;
    };
    curl().easy_setopt(handle, CURLOPT_SSL_CTX_FUNCTION, prepare);
  } else if (const auto& pem = os::system_authorities()) {
    curl_blob all{const_cast<char*>(pem->data()), pem->size(), CURL_BLOB_NOCOPY};
    curl().easy_setopt(handle, CURLOPT_CAINFO_BLOB, &all);
  }
}

}  // namespace etcdmon::net::detail
