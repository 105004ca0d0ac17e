#include "protocol/transport/net/openssl.h"

#include <gtest/gtest.h>

#include "tests/protocol/transport/net/pipe.h"

namespace sluice::broker {
namespace {

/// Whether a server that is configured with `group` completes a handshake with a client that has only this group.
bool shakes_hands_with(const char* group) {
  const FixedTlsNode node;
  const auto serving = openssl::make_server_context(nullptr, node.current->chain_pem, node.current->key_pem).value();
  const auto asking = openssl::make_context(nullptr, TLS_client_method()).value();
  const openssl::Owned<SSL> server(SSL_new(serving.get())), client(SSL_new(asking.get()));
  BIO *near = nullptr, *far = nullptr;
  EXPECT_EQ(BIO_new_bio_pair(&near, 0, &far, 0), 1);
  SSL_set_bio(server.get(), near, near);
  SSL_set_bio(client.get(), far, far);
  for (SSL* side : {server.get(), client.get()})
    EXPECT_EQ(SSL_ctrl(side, SSL_CTRL_SET_GROUPS_LIST, 0, const_cast<char*>(group)), 1);
  bool complete = false;
  for (int flight = 0; flight < 4 && !complete; ++flight) {
    SSL_connect(client.get());
    complete = SSL_accept(server.get()) == 1;
  }
  openssl::take_error();
  return complete;
}

TEST(ServerContext, TakesCurvesAndNoFiniteFields) {
  EXPECT_TRUE(shakes_hands_with("P-384"));
  EXPECT_FALSE(shakes_hands_with("ffdhe2048"));
  EXPECT_FALSE(shakes_hands_with("ffdhe8192"));
}

}  // namespace
}  // namespace sluice::broker
