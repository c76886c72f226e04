#include "store/detail/pq.hpp"

#include "os/shared_library.hpp"

namespace etcdmon::store::detail {

namespace {

Pq load_pq() {
  const auto library = ETCDMON_LOAD("libpq5");
  Pq pq;
  ETCDMON_BIND(library, pq.connect, PQconnectdbParams);
  ETCDMON_BIND(library, pq.status, PQstatus);
  ETCDMON_BIND(library, pq.finish, PQfinish);
  ETCDMON_BIND(library, pq.error_message, PQerrorMessage);
  ETCDMON_BIND(library, pq.set_notice_processor, PQsetNoticeProcessor);
  ETCDMON_BIND(library, pq.set_nonblocking, PQsetnonblocking);
  ETCDMON_BIND(library, pq.user, PQuser);
  ETCDMON_BIND(library, pq.host, PQhost);
  ETCDMON_BIND(library, pq.port, PQport);
  ETCDMON_BIND(library, pq.database, PQdb);
  ETCDMON_BIND(library, pq.socket, PQsocket);
  ETCDMON_BIND(library, pq.flush, PQflush);
  ETCDMON_BIND(library, pq.consume_input, PQconsumeInput);
  ETCDMON_BIND(library, pq.is_busy, PQisBusy);
  ETCDMON_BIND(library, pq.get_result, PQgetResult);
  ETCDMON_BIND(library, pq.notifies, PQnotifies);
  ETCDMON_BIND(library, pq.clear, PQclear);
  ETCDMON_BIND(library, pq.result_status, PQresultStatus);
  ETCDMON_BIND(library, pq.result_error_field, PQresultErrorField);
  ETCDMON_BIND(library, pq.result_error_message, PQresultErrorMessage);
  ETCDMON_BIND(library, pq.send_query, PQsendQuery);
  ETCDMON_BIND(library, pq.send_query_params, PQsendQueryParams);
  ETCDMON_BIND(library, pq.put_copy_data, PQputCopyData);
  ETCDMON_BIND(library, pq.put_copy_end, PQputCopyEnd);
  ETCDMON_BIND(library, pq.rows, PQntuples);
  ETCDMON_BIND(library, pq.value, PQgetvalue);
  ETCDMON_BIND(library, pq.length, PQgetlength);
  ETCDMON_BIND(library, pq.parse_conninfo, PQconninfoParse);
  ETCDMON_BIND(library, pq.free_conninfo, PQconninfoFree);
  ETCDMON_BIND(library, pq.free_memory, PQfreemem);
  return pq;
}

}  // namespace

const Pq& pq() {
  static const Pq kLoaded = load_pq();
  return kLoaded;
}

}  // namespace etcdmon::store::detail
