#include "store/detail/pq.hpp"

#include "os/shared_library.hpp"

namespace etcdmon::store::detail {

namespace {

Pq load_pq() {
  const os::SharedLibrary library(ETCDMON_LIBRARY, "libpq5");
  Pq pq;
  library.bind(pq.connect, "PQconnectdbParams");
  library.bind(pq.status, "PQstatus");
  library.bind(pq.finish, "PQfinish");
  library.bind(pq.error_message, "PQerrorMessage");
  library.bind(pq.set_notice_processor, "PQsetNoticeProcessor");
  library.bind(pq.set_nonblocking, "PQsetnonblocking");
  library.bind(pq.user, "PQuser");
  library.bind(pq.host, "PQhost");
  library.bind(pq.port, "PQport");
  library.bind(pq.database, "PQdb");
  library.bind(pq.socket, "PQsocket");
  library.bind(pq.flush, "PQflush");
  library.bind(pq.consume_input, "PQconsumeInput");
  library.bind(pq.is_busy, "PQisBusy");
  library.bind(pq.get_result, "PQgetResult");
  library.bind(pq.notifies, "PQnotifies");
  library.bind(pq.clear, "PQclear");
  library.bind(pq.result_status, "PQresultStatus");
  library.bind(pq.result_error_field, "PQresultErrorField");
  library.bind(pq.result_error_message, "PQresultErrorMessage");
  library.bind(pq.send_query, "PQsendQuery");
  library.bind(pq.send_query_params, "PQsendQueryParams");
  library.bind(pq.put_copy_data, "PQputCopyData");
  library.bind(pq.put_copy_end, "PQputCopyEnd");
  library.bind(pq.rows, "PQntuples");
  library.bind(pq.value, "PQgetvalue");
  library.bind(pq.length, "PQgetlength");
  library.bind(pq.parse_conninfo, "PQconninfoParse");
  library.bind(pq.free_conninfo, "PQconninfoFree");
  library.bind(pq.free_memory, "PQfreemem");
  return pq;
}

}  // namespace

const Pq& pq() {
  static const Pq kLoaded = load_pq();
  return kLoaded;
}

}  // namespace etcdmon::store::detail
