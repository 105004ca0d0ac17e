// The precompiled header of the command line.
#pragma once

#include <sluice/client.h>

#include "client/cli/base/command.h"
#include "client/cli/base/session.h"
#include "cmake/pch/json.h"
