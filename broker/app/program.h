// sluiced is the broker. It reads its settings, starts a Node and waits for a signal.
// The exit status is 0 after a signal that ends it (process_signals.h). It is 1 for an error of the machine or the
// data, and 2 for a wrong setting. It is 3 if another process uses a directory or an address, or if the node was
// removed from its cluster.
// Owner: main().
#pragma once

#include <cstdint>

namespace sluice::broker {

/// Runs the whole program, and returns its exit status. `level` is the highest cluster level that the program knows.
int run_program(int argc, char** argv, std::uint32_t level);

}  // namespace sluice::broker
