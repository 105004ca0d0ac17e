import com.fasterxml.jackson.databind.*;
import java.io.*;
import java.net.URL;
import java.security.*;
import java.security.cert.CertificateFactory;
import java.util.*;
import javax.net.ssl.*;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.*;

/** Fetches tokens for Kafka 2.8, which has OAUTHBEARER but no OIDC. */
public final class Tokens implements AuthenticateCallbackHandler {
  private record Token(String value, String principalName, Long startTimeMs, long lifetimeMs, Set<String> scope)
      implements OAuthBearerToken {}

  @Override public void configure(Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> entries) {}
  @Override public void close() {}

  @Override public void handle(Callback[] callbacks) throws IOException {
    for (Callback callback : callbacks) {
      if (callback instanceof OAuthBearerTokenCallback wanted) wanted.token(fetch());
    }
  }

  private static Token fetch() throws IOException {
    String name = System.getenv("NAME"), login = name + ":" + System.getenv("SECRET");
    HttpsURLConnection request = (HttpsURLConnection) new URL(System.getenv("TOKEN_URL")).openConnection();
    request.setSSLSocketFactory(sockets());
    request.setRequestProperty("Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes()));
    request.setDoOutput(true);
    request.getOutputStream().write("grant_type=client_credentials".getBytes());
    JsonNode answer = new ObjectMapper().readTree(request.getInputStream());
    long now = System.currentTimeMillis(), end = now + 1000 * answer.get("expires_in").asLong();
    return new Token(answer.get("access_token").asText(), name, now, end, Set.of());
  }

  private static SSLSocketFactory sockets() throws IOException {
    try (InputStream file = new FileInputStream(System.getenv("CA"))) {
      KeyStore roots = KeyStore.getInstance("JKS");
      roots.load(null, null);
      for (var root : CertificateFactory.getInstance("X.509").generateCertificates(file)) {
        roots.setCertificateEntry("ca" + roots.size(), root);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(roots);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException error) {
      throw new IOException(error);
    }
  }
}
