// Runs before main() in the programs of the archive, and only there. launcher.c has the loader load it.
#define _GNU_SOURCE
#include <errno.h>
#include <openssl/crypto.h>
#include <sys/prctl.h>

__attribute__((constructor)) static void prepare_process(void) {
  // The kernel has named the process after the loader, so top and pgrep would not find it.
  prctl(PR_SET_NAME, program_invocation_short_name);
  // The system's openssl.cnf is for the system's OpenSSL, and may name providers and options that ours lacks.
  // Only the first initialisation counts, so this repeats the flag of protocol/transport/net/openssl.cc.
  OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG | OPENSSL_INIT_NO_ATEXIT, NULL);
}
