// A shop on port 8080 that knows nothing of tracing. POST /orders publishes its body, and answers with the record's place.
import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

public class Shop {
  public static void main(String[] arguments) throws Exception {
    var log = Logger.getLogger("shop");
    var producer = new KafkaProducer<>(Map.of("bootstrap.servers", "127.0.0.1:9092"), new StringSerializer(), new StringSerializer());
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", 8080), 0);
    server.createContext("/orders", call -> {
      var item = new String(call.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      try {
        if (item.isEmpty()) throw new IllegalArgumentException("the order is empty");
        var record = producer.send(new ProducerRecord<>("orders.paid", item)).get();
        log.info("paid for " + item);
        call.sendResponseHeaders(200, 0);
        call.getResponseBody().write((record.topic() + "/" + record.partition() + "/" + record.offset()).getBytes());
      } catch (Exception error) {
        log.log(Level.SEVERE, "the order has failed", error);
        call.sendResponseHeaders(500, -1);
      }
      call.close();
    });
    server.start();
  }
}
