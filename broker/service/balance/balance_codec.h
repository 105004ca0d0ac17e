// The balancer's values as bytes (balance.proto). Pure.
#pragma once

#include <string>

#include "broker/core/balance/balance_report.h"
#include "broker/core/balance/cluster_facts.h"

namespace sluice::broker {

std::string encode_balance_report(const BalanceReport& report);
/// Errors: malformed.
Result<BalanceReport> decode_balance_report(const std::string& bytes);

std::string encode_balance_state(const BalanceState& state);
/// A row that can't be read counts as missing, and the next plan replaces it.
BalanceState decode_balance_state(const std::string& bytes);

}  // namespace sluice::broker
