// Reads and changes the row `archive` of `_cluster`, from any thread.
#pragma once

#include <functional>

#include "broker/core/archive/archive_row.pb.h"
#include "broker/service/cluster/table_client.h"

namespace sluice::broker {

inline pb::ArchiveRow archive_row(const ServiceContext& context) {
  pb::ArchiveRow row;
  return row.ParseFromString(context.view.archive_row()) ? row : pb::ArchiveRow();
}

/// `change` gets the newest row, perhaps several times. If it returns false, the outcome is `conflict`.
inline void change_archive_row(ServiceContext& context, std::function<bool(pb::ArchiveRow&)> change,
                               TableClient::Written done) {
  context.service<TableClient>().update(
      kClusterTable,
      [change = std::move(change)](const TableState& table) -> Result<std::vector<TableWrite>> {
        const auto* const stored = table.find(kArchiveKey);
        pb::ArchiveRow row;
        if (stored != nullptr && !row.ParseFromString(stored->value)) row.Clear();
        if (!change(row)) return fail(Errc::conflict, "the archive's row has changed");
        std::string value = row.SerializeAsString();
        if (stored != nullptr && stored->value == value) return std::vector<TableWrite>();
        return std::vector<TableWrite>{{std::string(kArchiveKey), std::move(value), stored ? stored->revision : 0}};
      },
      std::move(done));
}

}  // namespace sluice::broker
