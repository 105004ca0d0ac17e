// The loads of the families `transactions`, `compaction` and `queues`. Each prints lines that bench_java.py reads.
//
//   Loads ADDRESS TOPIC single PRODUCERS SECONDS      one record a transaction; prints the commits a second
//   Loads ADDRESS TOPIC keys KEYS RECORDS BYTES       writes each key once, and then random ones
//   Loads ADDRESS TOPIC count WARM RECORDS            Streams counts exactly once; prints a line after each number of records
//   Loads ADDRESS TOPIC hold                          opens a transaction, prints a line, and waits to be killed
//   Loads ADDRESS TOPIC share                         lets the share group with the topic's name begin at the start
//   Loads ADDRESS TOPIC work WORKERS SECONDS          members of that group take one job at a time; prints the outcomes a second
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;

public record Loads(String address, String topic) {
  public static void main(String[] words) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
    var loads = new Loads(words[0], words[1]);
    int[] numbers = java.util.Arrays.stream(words).skip(3).mapToInt(Integer::parseInt).toArray();
    switch (words[2]) {
      case "single" -> loads.single(numbers[0], numbers[1]);
      case "keys" -> loads.keys(numbers[0], numbers[1], numbers[2]);
      case "count" -> loads.count(numbers[0], numbers[1]);
      case "hold" -> loads.hold();
      case "share" -> loads.share();
      case "work" -> loads.work(numbers[0], numbers[1]);
      default -> throw new IllegalArgumentException("there is no load " + words[2]);
    }
  }

  static void fail(Throwable error) {
    error.printStackTrace();
    Runtime.getRuntime().halt(1);
  }

  KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
    var all = new HashMap<>(settings);
    all.put("bootstrap.servers", address);
    return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
  }

  void single(int producers, int seconds) throws InterruptedException {
    var commits = new AtomicLong();
    for (int nth = 0; nth < producers; nth++) {
      var producer = producer(Map.of("transactional.id", topic + nth));
      new Thread(() -> {
        producer.initTransactions();
        while (true) {
          producer.beginTransaction();
          producer.send(new ProducerRecord<>(topic, new byte[1000]));
          producer.commitTransaction();
          commits.incrementAndGet();
        }
      }).start();
    }
    printRate(commits, seconds, seconds);
  }

  static void printRate(AtomicLong count, int warmSeconds, int seconds) throws InterruptedException {
    Thread.sleep(warmSeconds * 1000L);
    count.set(0);
    Thread.sleep(seconds * 1000L);
    System.out.println(count.get() / (double) seconds);
  }

  void share() throws Exception {
    var fromStart = new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
    try (var admin = Admin.create(Map.of("bootstrap.servers", address))) {
      admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, topic), List.of(fromStart))).all().get();
    }
    System.out.println(0);
  }

  // Each fetch carries the outcome of the last job, which is the fastest way for this client.
  void work(int workers, int seconds) throws InterruptedException {
    var confirmed = new AtomicLong();
    Map<String, Object> settings =
        Map.of("bootstrap.servers", address, "group.id", topic, "max.poll.records", 1, "share.acquire.mode", "record_limit");
    for (int nth = 0; nth < workers; nth++) {
      var member = new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
      member.setAcknowledgementCommitCallback((offsets, error) -> {
        if (error != null) fail(error);
        offsets.values().forEach(jobs -> confirmed.addAndGet(jobs.size()));
      });
      member.subscribe(List.of(topic));
      new Thread(() -> {
        while (true) member.poll(Duration.ofSeconds(1));
      }).start();
    }
    printRate(confirmed, 4 * seconds, seconds);
  }

  void keys(int keys, int records, int bytes) {
    var random = new Random(1);
    var value = new byte[bytes];
    random.nextBytes(value);
    try (var producer = producer(Map.of("batch.size", 64 << 10))) {
      for (int nth = 0; nth < records; nth++) {
        byte[] key = ("key-" + (nth < keys ? nth : random.nextInt(keys))).getBytes();
        producer.send(new ProducerRecord<>(topic, key, value), (place, error) -> {
          if (error != null) fail(error);
        });
      }
    }
    System.out.println(records);
  }

  void count(int warm, int records) {
    var seen = new AtomicLong();
    var builder = new StreamsBuilder();
    builder.stream(topic, Consumed.with(Serdes.String(), Serdes.ByteArray())).peek((key, value) -> {
      long count = seen.incrementAndGet();
      if (count == warm || count == records) System.out.println(count);
    }).groupByKey().count().toStream().to(topic + "-counts", Produced.with(Serdes.String(), Serdes.Long()));
    var settings = new Properties();
    settings.putAll(Map.of("bootstrap.servers", address, "application.id", "counter", "processing.guarantee", "exactly_once_v2"));
    new KafkaStreams(builder.build(), settings).start();
  }

  void hold() throws Exception {
    var producer = producer(Map.of("transactional.id", topic));
    producer.initTransactions();
    producer.beginTransaction();
    System.out.println(producer.send(new ProducerRecord<>(topic, new byte[1])).get().offset());
    Thread.currentThread().join();
  }
}
