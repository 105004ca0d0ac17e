// The precompiled header of the tests and simulators that use large parts of the broker.
#pragma once

#include "broker/app/shard_unit.h"
#include "cmake/pch/test.h"
