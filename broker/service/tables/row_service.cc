#include "broker/service/tables/row_service.h"

#include <utility>

#include "broker/service/cluster/leaders.h"
#include "broker/service/tables/platform_service.h"

namespace sluice::broker {

void RowService::write_rows(const CallerPtr& caller, WriteRowsRequest request,
                            UniqueFunction<void(Result<std::uint64_t>)> done) {
  if (context_.draining)
    return context_.defer([done = std::move(done)]() mutable { done(fail(Errc::shutting_down, "the node stops")); });
  writes_.emplace(++last_number_, std::move(done));
  context_.post(context_.platform, [caller, request = std::move(request), origin = context_.id,
                                    number = last_number_](ServiceContext& there) mutable {
    there.service<PlatformService>().write(
        *caller, std::move(request), [&there, origin, number](Result<std::uint64_t> revision) {
          there.post_to<RowService>(origin, [number, revision = std::move(revision)](RowService& rows) mutable {
            rows.writes_.extract(number).mapped()(std::move(revision));
          });
        });
  });
}

class RowService::Reader final : public RowReader {
 public:
  Reader(RowService& service, std::uint64_t number) : service_(service), id_(service.context_.id.value, number) {}
  Reader(const Reader&) = delete;
  Reader& operator=(const Reader&) = delete;
  ~Reader() override {
    service_.sinks_.erase(id_.second);
    tell([id = id_](PlatformService& platform) { platform.close(id); });
  }

  void open(ReadRowsRequest request) {
    tell([id = id_, request = std::move(request)](PlatformService& platform) mutable {
      platform.open(id, std::move(request));
    });
  }
  void more() override {
    tell([id = id_](PlatformService& platform) { platform.more(id); });
  }

 private:
  template <class Work>
  void tell(Work work) {
    service_.context_.post_to<PlatformService>(service_.context_.platform, std::move(work));
  }

  RowService& service_;
  const PlatformService::ReaderId id_;
};

std::unique_ptr<RowReader> RowService::read_rows(const CallerPtr&, ReadRowsRequest request, RowSink sink) {
  sinks_.emplace(++last_number_, std::make_shared<RowSink>(std::move(sink)));
  auto reader = std::make_unique<Reader>(*this, last_number_);
  reader->open(std::move(request));
  return reader;
}

void RowService::catch_up(UniqueFunction<void(Result<void>)> done) { catch_up_view(context_, std::move(done)); }

void RowService::take(std::uint64_t reader, Result<RowPage> page) {
  const auto found = sinks_.find(reader);
  if (found == sinks_.end()) return;
  const std::shared_ptr<RowSink> sink = found->second;  // it may destroy its reader
  (*sink)(std::move(page));
}

}  // namespace sluice::broker
