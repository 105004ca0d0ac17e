// The load of the family `usual`: Kafka's clients with their defaults, keyed records of 1 KiB, and three consumer groups.
//
//   Usual ADDRESS TOPIC SECONDS FIRST_RATE LIMIT_MS
//
// Each step sends for SECONDS at a fixed rate, and the next one sends a quarter more. It prints its records a second, and
// the p99 in ms of the time to the consumers. That time begins when a record was due, so a stalled producer counts.
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

public class Usual {
  static final int GROUPS = 3, WARM_SECONDS = 30, WARM_RATE = 4000, MOST_SETTLING_SECONDS = 180;

  record Step(long[] nanos, AtomicInteger count, CountDownLatch missing) {
    void add(long time) {
      nanos[count.getAndIncrement()] = time;
      missing.countDown();
    }
  }

  static volatile Step step;

  public static void main(String[] words) throws InterruptedException {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
    String address = words[0], topic = words[1];
    for (int nth = 0; nth < GROUPS; nth++) {
      String group = topic + nth;
      new Thread(() -> consume(address, topic, group)).start();
    }
    var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", address), new ByteArraySerializer(), new ByteArraySerializer());
    p99Ms(producer, topic, WARM_RATE, WARM_SECONDS);
    int seconds = Integer.parseInt(words[2]), rate = Integer.parseInt(words[3]), limitMs = Integer.parseInt(words[4]);
    // On few cores, the compilers of Java's servers stay busy long after that. So the first rate repeats until it has held twice.
    for (int held = 0, spent = 0; held < 2 && spent < MOST_SETTLING_SECONDS; spent += seconds)
      held = p99Ms(producer, topic, rate, seconds) < limitMs ? held + 1 : 0;
    for (; ; rate += rate / 4) System.out.println(rate + " " + p99Ms(producer, topic, rate, seconds));
  }

  static void fail(Throwable error) {
    error.printStackTrace();
    Runtime.getRuntime().halt(1);
  }

  static void consume(String address, String topic, String group) {
    Map<String, Object> settings = Map.of("bootstrap.servers", address, "group.id", group, "auto.offset.reset", "earliest");
    var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.subscribe(List.of(topic));
    while (true)
      for (var record : consumer.poll(Duration.ofSeconds(1))) step.add(System.nanoTime() - ByteBuffer.wrap(record.value()).getLong());
  }

  static double p99Ms(KafkaProducer<byte[], byte[]> producer, String topic, int rate, int seconds) throws InterruptedException {
    int records = rate * seconds;
    step = new Step(new long[GROUPS * records], new AtomicInteger(), new CountDownLatch(GROUPS * records));
    var value = new byte[1024];
    new Random(1).nextBytes(value);
    long begun = System.nanoTime();
    for (int nth = 0; nth < records; nth++) {
      long due = begun + nth * 1_000_000_000L / rate;
      while (System.nanoTime() < due) LockSupport.parkNanos(1_000_000);
      ByteBuffer.wrap(value).putLong(due);
      producer.send(new ProducerRecord<>(topic, ("key-" + nth).getBytes(), value), (place, error) -> {
        if (error != null) fail(error);
      });
    }
    step.missing().await();
    Arrays.sort(step.nanos());
    return step.nanos()[(int) (0.99 * (GROUPS * records - 1))] / 1e6;
  }
}
