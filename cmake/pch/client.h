// The precompiled header of the command line and its agent.
#pragma once

#include <sluice/client.h>

#include "cmake/pch/json.h"
