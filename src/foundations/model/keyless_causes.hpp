// model/keyless_causes.hpp: keys for the causes that releases up to 0.7.0 stored as sentences.
#pragma once

#include <string>

#include "model/diagnosis.hpp"

namespace etcdmon::model {

/// Sets `members` and `culprit` from the first sentence. The key may be less specific than that of
/// the same diagnosis today, but agrees with it.
void derive_key(Diagnosis& stored);

/// These releases also remembered which cause a channel was sent by its sentence. Returns the start
/// of CauseKey::to_text() for such a sentence, and any other text as it is. An empty result
/// agrees with any answer.
std::string basis_with_key(std::string stored);

}  // namespace etcdmon::model
