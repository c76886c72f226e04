// base/openssl_pointers.hpp: owning pointers for OpenSSL objects.
#pragma once

#include <memory>

#include "base/function_deleter.hpp"
#include "base/openssl.hpp"

namespace etcdmon {

using BignumPtr = std::unique_ptr<BIGNUM, FunctionDeleter<BN_free>>;
using BioPtr = std::unique_ptr<BIO, FunctionDeleter<BIO_free_all>>;
using EcdsaSignaturePtr = std::unique_ptr<ECDSA_SIG, FunctionDeleter<ECDSA_SIG_free>>;
using EvpDigestContextPtr = std::unique_ptr<EVP_MD_CTX, FunctionDeleter<EVP_MD_CTX_free>>;
using EvpKeyContextPtr = std::unique_ptr<EVP_PKEY_CTX, FunctionDeleter<EVP_PKEY_CTX_free>>;
using EvpKeyPtr = std::unique_ptr<EVP_PKEY, FunctionDeleter<EVP_PKEY_free>>;
using GeneralNamesPtr = std::unique_ptr<GENERAL_NAMES, FunctionDeleter<GENERAL_NAMES_free>>;
using OpensslParamBuilderPtr =
    std::unique_ptr<OSSL_PARAM_BLD, FunctionDeleter<OSSL_PARAM_BLD_free>>;
using OpensslParamsPtr = std::unique_ptr<OSSL_PARAM, FunctionDeleter<OSSL_PARAM_free>>;
using SslContextPtr = std::unique_ptr<SSL_CTX, FunctionDeleter<SSL_CTX_free>>;
using SslPtr = std::unique_ptr<SSL, FunctionDeleter<SSL_free>>;
using SslSessionPtr = std::unique_ptr<SSL_SESSION, FunctionDeleter<SSL_SESSION_free>>;
using X509Ptr = std::unique_ptr<X509, FunctionDeleter<X509_free>>;

}  // namespace etcdmon
