// SCRAM: the example of RFC 7677, the forms that real clients send, and what a server must refuse.
#include "protocol/sasl/scram.h"

#include <gtest/gtest.h>

#include <functional>
#include <vector>

#include "tests/protocol/sasl/scram_client.h"

namespace sluice::sasl {
namespace {

constexpr std::uint32_t kFewIterations = 2;

ScramKeys keys_of(std::string_view password, Hash hash = Hash::sha256) {
  return scram_keys(hash, password, "salt", kFewIterations);
}

/// Logs in with the right password. `text` makes the last message, without its proof, of the whole nonce.
Result<ScramServer::Proven> finish_with(const std::function<std::string(const std::string&)>& text,
                                        const std::string& header = "n,,") {
  SeededRandom random(1);
  ScramServer server(Hash::sha256);
  ScramClient client(Hash::sha256, "anna", "right", "mine", header);
  EXPECT_EQ(server.begin(client.first()).value(), "anna");
  const std::string challenge = server.challenge("salt", kFewIterations, random);
  const std::vector keys{keys_of("right")};
  return server.finish(client.signed_final(challenge, text(ScramClient::attribute(challenge, 'r'))), keys);
}

// The server's nonce is random, so the example anchors the tests' client, and the client then tests the server.
TEST(Scram, TheClientOfTheTestsMakesTheExampleOfRfc7677) {
  ScramClient client(Hash::sha256, "user", "pencil", "rOprNGfwEbeRWgbNEkqO");
  EXPECT_EQ(client.first(), "n,,n=user,r=rOprNGfwEbeRWgbNEkqO");
  EXPECT_EQ(client.final("r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096"),
            "c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,"
            "p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");
  EXPECT_TRUE(client.accepts("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="));
}

TEST(Scram, ProvesEitherSecretWithEitherHashAndNoOther) {
  SeededRandom random(1);
  for (const Hash hash : {Hash::sha256, Hash::sha512}) {
    const std::vector keys{keys_of("0", hash), keys_of("1", hash)};
    for (std::size_t known = 0; known <= 2; ++known) {
      for (std::size_t password = 0; password <= 2; ++password) {
        ScramServer server(hash);
        ScramClient client(hash, "anna", std::to_string(password));
        ASSERT_TRUE(server.begin(client.first()));
        const std::string last = client.final(server.challenge("salt", kFewIterations, random));
        const auto proven = server.finish(last, std::span(keys).first(known));
        ASSERT_EQ(proven.has_value(), password < known);
        if (!proven) {
          EXPECT_EQ(proven.error().message, "the user is unknown, or the secret is wrong");
          continue;
        }
        EXPECT_EQ(proven->index, password);
        EXPECT_TRUE(client.accepts(proven->server_final));
      }
    }
  }
}

TEST(Scram, AcceptsTheWholeNonceAndTheFormOfOldLibrdkafkaOnly) {
  EXPECT_TRUE(finish_with([](const auto& nonce) { return "c=biws,r=" + nonce; }));
  EXPECT_TRUE(finish_with([](const auto& nonce) { return "c=biws,r=mine" + nonce; }));
  EXPECT_FALSE(finish_with([](const auto& nonce) { return "c=biws,r=minemine" + nonce; }));
  EXPECT_FALSE(finish_with([](const auto& nonce) { return "c=biws,r=else" + nonce; }));
  EXPECT_FALSE(finish_with([](const auto& nonce) { return "c=biws,r=" + nonce + "x"; }));
  EXPECT_FALSE(finish_with([](const auto& nonce) { return "c=biws,r=" + nonce.substr(4); }));
  EXPECT_FALSE(finish_with([](const auto& nonce) { return "c=biws,r=" + nonce.substr(0, nonce.size() - 1); }));
  EXPECT_FALSE(finish_with([](const auto&) { return "c=biws,r=mine"; }));
}

TEST(Scram, TheLastMessageRepeatsTheHeaderAsItWasSent) {
  for (const std::string sent : {"n,,", "y,,", "n,a=anna,"}) {
    for (const std::string repeated : {"n,,", "y,,", "n,a=anna,"}) {
      const auto proven =
          finish_with([&](const auto& nonce) { return "c=" + to_base64(repeated) + ",r=" + nonce; }, sent);
      EXPECT_EQ(proven.has_value(), sent == repeated) << sent << " " << repeated;
    }
  }
}

TEST(Scram, IgnoresExtensionsUnlessTheyAreMandatory) {
  EXPECT_TRUE(ScramServer(Hash::sha256).begin("n,,n=anna,r=abc,tokenauth=false"));
  EXPECT_TRUE(finish_with([](const auto& nonce) { return "c=biws,r=" + nonce + ",x=1"; }));
  EXPECT_FALSE(finish_with([](const auto& nonce) { return "c=biws,r=" + nonce + ",m=1"; }));
  for (const char* first :
       {"n,,m=x,n=anna,r=abc", "n,,n=anna,r=abc,m=x", "p=tls-unique,,n=anna,r=abc", "n,a=bob,n=anna,r=abc"})
    EXPECT_EQ(ScramServer(Hash::sha256).begin(first).error().code, Errc::unsupported) << first;
}

TEST(Scram, NamesAreBytes) {
  EXPECT_EQ(ScramServer(Hash::sha256).begin("n,,n=a=2Cb=3Dc,r=abc").value(), "a,b=c");
  EXPECT_EQ(ScramServer(Hash::sha256).begin("n,,n=I\xc2\xadX,r=abc").value(), "I\xc2\xadX");  // SASLprep gives "IX"
}

TEST(Scram, RefusesMalformedFirstMessages) {
  for (const char* first : {"", "n", "n,", "n,,", "x,,n=a,r=b", "n,b,n=a,r=b", "n,,n=a", "n,,r=b", "n,,r=b,n=a",
                            "n,,n=,r=b", "n,,n=a,r=", "n,,n=a=b,r=c", "n,,n=a=2,r=c", "n,,n=a,r=b c"})
    EXPECT_EQ(ScramServer(Hash::sha256).begin(first).error().code, Errc::malformed) << first;
  EXPECT_EQ(ScramServer(Hash::sha256).begin("n,,n=a,r=" + std::string(kMaxScramMessageBytes, 'x')).error().code,
            Errc::too_large);
}

TEST(Scram, AnExchangeChecksOneProofAndNoOtherExchangeAcceptsIt) {
  SeededRandom random(1);
  const std::vector keys{keys_of("right")};
  ScramClient client(Hash::sha256, "anna", "right");
  ScramServer server(Hash::sha256);
  ASSERT_TRUE(server.begin(client.first()));
  const std::string last = client.final(server.challenge("salt", kFewIterations, random));
  const std::string without_proof = last.substr(0, last.rfind(",p="));
  for (const std::string& bad : {std::string(), without_proof, without_proof + ",p=AAAA", last + ",x=1"}) {
    ScramServer copy = server;
    EXPECT_FALSE(copy.finish(bad, keys)) << bad;
    EXPECT_FALSE(copy.finish(last, keys)) << "a second try";
  }
  EXPECT_TRUE(server.finish(last, keys));
  EXPECT_FALSE(server.finish(last, keys));
  EXPECT_FALSE(server.begin(client.first()));

  ScramServer other(Hash::sha256);
  ASSERT_TRUE(other.begin(client.first()));
  other.challenge("salt", kFewIterations, random);
  EXPECT_FALSE(other.finish(last, keys));
  EXPECT_FALSE(ScramServer(Hash::sha256).finish(last, keys));
}

}  // namespace
}  // namespace sluice::sasl
