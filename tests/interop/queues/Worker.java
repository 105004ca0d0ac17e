import java.time.Duration;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A worker with Java's client. failover.py says what it does. */
final class Worker {
  private static volatile boolean over;
  private static final Set<String> renewed = new HashSet<>();

  private static AcknowledgeType run(ConsumerRecord<String, String> job) {
    int attempt = job.deliveryCount().get();
    System.out.println("ran " + job.partition() + " " + job.value() + " " + attempt);
    if (job.value().startsWith("bad")) return AcknowledgeType.REJECT;
    return job.value().startsWith("flaky") && attempt == 1 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT;
  }

  public static void main(String[] words) {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      over = true;
      closed.join();
    }));
    Map<String, Object> settings = Map.of("bootstrap.servers", words[0], "group.id", words[1], "share.acknowledgement.mode", "explicit",
        "share.acquire.mode", System.getProperty("mode"));
    try (var worker = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      worker.subscribe(List.of(words[2]));
      while (!over) {
        var jobs = worker.poll(Duration.ofMillis(200));
        System.out.println("polled");
        List<ConsumerRecord<String, String>> others = new ArrayList<>();
        for (var job : jobs) {
          if (job.value().startsWith("long") && renewed.add(job.value())) {
            // The client overlooks a renewal if another node answers the same commit later. The next poll returns the job again.
            worker.acknowledge(job, AcknowledgeType.RENEW);
            worker.commitSync();
          } else {
            others.add(job);
          }
        }
        for (var job : others) worker.acknowledge(job, run(job));
        worker.commitSync().forEach((part, failure) -> {
          if (failure.isEmpty()) System.out.println("confirmed " + part.partition());
        });
      }
    } finally {
      closed.complete(null);
    }
  }
}
