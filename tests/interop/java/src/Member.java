import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.*;

/** A member of a group. It prints the partition and the offset of each record once it has processed it, and leaves at SIGTERM. */
final class Member {
  /** SIGTERM sets this flag. wakeup() could interrupt the last commit before a partition is given up. */
  private static volatile boolean over;

  static void run(Clients clients, String protocol, String group, String topic) throws Exception {
    List<String> settings = new ArrayList<>(List.of("group.id", group, "auto.offset.reset", "earliest"));
    if (Main.kafka() >= 4) settings.addAll(List.of("group.protocol", protocol));
    if (protocol.equals("classic")) settings.addAll(List.of("session.timeout.ms", "6000", "heartbeat.interval.ms", "500"));
    String fetchBytes = System.getenv("FETCH_BYTES");
    if (fetchBytes != null) settings.addAll(List.of("max.partition.fetch.bytes", fetchBytes, "fetch.max.bytes", fetchBytes));
    KafkaConsumer<byte[], byte[]> consumer = clients.consumer(settings.toArray(new String[0]));
    Thread main = Thread.currentThread();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      over = true;
      try {
        main.join();
      } catch (InterruptedException error) {
        System.err.println(error);
      }
    }));
    consumer.subscribe(List.of(topic), new ConsumerRebalanceListener() {
      @Override public void onPartitionsRevoked(Collection<TopicPartition> partitions) { commit(consumer); }
      @Override public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
    });
    while (!over) {
      ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(200));
      for (ConsumerRecord<byte[], byte[]> record : records) System.out.println(record.partition() + " " + record.offset());
      if (!records.isEmpty()) commit(consumer);
    }
    consumer.close();
    System.out.flush();
    Runtime.getRuntime().halt(0);  // exit() would wait for the hook that waits for this thread
  }

  /** A commit during a rebalance fails, and is made again before the partitions are given up. */
  private static void commit(KafkaConsumer<byte[], byte[]> consumer) {
    try {
      consumer.commitSync(Duration.ofSeconds(30));
    } catch (KafkaException error) {
      System.err.println(error);
    }
  }
}
