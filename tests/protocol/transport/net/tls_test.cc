#include "protocol/transport/net/tls.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>
#include <optional>

#include "protocol/transport/net/openssl.h"
#include "tests/protocol/transport/net/drive.h"
#include "tests/protocol/transport/net/pipe.h"

namespace sluice::broker {
namespace {

class Tls : public ::testing::Test {
 protected:
  ~Tls() override {
    if (give_up_) give_up_();
  }
  void settle() {
    while (loop_.poll() || tls_.busy()) {
    }
  }
  /// Starts both sides on the wires.
  void begin(const TlsTrust& trust, const std::string& host = "localhost") {
    connected_.reset();
    server_ = std::make_unique<PipeEnd>(loop_, up_, down_);
    ASSERT_TRUE(tls_.upgrade(server_, {}));
    auto client = TlsClient::make(trust, {}, shown_);
    ASSERT_TRUE(client) << client.error().message;
    give_up_ = (*client)->connect(loop_, std::make_unique<PipeEnd>(loop_, down_, up_), host, [this](auto stream) {
      connected_ = stream ? Result<void>() : fail(stream.error());
      if (stream) client_ = std::move(*stream);
    });
    settle();
  }
  void new_wires() {
    client_.reset();
    server_.reset();
    up_ = std::make_shared<Wire>();
    down_ = std::make_shared<Wire>();
  }
  /// The client's error; empty if the handshake succeeds.
  std::string refusal(const TlsTrust& trust, const std::string& host = "localhost") {
    new_wires();
    begin(trust, host);
    if (!connected_) return "the handshake has not ended";
    if (!*connected_) EXPECT_EQ(connected_->error().code, Errc::config);
    return *connected_ ? "" : connected_->error().message;
  }
  Result<std::string> read(Stream& from, std::size_t space = 100'000) {
    std::string text(space, '\0');
    std::optional<Result<std::size_t>> got;
    from.read_some(std::as_writable_bytes(std::span(text)), [&](Result<std::size_t> size) { got = std::move(size); });
    EXPECT_FALSE(got) << "a callback inside its call";
    if (!drive_until(loop_, [&] { return got.has_value(); })) from.close();
    if (!got || !*got) return fail(got ? got->error() : Error{Errc::timed_out, "nothing came"});
    return text.substr(0, **got);
  }
  std::string read_all(Stream& from, std::size_t size, std::size_t space = 100'000) {
    std::string text;
    while (text.size() < size) {
      const auto part = read(from, space);
      if (!part || part->empty()) break;
      text += *part;
    }
    return text;
  }
  /// Starts a write of pieces of these sizes, and returns their bytes.
  std::string write(Stream& to, const std::vector<std::size_t>& sizes) {
    std::string all;
    std::vector<SharedBytes> pieces;
    for (const std::size_t size : sizes) {
      for (std::size_t i = 0; i < size; ++i) all += static_cast<char>(all.size() % 251);
      pieces.push_back(SharedBytes::copy_of(as_bytes(all).last(size)));
    }
    const int before = writes_;
    to.write(std::move(pieces), [this](const Result<void>& written) { writes_ += written ? 1 : 1000; });
    EXPECT_EQ(writes_, before) << "a callback inside its call";
    return all;
  }

  EventLoop loop_;
  std::shared_ptr<FixedTlsNode> node_ = std::make_shared<FixedTlsNode>(2);
  bool asks_ = false;
  const TlsIdentity* shown_ = nullptr;
  TlsServer tls_{loop_, node_, {{"h2", "http/1.1"}, [this] { return asks_; }}};
  std::shared_ptr<Wire> up_ = std::make_shared<Wire>(), down_ = std::make_shared<Wire>();
  std::unique_ptr<Stream> server_, client_;
  UniqueFunction<void()> give_up_;
  std::optional<Result<void>> connected_;
  int writes_ = 0;
};

#define EXPECT_SAYS(text, part) EXPECT_PRED_FORMAT2(::testing::IsSubstring, part, text)

TEST_F(Tls, CarriesPiecesOfEverySizeBothWaysHoweverTheBytesAreSplit) {
  for (const std::size_t split : {std::size_t{977}, std::size_t{16'406}, SIZE_MAX})
    for (const std::size_t space : {std::size_t{700}, std::size_t{100'000}}) {
      new_wires();
      up_->most_a_read = down_->most_a_read = split;
      begin(node_->pin());
      ASSERT_TRUE(client_);
      writes_ = 0;
      const std::string asked = write(*client_, {0, 1, 4095, 4096, 0, 16'384, 3, 16'385, 200'000, 7, 0});
      const std::string answered = write(*server_, {140'000, 5});
      EXPECT_TRUE(read_all(*server_, asked.size(), space) == asked);
      EXPECT_TRUE(read_all(*client_, answered.size(), space) == answered);
      settle();
      EXPECT_EQ(writes_, 2);
    }
  EXPECT_TRUE(server_->encrypted());
  EXPECT_FALSE(server_->local());
}

TEST_F(Tls, TakesAClientHelloByteByByte) {
  up_->most_a_read = down_->most_a_read = 1;
  begin(node_->pin());
  ASSERT_TRUE(client_);
  const std::string sent = write(*client_, {100});
  EXPECT_EQ(read_all(*server_, 100), sent);
  EXPECT_EQ(node_->handshakes, 1U);
}

TEST_F(Tls, AWriteAndAReadWaitForADelayedHandshake) {
  up_->held = true;
  begin(node_->pin());
  const std::string sent = write(*server_, {10});
  settle();
  EXPECT_EQ(down_->written, 0U);
  EXPECT_EQ(server_->answered_at(), SteadyTime(0));
  up_->held = false;
  PipeEnd::stir(loop_, up_);
  settle();
  ASSERT_TRUE(client_);
  EXPECT_EQ(read_all(*client_, 10), sent);
  EXPECT_GT(server_->answered_at(), SteadyTime(0));
}

TEST_F(Tls, ACutInTheHandshakeEndsBothSidesWithAnError) {
  for (std::size_t cut = 0; cut < 200; cut += 13) {
    new_wires();
    up_->cut_after = cut;
    begin(node_->pin());
    EXPECT_SAYS(read(*server_).error().message, "during the TLS handshake");
    server_.reset();
    settle();
    ASSERT_TRUE(connected_);
    EXPECT_EQ(connected_->error().code, Errc::io_error);
  }
  EXPECT_EQ(node_->connections, 0U);
}

TEST_F(Tls, ACutOrAChangedByteGivesOutOnlyWholeRecords) {
  for (const bool cut : {true, false}) {
    new_wires();
    begin(node_->pin());
    const std::string sent = write(*client_, {20'000});
    if (cut) up_->cut_after = up_->written - 5;
    if (!cut) up_->bytes[up_->bytes.size() - 100] ^= 1;
    EXPECT_TRUE(read_all(*server_, 16'384) == sent.substr(0, 16'384));
    const auto end = read(*server_);
    EXPECT_EQ(end.value_or("an error"), cut ? "" : "an error");
  }
}

TEST_F(Tls, SmallPiecesShareRecords) {
  begin(node_->pin());
  const std::size_t before = down_->written;
  write(*server_, std::vector<std::size_t>(1000, 20));
  EXPECT_EQ(down_->written - before, 20'000U + 2 * 22);
}

TEST_F(Tls, EncryptsOnlyALittleAheadOfAPeerThatTakesNothing) {
  begin(node_->pin());
  down_->room = 0;
  auto buffer = std::make_shared<std::string>(2'000'000, 'x');
  for (std::size_t i = 0; i < buffer->size(); ++i) (*buffer)[i] = static_cast<char>(i % 251);
  const std::string sent = buffer->substr(0, 500'000);
  server_->write({SharedBytes(buffer, as_bytes(*buffer).first(sent.size()), buffer->size())}, [](const auto&) {});
  settle();
  EXPECT_LT(down_->bytes.size(), 129U << 10);
  EXPECT_GE(server_->untaken_bytes(), sent.size());
  EXPECT_EQ(buffer.use_count(), 2);
  server_->own_unsent();
  EXPECT_EQ(buffer.use_count(), 1);
  EXPECT_TRUE(read_all(*client_, sent.size()) == sent);
  EXPECT_EQ(server_->untaken_bytes(), 0U);
}

TEST_F(Tls, WaitsWithASmallBufferAfterMuchHasCome) {
  begin(node_->pin());
  const std::string sent = write(*client_, {300'000});
  EXPECT_TRUE(read_all(*server_, sent.size()) == sent);
  EXPECT_GT(up_->reader_space, 16'000U);
  std::vector<std::byte> space(100'000);
  server_->read_some(space, [](const auto&) { FAIL(); });
  settle();
  EXPECT_EQ(up_->reader_space, 2048U);
  server_->close();
}

TEST_F(Tls, AnEmptyWriteEndsAndACloseIsSeenAsTheEnd) {
  begin(node_->pin());
  write(*client_, {0});
  settle();
  EXPECT_EQ(writes_, 1);
  client_->close();
  EXPECT_EQ(read(*server_).value(), "");
}

TEST_F(Tls, TheClientChecksTheCaTheNameAndTheTime) {
  using Kind = TlsTrust::Kind;
  const FixedTlsNode other;
  for (const char* host : {"localhost", "LOCALHOST.", "127.0.0.1", "::1"}) EXPECT_EQ(refusal(node_->pin(), host), "");
  EXPECT_SAYS(refusal(node_->pin(), "other.example"), "does not name 'other.example'");
  EXPECT_SAYS(refusal(node_->pin(), "127.0.0.2"), "tls.names");
  EXPECT_SAYS(refusal(node_->pin(), ""), "host name");
  EXPECT_SAYS(refusal(other.pin()), "is not from the CA sha256:");
  EXPECT_SAYS(read(*server_).error().message, "must trust the node's CA");
  EXPECT_SAYS(refusal({Kind::system}), "that this system trusts");
  EXPECT_EQ(refusal({Kind::anybody}, "other.example"), "");

  const std::string path = ::testing::TempDir() + "sluice_ca_" + std::to_string(::getpid());
  std::ofstream(path) << other.authority.chain_pem;
  EXPECT_SAYS(refusal({Kind::file, path}), "is not from a CA in " + path);
  std::ofstream(path, std::ios::app) << node_->authority.chain_pem;
  EXPECT_EQ(refusal({Kind::file, path}), "");
  ::unlink(path.c_str());
  EXPECT_SAYS(TlsClient::make({Kind::file, path}).error().message, "No such file");
  EXPECT_SAYS(TlsClient::make({Kind::pin, "sha256:AB"}).error().message, "64 hex digits");

  node_->issue({"localhost"}, days_from_now(-2, -1));
  EXPECT_SAYS(refusal(node_->pin()), "has expired");
}

TEST_F(Tls, TheServerHearsOfARefusalEvenIfItAnswersBeforeTheClientsWriteHasEnded) {
  up_->held = true;
  up_->room = 0;
  begin(FixedTlsNode().pin());
  auto end_write = std::exchange(up_->drained, nullptr);
  up_->held = false;
  PipeEnd::stir(loop_, up_);
  settle();
  ASSERT_GT(down_->written, 0U);
  if (!up_->ended) up_->drained = std::move(end_write);
  PipeEnd::stir(loop_, up_);
  settle();
  ASSERT_TRUE(connected_);
  EXPECT_FALSE(*connected_);
  EXPECT_EQ(node_->rejections, 1U);
}

TEST_F(Tls, SendingThePinnedCaAlongDoesNotMakeACertificateGood) {
  const FixedTlsNode other;
  node_->current = std::make_shared<TlsIdentity>(
      TlsIdentity{other.current->chain_pem + node_->authority.chain_pem, other.current->key_pem});
  EXPECT_SAYS(refusal(node_->pin()), "is not from the CA");
}

TEST_F(Tls, TheClientSaysThatAPeerSpeaksNoTls) {
  down_->bytes = "HTTP/1.1 400 Bad Request\r\n\r\n";
  begin(node_->pin());
  EXPECT_SAYS(connected_.value().error().message, "does not answer with TLS");
}

TEST_F(Tls, AHandshakeThatIsGivenUpCallsNobody) {
  down_->held = true;
  begin(node_->pin());
  give_up_();
  settle();
  EXPECT_FALSE(connected_);
  EXPECT_TRUE(up_->ended);
}

TEST_F(Tls, StreamsThatCloseDuringTheirStepDoNotStopTheNextHandshake) {
  up_->held = true;
  begin(node_->pin());
  const std::string hello = up_->bytes;
  for (int turns = 0; turns < 20; ++turns) {
    const auto down = std::make_shared<Wire>();
    std::unique_ptr<Stream> hasty = std::make_unique<PipeEnd>(loop_, std::make_shared<Wire>(), down);
    ASSERT_TRUE(tls_.upgrade(hasty, as_bytes(hello)));
    for (int i = 0; i < turns % 3; ++i) loop_.poll();
    EXPECT_TRUE(hasty->has_unread() || down->written > 0) << "the client owes nothing while the server computes";
    hasty.reset();
    if (turns % 2 == 0) settle();
  }
  up_->held = false;
  PipeEnd::stir(loop_, up_);
  settle();
  EXPECT_TRUE(client_);
  EXPECT_EQ(node_->connections, 1U);
}

TEST_F(Tls, AServerMayEndDuringAStep) {
  up_->held = true;
  begin(node_->pin());
  const auto down = std::make_shared<Wire>();
  {
    TlsServer ending(loop_, node_);
    std::unique_ptr<Stream> stream = std::make_unique<PipeEnd>(loop_, std::make_shared<Wire>(), down);
    ASSERT_TRUE(ending.upgrade(stream, as_bytes(up_->bytes)));
    loop_.poll();
    EXPECT_TRUE(ending.busy());
  }
  settle();
  EXPECT_EQ(down->written, 0U);
  EXPECT_EQ(node_->connections, 1U);
}

TEST_F(Tls, AHandshakeWaitsUntilTheCertificateIsMade) {
  const auto made = std::exchange(node_->current, nullptr);
  begin(node_->pin());
  EXPECT_FALSE(connected_);
  node_->current = made;
  EXPECT_TRUE(drive_until(loop_, [&] { return client_ != nullptr; }));
}

TEST_F(Tls, AnEndlessClientHelloIsRefused) {
  up_->bytes = std::string("\x16\x03\x01\x40\x00\x01\x01\xff\x00", 9) + std::string(16'380, 'a');
  for (int i = 0; i < 2; ++i) up_->bytes += std::string("\x16\x03\x01\x40\x00", 5) + std::string(16'384, 'a');
  begin(node_->pin());
  EXPECT_SAYS(read(*server_).error().message, "more than 32768 bytes");
  EXPECT_EQ(node_->failed_handshakes, 1U);
}

TEST_F(Tls, ConnectionsBeyondTheNodesLimitAreRefused) {
  const auto upgraded = [&](std::unique_ptr<Stream>& stream) {
    stream = std::make_unique<PipeEnd>(loop_, std::make_shared<Wire>(), std::make_shared<Wire>());
    return tls_.upgrade(stream, {});
  };
  std::unique_ptr<Stream> first, second, third;
  EXPECT_TRUE(upgraded(first) && upgraded(second));
  EXPECT_EQ(upgraded(third).error().code, Errc::limit_reached);
  EXPECT_FALSE(third->encrypted());
  first->close();
  EXPECT_TRUE(upgraded(third));
}

TEST(Certificates, HaveTheirNamesAndTimesAndNeedTheirKey) {
  const FixedTlsNode node;
  const Validity valid{std::chrono::seconds(1'000'000'000), std::chrono::seconds(3'000'000'000)};
  const std::vector<std::string> names{"a.example", "*.b.example", "10.0.0.1", "fe80::1"};
  const TlsIdentity made = issue_certificate(node.authority, names, valid).value();
  const CertificateFacts facts = inspect_identity(made).value();
  EXPECT_EQ(facts.names, names);
  EXPECT_EQ(facts.valid.from, valid.from);
  EXPECT_EQ(facts.valid.until, valid.until);
  EXPECT_EQ(facts.last_pin, node.pin().value);
  EXPECT_SAYS(inspect_identity({made.chain_pem, node.current->key_pem}).error().message, "does not match");
  EXPECT_SAYS(inspect_identity({made.chain_pem, ""}).error().message, "no private key");
  EXPECT_SAYS(inspect_identity({made.key_pem, made.key_pem}).error().message, "no certificate");
  EXPECT_SAYS(inspect_identity({made.chain_pem.substr(0, made.chain_pem.size() - 90), made.key_pem}).error().message,
              "certificate 2 is damaged");
  EXPECT_EQ(certificate_name("Broker.Example."), "broker.example");
  EXPECT_EQ(certificate_name("[0:0::1]"), "::1");
  for (const char* wrong : {"", "a,DNS:b", "a..b", ".a", "a b", "*", "a.*.b", "h\xc3\xa4"})
    EXPECT_EQ(certificate_name(wrong), "") << wrong;
}

TEST_F(Tls, EachServerNameGetsItsIdentityAlsoAboveTheLimitOfContexts) {
  for (std::size_t nth = 0; nth <= TlsServer::kMostContexts; ++nth) {
    const std::string name = "host" + std::to_string(nth);
    node_->by_name[name] =
        std::make_shared<TlsIdentity>(issue_certificate(node_->authority, {name}, days_from_now(-1, 1)).value());
    ASSERT_EQ(refusal(node_->pin(), name), "");
  }
  for (const char* name : {"HOST0", "localhost", "127.0.0.1"}) EXPECT_EQ(refusal(node_->pin(), name), "") << name;
  EXPECT_SAYS(refusal(node_->pin(), "stranger"), "stranger");
}

TEST_F(Tls, TrustsTheCasInAText) {
  EXPECT_EQ(refusal({TlsTrust::Kind::pem, node_->authority.chain_pem}), "");
  EXPECT_SAYS(refusal({TlsTrust::Kind::pem, FixedTlsNode().authority.chain_pem}), "not from the given CA");
  EXPECT_FALSE(TlsClient::make({TlsTrust::Kind::pem, "no PEM"}));
}

TEST_F(Tls, AServerThatAsksGetsAnyChainOrNone) {
  const FixedTlsNode stranger;
  node_->by_name["localhost"] = std::make_shared<TlsIdentity>(*node_->current);
  for (const bool asks : {false, true})
    for (const bool shows : {false, true}) {
      asks_ = asks;
      shown_ = shows ? stranger.current.get() : nullptr;
      ASSERT_EQ(refusal(node_->pin()), "");
      const std::string sent = write(*client_, {5});
      EXPECT_EQ(read_all(*server_, 5), sent);
      EXPECT_EQ(server_->peer_certificates().size(), asks && shows ? 2U : 0U);
    }
}

TEST_F(Tls, TheServersOrderChoosesTheProtocol) {
  const auto chosen_of = [this](std::string_view offered) {
    const auto context = openssl::make_context(nullptr, TLS_client_method()).value();
    const openssl::Owned<SSL> ssl(SSL_new(context.get()));
    SSL_set_bio(ssl.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    SSL_set_alpn_protos(ssl.get(), reinterpret_cast<const unsigned char*>(offered.data()),
                        static_cast<unsigned>(offered.size()));
    SSL_connect(ssl.get());
    std::string hello(BIO_ctrl_pending(SSL_get_wbio(ssl.get())), '\0');
    BIO_read(SSL_get_wbio(ssl.get()), hello.data(), static_cast<int>(hello.size()));
    new_wires();
    server_ = std::make_unique<PipeEnd>(loop_, up_, down_);
    client_ = std::make_unique<PipeEnd>(loop_, down_, up_);
    EXPECT_TRUE(tls_.upgrade(server_, as_bytes(hello)));
    settle();
    const std::string answer = read(*client_).value();
    BIO_write(SSL_get_rbio(ssl.get()), answer.data(), static_cast<int>(answer.size()));
    EXPECT_EQ(SSL_connect(ssl.get()), 1);
    const unsigned char* name = nullptr;
    unsigned size = 0;
    SSL_get0_alpn_selected(ssl.get(), &name, &size);
    return std::string(name, name + size);
  };
  EXPECT_EQ(chosen_of("\x08http/1.1\x02h2"), "h2");
  EXPECT_EQ(chosen_of("\x02h3\x08http/1.1"), "http/1.1");
  EXPECT_EQ(chosen_of("\x02h3"), "");
}

}  // namespace
}  // namespace sluice::broker
