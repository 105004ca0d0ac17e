// Makes libraft behave like its sources after the release 0.22.1: it works on a copy of what the event COPIED brings.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <raft.h>
#include <string.h>

static void* copy(const void* from, size_t size) { return memcpy(raft_malloc(size), from, size); }

int raft_step(struct raft* state, struct raft_event* given, struct raft_update* update) {
  struct raft_event event = *given;
  if (event.type == COPIED && event.type == RAFT_SUBMIT)
    event.submit.entries = copy(event.submit.entries, event.submit.n * sizeof(struct raft_entry));
  if (event.type == COPIED && event.type == RAFT_START && event.start.metadata != NULL) {
    event.start.metadata = copy(event.start.metadata, sizeof *event.start.metadata);
    struct raft_configuration* members = &event.start.metadata->configuration;
    members->servers = copy(members->servers, members->n * sizeof *members->servers);
  }
  return ((__typeof__(&raft_step))dlsym(RTLD_NEXT, "raft_step"))(state, &event, update);
}
