// store/detail/pq.hpp: the functions of libpq, which is loaded on first use.
#pragma once

#if __has_include(<postgresql/libpq-fe.h>)  // Debian
#include <postgresql/libpq-fe.h>
#else
#include <libpq-fe.h>
#endif

namespace etcdmon::store::detail {

/// Named as in libpq, without the prefix "PQ".
struct Pq {
  decltype(&::PQconnectdbParams) connect = nullptr;
  decltype(&::PQstatus) status = nullptr;
  decltype(&::PQfinish) finish = nullptr;
  decltype(&::PQerrorMessage) error_message = nullptr;
  decltype(&::PQsetNoticeProcessor) set_notice_processor = nullptr;
  decltype(&::PQsetnonblocking) set_nonblocking = nullptr;
  decltype(&::PQuser) user = nullptr;
  decltype(&::PQhost) host = nullptr;
  decltype(&::PQport) port = nullptr;
  decltype(&::PQdb) database = nullptr;
  decltype(&::PQsocket) socket = nullptr;
  decltype(&::PQflush) flush = nullptr;
  decltype(&::PQconsumeInput) consume_input = nullptr;
  decltype(&::PQisBusy) is_busy = nullptr;
  decltype(&::PQgetResult) get_result = nullptr;
  decltype(&::PQnotifies) notifies = nullptr;
  decltype(&::PQclear) clear = nullptr;
  decltype(&::PQresultStatus) result_status = nullptr;
  decltype(&::PQresultErrorField) result_error_field = nullptr;
  decltype(&::PQresultErrorMessage) result_error_message = nullptr;
  decltype(&::PQsendQuery) send_query = nullptr;
  decltype(&::PQsendQueryParams) send_query_params = nullptr;
  decltype(&::PQputCopyData) put_copy_data = nullptr;
  decltype(&::PQputCopyEnd) put_copy_end = nullptr;
  decltype(&::PQntuples) rows = nullptr;
  decltype(&::PQgetvalue) value = nullptr;
  decltype(&::PQgetlength) length = nullptr;
  decltype(&::PQconninfoParse) parse_conninfo = nullptr;
  decltype(&::PQconninfoFree) free_conninfo = nullptr;
  decltype(&::PQfreemem) free_memory = nullptr;
};

/// Throws std::runtime_error if libpq is not installed.
/// Threads: any.
const Pq& pq();

}  // namespace etcdmon::store::detail
