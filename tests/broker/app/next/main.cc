// sluiced_next knows one more cluster level. It stands for the next release in the tests of upgrades.
#include "broker/app/program.h"
#include "broker/core/cluster/levels.h"

int main(int argc, char** argv) { return sluice::broker::run_program(argc, argv, sluice::broker::kLevel + 1); }
