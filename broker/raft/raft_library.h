// libraft's <raft.h> for C++. The header of 0.22.1 declares types inside the sizeof of
// static asserts, which no C++ compiler accepts. So these asserts are empty here. raft_abi.c
// is compiled as C, keeps them, and reports the sizes that C sees. RAFT__LEGACY_no must
// never be defined: the packaged library is built without it, and it changes the structs.
// Only files of broker/raft include this.
#pragma once

#include <cstdbool>
#include <cstddef>
#include <cstdint>
#include <cstdio>

#pragma clang diagnostic push
#pragma clang diagnostic ignored "-Wkeyword-macro"
#pragma push_macro("static_assert")
#define static_assert(condition, message) static_assert(true, message)
extern "C" {
#include <raft.h>

/// The values that raft_abi.c sees when it is compiled as C. C++ must see the same.
struct sluice_raft_abi {
  size_t raft_size, event_size, update_size, message_size, trail_offset;
};
struct sluice_raft_abi sluice_raft_abi(void);
}
#pragma pop_macro("static_assert")
#pragma clang diagnostic pop

#ifdef RAFT__LEGACY_no
#error "RAFT__LEGACY_no changes libraft's structs against the packaged library"
#endif
// Versions differ in who frees what. So a new version must be read before it is allowed.
static_assert(RAFT_VERSION_NUMBER == 2201, "broker/raft is written for libraft 0.22.1");
