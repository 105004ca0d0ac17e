// A list of objects that it does not own. An object is in one roster at most, and leaves it when it is destroyed.
// Thread safety: one thread. Owner: client/gateway.
#pragma once

#include <boost/intrusive/list.hpp>

namespace sluice::gateway {

/// The base of such objects. unlink() leaves the roster.
using RosterEntry = boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>>;

template <class Object>
using Roster = boost::intrusive::list<Object, boost::intrusive::base_hook<RosterEntry>,
                                      boost::intrusive::constant_time_size<false>>;

}  // namespace sluice::gateway
