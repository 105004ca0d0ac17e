#include "broker/app/node_certificates.h"

#include <gtest/gtest.h>

#include "tests/broker/app/scratch.h"
#include "tests/protocol/transport/net/drive.h"
#include "tests/protocol/transport/net/pipe.h"

namespace sluice::broker {
namespace {

struct OwnCertificatesTest : ::testing::Test {
  /// What a node presents that starts on this day.
  LoadedCertificate at_start(int day) { return OwnCertificates(data.path(), names).refresh(on_day(day)).value(); }
  WallTime on_day(int day) const { return first_day + std::chrono::days(day); }

  Scratch data;
  const std::vector<std::string> names{"localhost"};
  const WallTime first_day = std::chrono::seconds(1'800'000'000);
};

TEST_F(OwnCertificatesTest, ARunningNodeRenewsAfterTwoThirdsOfTheLifetime) {
  OwnCertificates own(data.path(), names);
  const LoadedCertificate first = own.refresh(on_day(0)).value();
  EXPECT_EQ(first.info.expires, on_day(90));
  EXPECT_LT(inspect_identity(*first.identity)->valid.from, on_day(0));
  EXPECT_EQ(own.refresh(on_day(59))->identity, first.identity);
  const LoadedCertificate second = own.refresh(on_day(60)).value();
  EXPECT_EQ(second.info.expires, on_day(150));
  EXPECT_NE(second.identity->key_pem, first.identity->key_pem);
  EXPECT_EQ(second.info.ca_pin, first.info.ca_pin);
  EXPECT_EQ(second.info.ca_pem, read_text(data / "tls/ca.pem"));
  EXPECT_EQ(at_start(61).identity->chain_pem, second.identity->chain_pem);
}

TEST_F(OwnCertificatesTest, AStartReplacesACertificateThatIsOldDamagedOrFromTheFuture) {
  const std::string pin = at_start(0).info.ca_pin;
  EXPECT_EQ(at_start(200).info.expires, on_day(290));
  EXPECT_LT(inspect_identity(*at_start(400).identity)->valid.from, on_day(0)) << "the clock may be ahead";
  EXPECT_EQ(at_start(-400).info.expires, on_day(490)) << "the clock is behind";
  at_start(1000);
  EXPECT_EQ(at_start(10).info.expires, on_day(100));
  write_text(data / "tls/node.pem", read_text(data / "tls/node.pem").substr(0, 400));
  std::filesystem::remove(data / "tls/ca.pem");
  const LoadedCertificate repaired = at_start(11);
  EXPECT_EQ(repaired.info.expires, on_day(101));
  EXPECT_EQ(repaired.info.ca_pin, pin);
  EXPECT_EQ(repaired.info.ca_pem, read_text(data / "tls/ca.pem"));
  EXPECT_EQ(at_start(3650).info.expires, on_day(3653)) << "the CA ends first";
}

TEST_F(OwnCertificatesTest, ACertificateOfAnEarlierCaIsReplacedAndADamagedCaIsNot) {
  const LoadedCertificate first = at_start(0);
  write_text(data / "tls/ca.key", "rubbish");
  EXPECT_EQ(OwnCertificates(data.path(), names).refresh(on_day(1)).error().code, Errc::corrupt);
  std::filesystem::remove(data / "tls/ca.key");
  std::filesystem::remove(data / "tls/ca.pem");
  const LoadedCertificate second = at_start(1);
  EXPECT_NE(second.info.ca_pin, first.info.ca_pin);
  EXPECT_EQ(inspect_identity(*second.identity)->last_pin, second.info.ca_pin);
}

TEST_F(OwnCertificatesTest, ARenewalThatCannotBeWrittenIsUsedNevertheless) {
  at_start(0);
  std::filesystem::create_directory(data / "tls/node.pem.new");
  EXPECT_EQ(at_start(70).info.expires, on_day(160));
}

Result<CertificateInfo> described(CertificateSource& source) {
  EventLoop loop;
  std::optional<Result<CertificateInfo>> told;
  source.describe(loop, [&](Result<CertificateInfo> info) { told = std::move(info); });
  EXPECT_FALSE(told);
  EXPECT_TRUE(drive_until(loop, [&] { return told.has_value(); }));
  return told.value();
}

TEST(NodeCertificatesTest, AQuestionMakesTheCaAndNothingBeforeIt) {
  const Scratch data;
  Settings settings;
  settings.data_dir = data.path();
  const auto certificates = std::make_shared<NodeCertificates>(settings, 2ULL << 30);
  ASSERT_TRUE(certificates->start());
  EXPECT_EQ(certificates->max_connections, 10'922U);
  EXPECT_TRUE(std::filesystem::is_empty(data.path()));
  const CertificateInfo info = described(*certificates).value();
  EXPECT_EQ(info.ca_pem, read_text(data / "tls/ca.pem"));
  EXPECT_EQ(certificates->ensure()->ca_pin, info.ca_pin);

  settings.data_dir = data / "missing";
  EXPECT_FALSE(described(*std::make_shared<NodeCertificates>(settings, 1)));
  settings.tls_cert = "none";
  EXPECT_EQ(described(*std::make_shared<NodeCertificates>(settings, 1))->expires, WallTime(0));
}

TEST(NodeCertificatesTest, TheOperatorsFilesAreReadAgainWithoutASignal) {
  const Scratch data;
  FixedTlsNode issuer;
  const auto install = [&] {
    write_text(data / "cert", issuer.current->chain_pem);
    write_text(data / "key", issuer.current->key_pem);
  };
  install();
  Settings settings;
  settings.tls_cert = data / "cert";
  settings.tls_key = data / "key";
  const auto certificates = std::make_shared<NodeCertificates>(settings, 1, std::chrono::milliseconds(5));
  ASSERT_TRUE(certificates->start());
  EXPECT_EQ(described(*certificates)->ca_pin, "");
  issuer.issue({"other.example"});
  install();
  EventLoop loop;
  EXPECT_TRUE(drive_until(loop, [&] { return (*certificates->identity())->key_pem == issuer.current->key_pem; }));
}

}  // namespace
}  // namespace sluice::broker
