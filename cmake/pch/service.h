// The precompiled header of the services, and of the code that wires them. It has the headers that most subfolders use.
#pragma once

#include "broker/api/access_api.h"
#include "broker/api/group_api.h"
#include "broker/api/table_api.h"
#include "broker/api/topic_api.h"
#include "broker/service/ask_leaders.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/cluster/table_client.h"
#include "broker/service/service_context.h"
#include "broker/shard/shard.h"
#include "cmake/pch/base.h"
