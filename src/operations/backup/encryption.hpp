// backup/encryption.hpp: encrypts backups for public keys, in the format of age.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "async/task.hpp"
#include "backup/age_key.hpp"
#include "backup/record.hpp"

namespace etcdmon::backup {

/// Runs the program `age`, whose memory use does not depend on the size of the file. Syncs `to` to
/// the disk. Errors: kNotFound: age is not installed; kInvalidArgument: a key is not valid;
/// kResourceExhausted: the disk is full.
/// Cancel: ends the program; a part of `to` may remain.
Task<Result<Encryption>> encrypt_file(std::vector<std::string> recipients, std::string from,
                                      std::string to);

/// For at most 64 MiB, which do not touch a disk. Errors: those of encrypt_file().
Task<Result<std::string>> encrypt_bytes(std::vector<std::string> recipients, std::string bytes);
/// The same limit. Errors: kNotFound: age is not installed; kPermissionDenied: `key` cannot be
/// read, or does not match; kDataLoss: age has rejected the bytes; kUnavailable: it has failed.
Task<Result<std::string>> decrypt_bytes(AgeKey key, std::string bytes);

/// Decrypts the stored file of a backup with open_age_key(). The result may be compressed.
/// Errors: kFailedPrecondition: there is no age_key_file(); those of decrypt_bytes(),
/// open_age_key() and Job::wait().
Result<void> decrypt_backup(Job& job, const BackupRecord& record, std::string from, std::string to);

/// Compares a stored file with the hash in its record, without decrypting or decompressing it.
/// Errors: kDataLoss: it has changed; kNotFound, kPermissionDenied.
Result<void> check_encrypted_file(const BackupRecord& record, const std::string& path);

/// Errors: kInvalidArgument: the file is encrypted; the message has the command that decrypts it.
Result<void> require_decrypted(const std::string& path);

/// Encrypts an empty text. Errors: those of encrypt_file().
Task<Result<void>> check_recipients(std::vector<std::string> recipients);

/// A shell command. The user sets the variable AGE_KEY_FILE; without it, the command says so.
std::string decrypt_command(const Encryption& encryption, const std::string& from,
                            const std::string& to);

/// Enough of a public key to recognise it: "age1ql3z7hjy…", or the comment of an SSH key.
std::string short_name_of(std::string_view recipient);
/// The short names of all recipients, joined with "or".
std::string names_of_keys(const Encryption& encryption);

}  // namespace etcdmon::backup
