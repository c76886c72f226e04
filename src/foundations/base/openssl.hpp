// base/openssl.hpp: the OpenSSL headers in use. Include this only in sources and detail/ headers.
#pragma once

#include <openssl/err.h>          // lint: allow(heavy-header): what this header is about
#include <openssl/param_build.h>  // lint: allow(heavy-header): what this header is about
#include <openssl/ssl.h>          // lint: allow(heavy-header): what this header is about
#include <openssl/x509v3.h>       // lint: allow(heavy-header): what this header is about
