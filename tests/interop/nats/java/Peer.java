// The peer with jnats. peers.py describes its commands.
import io.nats.client.*;
import io.nats.client.impl.Headers;
import io.nats.service.*;
import java.time.Duration;
import java.util.Scanner;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

public class Peer {
  static final Duration LIMIT = Duration.ofSeconds(5);
  static Connection nc;

  static void work(Message job) {
    String told = new String(job.getData()) + " " + job.getHeaders().getFirst("sluice-attempt");
    System.out.println("job " + told);
    nc.publish(job.getReplyTo(), (switch (told) {
      case "bad 1" -> "+TERM";
      case "later 1" -> "-NAK {\"delay\": 3600000000000}";
      case "again 1" -> "-NAK";
      case "hold 1" -> "+WPI";
      default -> "+ACK";
    }).getBytes());
  }

  static void answer(ServiceMessage request) {
    String body = new String(request.getData());
    if (body.equals("bad")) request.respondStandardError(nc, "refused", 400);
    else request.respond(nc, "re:" + body);
  }

  static String request(String subject, String body) throws Exception {
    try {
      Message reply = nc.request(subject, body.getBytes()).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      String code = reply.hasHeaders() ? reply.getHeaders().getFirst("Nats-Service-Error-Code") : null;
      return code != null ? code : new String(reply.getData());
    } catch (ExecutionException error) {
      if (error.getCause() instanceof JetStreamStatusException told && told.getStatus().getCode() == 503) return "nobody";
      throw error;
    }
  }

  static Object obey(String verb, String subject, String body) throws Exception {
    switch (verb) {
      case "listen" -> nc.createDispatcher().subscribe(subject,
          message -> System.out.println("heard " + new String(message.getData()) + " " + message.getHeaders().getFirst("Colour")));
      case "publish" -> nc.publish(subject, new Headers().put("Colour", "red"), body.getBytes());
      case "serve" -> Service.builder().connection(nc).name(body).version("1.0.0").addServiceEndpoint(
          ServiceEndpoint.builder().endpointName("call").endpointSubject(subject).handler(Peer::answer).build()).build().startService();
      case "work" -> nc.createDispatcher().subscribe(subject, Peer::work);
      case "request" -> { return request(subject, body); }
      case "store" -> { return nc.jetStream().publish(subject, body.getBytes()).getSeqno(); }
      default -> throw new IllegalArgumentException(verb);
    }
    nc.flush(LIMIT);
    return "ok";
  }

  public static void main(String[] arguments) throws Exception {
    var options = Options.builder().servers(arguments[0].split(",")).noRandomize().reportNoResponders().connectionTimeout(LIMIT);
    if (!arguments[1].isEmpty()) options.userInfo(arguments[1], arguments[2]);
    nc = Nats.connect(options.build());
    for (var lines = new Scanner(System.in); lines.hasNextLine(); ) {
      String[] words = lines.nextLine().split(" ", -1);
      try {
        System.out.println("= " + obey(words[0], words[1], words[2]));
      } catch (Exception error) {
        System.out.println("= failed " + error);
      }
    }
    System.exit(0);
  }
}
