// Reads `orders.paid` as the group `audit`, and knows nothing of tracing.
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

public class Audit {
  public static void main(String[] arguments) {
    Map<String, Object> settings = Map.of("bootstrap.servers", "127.0.0.1:9092", "group.id", "audit", "auto.offset.reset", "earliest");
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("orders.paid"));
      for (int read = 0; read == 0;) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) read++;
      }
      consumer.commitSync();
    }
  }
}
