// Each program in the archive's bin/ is this static launcher. It runs libexec/NAME with the archive's own loader and
// libraries, so the system's glibc may be older or absent. scripts/archive describes the layout.
//
// The loader gets its instructions as flags, because the programs that Sluice starts for users would inherit variables.
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <unistd.h>

static int complain(const char* name, const char* file) {
  fprintf(stderr, "%s: %s: %s. Keep the unpacked archive together, and link to its programs instead of copying them.\n",
          name, file, strerror(errno));
  return 127;  // as a shell does for a missing program
}

int main(int argc, char** argv) {
  char folder[PATH_MAX], loader[2 * PATH_MAX], program[2 * PATH_MAX];
  const char* const started = (const char*)getauxval(AT_EXECFN);
  if (realpath("/proc/self/exe", folder) == NULL && realpath(started, folder) == NULL)
    return complain("sluice", started);
  char* name = strrchr(folder, '/');
  *name++ = 0;
  snprintf(loader, sizeof loader, "%s/.loader", folder);
  snprintf(program, sizeof program, "%s/../libexec/%s", folder, name);
  if (access(program, R_OK) != 0) return complain(name, program);

  // The loader expands $ORIGIN after it has split the list, so the folder's name may contain a colon.
  char* const called = argc > 0 ? argv[0] : name;
  char* const first[] = {called,    "--library-path", "$ORIGIN/../lib", "--preload", "libsluice_preload.so",
                         "--argv0", called,           program};
  const size_t count = sizeof first / sizeof *first;
  char** const words = calloc(count + argc + 1, sizeof *words);
  if (words == NULL) return complain(name, program);
  memcpy(words, first, sizeof first);
  for (int i = 1; i < argc; ++i) words[count + i - 1] = argv[i];
  execv(loader, words);
  return complain(name, loader);
}
