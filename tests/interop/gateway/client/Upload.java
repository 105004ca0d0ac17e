// Posts a file to each URL, for uploads.py: 1|2 length|chunks CERTIFICATE FILE URL...
// Version 2 is the client's default. Without TLS it then sends `Upgrade: h2c`.
import java.io.FileInputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

public class Upload {
  static SSLContext trusting(String certificate) throws Exception {
    var store = KeyStore.getInstance("JKS");
    store.load(null, null);
    try (var file = new FileInputStream(certificate)) {
      store.setCertificateEntry("gateway", CertificateFactory.getInstance("X.509").generateCertificate(file));
    }
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    var context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  public static void main(String[] words) throws Exception {
    var client = HttpClient.newBuilder().version(words[0].equals("1") ? Version.HTTP_1_1 : Version.HTTP_2).sslContext(trusting(words[2])).build();
    var file = BodyPublishers.ofFile(Path.of(words[3]));
    var body = words[1].equals("chunks") ? BodyPublishers.fromPublisher(file) : file;
    for (String url : Arrays.copyOfRange(words, 4, words.length)) {
      var answer = client.send(HttpRequest.newBuilder(URI.create(url)).POST(body).build(), BodyHandlers.ofString());
      System.out.printf("%s|%d|%d%n", answer.body(), answer.statusCode(), answer.version() == Version.HTTP_2 ? 2 : 1);
    }
  }
}
