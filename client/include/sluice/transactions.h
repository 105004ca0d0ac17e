// Transactions: readers get all of their records or none, and a group's positions can be part of them.
//
//   auto job = client.process({.topics = {"orders"}, .group = "billing"},
//       [](const Record& order, Transaction& out) { out.send("invoices", invoice_of(order)); }).get();
//
//   auto writer = client.transactions({.id = "import"}).get();
//   auto tx = writer->begin();
//   tx.send("debits", a);
//   tx.send("credits", b);
//   auto done = tx.commit().get();
#pragma once

#include <sluice/client.h>
#include <sluice/transaction_types.h>

namespace sluice {
using sluice_transactions::ProcessOptions, sluice_transactions::Processor, sluice_transactions::ProcessorStatistics;
using sluice_transactions::Transaction, sluice_transactions::TransactionOptions, sluice_transactions::TransactionWriter;
}  // namespace sluice
