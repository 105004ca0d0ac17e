// A TableApi that keeps what it is asked. The test gives the answers.
#pragma once

#include <deque>

#include "broker/api/table_api.h"

namespace sluice::broker {

struct FakeRows final : TableApi {
  struct Write {
    CallerPtr caller;
    WriteRowsRequest request;
    UniqueFunction<void(Result<std::uint64_t>)> done;
  };
  struct Read {
    ReadRowsRequest request;
    RowSink sink;
    int more = 0;
    bool ended = false;
  };
  struct Reader final : RowReader {
    explicit Reader(std::shared_ptr<Read> of) : read(std::move(of)) {}
    ~Reader() override { read->ended = true; }
    void more() override { ++read->more; }
    std::shared_ptr<Read> read;
  };

  void write_rows(const CallerPtr& caller, WriteRowsRequest request,
                  UniqueFunction<void(Result<std::uint64_t>)> done) override {
    writes.push_back({caller, std::move(request), std::move(done)});
  }
  std::unique_ptr<RowReader> read_rows(const CallerPtr&, ReadRowsRequest request, RowSink sink) override {
    return std::make_unique<Reader>(
        reads.emplace_back(std::make_shared<Read>(Read{std::move(request), std::move(sink)})));
  }
  void catch_up(UniqueFunction<void(Result<void>)> done) override {
    if (catching_up) catching_up();
    done({});
  }
  const std::string& environment() const override { return name; }

  std::string name = "prod";
  UniqueFunction<void()> catching_up;  ///< brings the rows that the node lacks
  std::deque<Write> writes;
  std::deque<std::shared_ptr<Read>> reads;
};

}  // namespace sluice::broker
