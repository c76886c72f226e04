#include "net/detail/tls_stream.hpp"

#include <utility>

#include "base/assert.hpp"
#include "net/detail/socket_error.hpp"
#include "os/socket.hpp"

namespace etcdmon::net::detail {

namespace {

Task<> at_once() {
  co_return;
}

}  // namespace

// OpenSSL's own socket BIO uses write(2), which may end the process with SIGPIPE.
struct TlsStream::Bio {
  static TlsStream& stream_of(BIO* bio) { return *static_cast<TlsStream*>(BIO_get_data(bio)); }

  static int write(BIO* bio, const char* data, std::size_t size, std::size_t* written) {
    BIO_clear_retry_flags(bio);
    TlsStream& stream = stream_of(bio);
    const auto sent = os::send(stream.native_handle(), data, size);
    if (sent.would_block) BIO_set_retry_write(bio);
    if (sent.error != 0) stream.wire_.error = sent.error;
    *written = sent.bytes;
    return sent.would_block || sent.error != 0 ? 0 : 1;
  }

  static int read(BIO* bio, char* data, std::size_t size, std::size_t* read) {
    BIO_clear_retry_flags(bio);
    TlsStream& stream = stream_of(bio);
    Wire& wire = stream.wire_;
    const auto got = os::receive(stream.native_handle(), data, size);
    if (got.bytes > 0) {
      *read = got.bytes;
      wire.is_drained = *read < size;
      for (std::size_t i = 0; i < *read && wire.count < wire.first_bytes.size(); ++i) {
        wire.first_bytes[wire.count++] = data[i];
      }
      return 1;
    }
    if (got.would_block) {
      BIO_set_retry_read(bio);
    } else if (got.error != 0) {
      wire.error = got.error;
    } else {
      wire.ended = true;
    }
    return 0;
  }

  static long control(BIO* bio, int command, long, void*) {
    if (command == BIO_CTRL_FLUSH) return 1;
    if (command == BIO_CTRL_EOF) return stream_of(bio).wire_.ended ? 1 : 0;
    return 0;
  }

  static const BIO_METHOD* method() {
    static const BIO_METHOD* const kMethod = [] {
      BIO_METHOD* made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "stream");
      BIO_meth_set_write_ex(made, write);
      BIO_meth_set_read_ex(made, read);
      BIO_meth_set_ctrl(made, control);
      return made;
    }();
    return kMethod;
  }
};

TlsStream::TlsStream(Socket socket, const asio::ip::tcp::endpoint& peer, SSL_CTX* context)
    : SocketStream(std::move(socket), peer), ssl_(SSL_new(context)) {
  ETCDMON_ASSERT(ssl_ != nullptr);
  BIO* bio = BIO_new(Bio::method());
  BIO_set_data(bio, this);
  BIO_set_init(bio, 1);
  SSL_set_bio(ssl_.get(), bio, bio);
}

TlsStream::~TlsStream() {
  TlsStream::close();
}

void TlsStream::fail(std::string_view doing, int ssl_error) {
  error_ = std::make_unique<Error>(explain_failure(doing, ssl_error));
  ERR_clear_error();
}

IoResult TlsStream::try_read(std::span<std::byte> into) {
  ETCDMON_ASSERT(!into.empty());
  if (!is_open()) return {IoResult::Status::kEnd, 0, {}};
  if (error_) return {IoResult::Status::kError, 0, *error_};
  buffered_ = false;
  // Bytes that were received earlier say nothing about the socket.
  wire_.is_drained = false;
  std::size_t total = 0;
  do {
    ERR_clear_error();
    std::size_t count = 0;
    const int result = SSL_read_ex(ssl_.get(), into.data() + total, into.size() - total, &count);
    if (result == 1) {
      total += count;
      continue;
    }
    const int error = SSL_get_error(ssl_.get(), result);
    if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE) {
      read_wants_write_ = error == SSL_ERROR_WANT_WRITE;
      // Reading a session ticket leaves a write buffer that SSL_MODE_RELEASE_BUFFERS does not
      // release.
      SSL_free_buffers(ssl_.get());
      if (total == 0) return {IoResult::Status::kWouldBlock, 0, {}};
    } else if (error == SSL_ERROR_ZERO_RETURN) {
      if (total == 0) return {IoResult::Status::kEnd, 0, {}};
    } else {
      fail("read from " + peer_address(), error);
      if (total == 0) return {IoResult::Status::kError, 0, *error_};
    }
    return {IoResult::Status::kOk, total, {}};
  } while (total < into.size() && SSL_has_pending(ssl_.get()) == 1);
  buffered_ = SSL_has_pending(ssl_.get()) == 1;
  return {IoResult::Status::kOk, total, {}, wire_.is_drained && !buffered_};
}

IoResult TlsStream::try_write(std::span<const std::byte> from) {
  ETCDMON_ASSERT(!from.empty());
  if (error_) return {IoResult::Status::kError, 0, *error_};
  if (!is_open()) {
    return {IoResult::Status::kError, 0,
            socket_error("write to " + peer_address(), asio::error::broken_pipe)};
  }
  std::size_t total = 0;
  while (total < from.size()) {
    ERR_clear_error();
    std::size_t count = 0;
    const int result = SSL_write_ex(ssl_.get(), from.data() + total, from.size() - total, &count);
    if (result == 1) {
      total += count;
      continue;
    }
    int error = SSL_get_error(ssl_.get(), result);
    if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE) {
      write_wants_read_ = error == SSL_ERROR_WANT_READ;
      if (total == 0) return {IoResult::Status::kWouldBlock, 0, {}};
      break;
    }
    if (error == SSL_ERROR_SYSCALL && closed_with_tls_alert()) error = SSL_ERROR_SSL;
    fail("write to " + peer_address(), error);
    if (total == 0) return {IoResult::Status::kError, 0, *error_};
    break;
  }
  return {IoResult::Status::kOk, total, {}};
}

Task<> TlsStream::wait_readable() {
  if (buffered_ || error_) return at_once();
  return wait(read_wants_write_ ? Socket::wait_write : Socket::wait_read);
}

Task<> TlsStream::wait_writable() {
  if (error_) return at_once();
  return wait(write_wants_read_ ? Socket::wait_read : Socket::wait_write);
}

void TlsStream::close() {
  if (ssl_ != nullptr) {
    ERR_clear_error();
    if (established_ && !error_) SSL_shutdown(ssl_.get());
    ERR_clear_error();
    // Otherwise OpenSSL marks the shared session as invalid and never resumes it.
    SSL_set_shutdown(ssl_.get(), SSL_SENT_SHUTDOWN | SSL_RECEIVED_SHUTDOWN);
    ssl_.reset();
  }
  SocketStream::close();
}

}  // namespace etcdmon::net::detail
