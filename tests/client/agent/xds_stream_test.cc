// The conversation of ADS, and the reader of its requests. tests/interop/mesh/xds_*.py test the resources.
#include <gtest/gtest.h>

#include "client/agent/xds/configuration.h"
#include "protocol/transport/web/grpc_frame.h"

namespace sluice::agent::xds {
namespace {

class AdsTalk : public testing::Test, ResourceSource {
 protected:
  using enum Kind;

  void put(Kind kind, const std::string& name, std::uint64_t content = 1) {
    stored_[{kind, name}] = Proto().number(1, content);
    stream_.outdate();
  }
  /// The due responses, such as `1 routes a b;`.
  std::string sent() {
    std::string text;
    for (const AdsResponse& response : stream_.respond(*this)) {
      text.append(response.version).append(" ").append(kind_name(response.kind));
      for (const auto& [name, content] : response.resources) text += " " + name;
      text += ';';
    }
    return text;
  }
  std::string ask(Kind kind, Names names = {}, std::string nonce = "") {
    EXPECT_FALSE(stream_.take({kind, std::move(names), std::move(nonce)}));
    return sent();
  }

  AdsStream stream_;

 private:
  Names all(Kind) const override { return {"a", "b"}; }
  std::optional<Proto> find(Kind kind, const std::string& name, Library) const override {
    const auto found = stored_.find({kind, name});
    return found == stored_.end() ? std::nullopt : std::optional(found->second);
  }

  std::map<std::pair<Kind, std::string>, Proto> stored_;
};

TEST_F(AdsTalk, OnlyAChangeIsSentAndItHasTheWholeState) {
  for (const char* name : {"a", "b", "c"}) put(routes, name);
  EXPECT_EQ(sent(), "");
  EXPECT_EQ(ask(routes, {"a", "b"}), "1 routes a b;");
  EXPECT_FALSE(stream_.has_accepted(routes, {"a"}));
  EXPECT_EQ(ask(routes, {"a", "b"}, "1"), "");
  EXPECT_TRUE(stream_.has_accepted(routes, {"a"}));
  put(routes, "c", 2);
  EXPECT_EQ(sent(), "");
  put(routes, "b", 2);
  EXPECT_EQ(sent(), "2 routes a b;");
}

TEST_F(AdsTalk, ChangesGoOutInOrderAndWaitForNoVerdict) {
  for (const Kind kind : {routes, listeners, endpoints, clusters}) {
    put(kind, "a");
    ask(kind, {"a"});
  }
  for (const Kind kind : kKinds) put(kind, "a", 2);
  EXPECT_EQ(sent(), "5 clusters a;6 endpoints a;7 listeners a;8 routes a;");
}

TEST_F(AdsTalk, NoNamesMeanAllOnlyUntilTheFirstName) {
  EXPECT_EQ(ask(listeners), "1 listeners;");
  put(listeners, "a");
  EXPECT_EQ(ask(listeners, {}, "1"), "2 listeners a;");
  EXPECT_EQ(ask(listeners, {"a"}, "2"), "");
  EXPECT_EQ(ask(listeners, {}, "2"), "");
  put(listeners, "b");
  EXPECT_EQ(sent(), "");
  EXPECT_EQ(ask(listeners, {"*"}, "2"), "3 listeners a b;");
}

TEST_F(AdsTalk, ANameThatReturnsIsAnsweredEvenWithAnOldNonce) {
  put(endpoints, "a");
  EXPECT_EQ(ask(endpoints, {"a"}), "1 endpoints a;");
  stream_.take({endpoints});
  EXPECT_EQ(ask(endpoints, {"a"}, "of an earlier agent"), "2 endpoints a;");
}

TEST_F(AdsTalk, AResourceThatIsNotKnownYetDelaysNoOther) {
  EXPECT_EQ(ask(endpoints, {"a", "b"}), "");
  put(endpoints, "b");
  EXPECT_EQ(sent(), "1 endpoints b;");
  ask(endpoints, {"a", "b"}, "1");
  EXPECT_FALSE(stream_.has_accepted(endpoints, {"a", "b"}));
}

TEST_F(AdsTalk, ARejectionIsToldOnceAndItsVersionIsNotRepeated) {
  put(endpoints, "a");
  ask(clusters);
  ask(endpoints, {"a"});
  const AdsRequest rejection{endpoints, {"a"}, "2", "no weight"};
  EXPECT_EQ(stream_.take(rejection), "its endpoints: no weight");
  EXPECT_FALSE(stream_.take(rejection));
  put(clusters, "a");
  EXPECT_EQ(sent(), "3 clusters a;");
  EXPECT_EQ(ask(clusters, {}, "3"), "");
  EXPECT_EQ(ask(endpoints, {"a"}, "2"), "");
  EXPECT_FALSE(stream_.has_accepted(endpoints, {}));
  EXPECT_EQ(stream_.rejection(), "its endpoints: no weight");
  put(endpoints, "a", 2);
  EXPECT_EQ(sent(), "4 endpoints a;");
  ask(endpoints, {"a"}, "4");
  EXPECT_EQ(stream_.rejection(), "");
}

TEST_F(AdsTalk, AChangedClusterOrListenerGetsWhatEndsItsWarming) {
  for (const Kind kind : kKinds) {
    put(kind, "a");
    ask(kind, {"a"});
  }
  put(clusters, "a", 2);
  put(listeners, "a", 2);
  EXPECT_EQ(sent(), "5 clusters a;6 listeners a;");
  EXPECT_EQ(ask(clusters, {"a"}, "5"), "7 endpoints a;");
  EXPECT_EQ(ask(listeners, {"a"}, "6"), "8 routes a;");
  EXPECT_EQ(ask(endpoints, {"a"}, "7"), "");
}

TEST(XdsConfiguration, AGrpcServerIsCompleteOnlyWithItsCallers) {
  Options options;
  options.mode = Mode::grpc;
  options.program_port = 1;
  Configuration configuration(options);
  configuration.destinations["pay"] = {};
  for (const std::string routes : {"outbound/pay", "inbound"}) {
    AdsStream stream;
    stream.take({Kind::routes, {routes}});
    stream.take({Kind::routes, {routes}, stream.respond(configuration).at(0).version});
    EXPECT_EQ(configuration.is_complete_at(stream), routes == "inbound");
  }
}

std::string in_grpc_frame(const std::string& message) { return web::grpc_prefix(message) + message; }

TEST(XdsReader, TakesRequestsInPiecesOfAnySize) {
  const Proto request = Proto()
                            .text(discovery_request::kTypeUrl, "type.googleapis.com/envoy.config.listener.v3.Listener")
                            .text(discovery_request::kResourceNames, "pay")
                            .text(discovery_request::kResourceNames, std::string(kMostNameBytes + 1, 'x'))
                            .number(discovery_request::kResponseNonce, 7)
                            .message(discovery_request::kErrorDetail, Proto().number(1, 3).text(2, "wrong\n"));
  const std::string bytes = in_grpc_frame(request.bytes()) + in_grpc_frame("");
  for (const std::size_t size : {1U, 7U, 1'000U}) {
    AdsReader reader;
    std::vector<AdsRequest> read;
    for (std::size_t at = 0; at < bytes.size(); at += size) {
      const auto more = reader.add(bytes.substr(at, size));
      ASSERT_TRUE(more);
      read.insert(read.end(), more->begin(), more->end());
    }
    ASSERT_EQ(read.size(), 2U);
    EXPECT_EQ(read[0].kind, Kind::listeners);
    EXPECT_EQ(read[0].names, Names{"pay"});
    EXPECT_EQ(read[0].rejection, "wrong");
    EXPECT_FALSE(read[1].kind);
  }
}

TEST(XdsReader, RefusesWhatIsBrokenOrTooLarge) {
  Proto many;
  for (std::size_t nth = 0; nth < kMostNames; ++nth) many.text(discovery_request::kResourceNames, std::to_string(nth));
  EXPECT_TRUE(AdsReader().add(in_grpc_frame(many.bytes())));
  EXPECT_FALSE(AdsReader().add(in_grpc_frame(many.text(discovery_request::kResourceNames, "more").bytes())));
  EXPECT_FALSE(AdsReader().add(in_grpc_frame("\x1a\x05x")));
  EXPECT_FALSE(AdsReader().add({"\1\0\0\0\0", 5}));
  EXPECT_FALSE(AdsReader().add({"\0\0\x10\0\1", 5}));
}

}  // namespace
}  // namespace sluice::agent::xds
