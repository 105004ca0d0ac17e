// A producer with Kafka's defaults, for bench/families/bench_pauses.py: Pauses ADDRESSES PARTITIONS.
// It writes to each partition of `bench` every 20 ms, and prints the partition of each acknowledged record.
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

public class Pauses {
  public static void main(String[] words) throws InterruptedException {
    var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", words[0]), new StringSerializer(), new StringSerializer());
    for (;; Thread.sleep(20))
      for (int partition = 0; partition < Integer.parseInt(words[1]); ++partition)
        producer.send(new ProducerRecord<>("bench", partition, null, "x"), (stored, error) -> {
          if (error == null) System.out.println(stored.partition());
        });
  }
}
