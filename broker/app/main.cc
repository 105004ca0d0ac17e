// The entry of sluiced. See program.h.
#include "broker/app/program.h"
#include "broker/core/cluster/levels.h"

int main(int argc, char** argv) { return sluice::broker::run_program(argc, argv, sluice::broker::kLevel); }
