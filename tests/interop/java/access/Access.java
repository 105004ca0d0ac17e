import java.io.*;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.*;

/** Kafka's client in the trial of logins and rights. access_programs.py describes the parameters and the output. */
public final class Access {
  private static final String TOPIC = System.getenv("TOPIC"), GROUP = System.getenv("GROUP");

  private static Properties settings() {
    Properties settings = new Properties();
    try (Reader file = new FileReader(System.getenv("SETTINGS"))) {
      settings.load(file);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
    return settings;
  }

  private static void report(Throwable error) {
    boolean wraps = error.getCause() != null && error.getClass() == KafkaException.class;
    if (wraps) report(error.getCause());
    else System.out.println("error " + error.getClass().getSimpleName() + ": " + error.getMessage());
  }

  private static void pause() {
    java.util.concurrent.locks.LockSupport.parkNanos(250_000_000);
  }

  private static void produce() {
    Properties settings = settings();
    settings.put("max.block.ms", System.getenv("PATIENCE_MS"));
    Producer<String, String> producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    for (int nth = 0; ; ++nth) {
      String value = GROUP + "-" + nth;
      producer.send(new ProducerRecord<>(TOPIC, value, value), (where, error) -> {
        if (error == null) System.out.println("acknowledged " + value);
        else report(error);
      });
      pause();
    }
  }

  private static void consume() {
    Properties settings = settings();
    settings.put("group.id", GROUP);
    settings.put("auto.offset.reset", "earliest");
    Consumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(TOPIC));
    while (true) consumer.poll(Duration.ofSeconds(1)).forEach(one -> System.out.println("consumed " + one.value()));
  }

  /** An exception ends its thread, as it would in most applications. */
  public static void main(String[] arguments) {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> report(error));
    if (System.getenv("ROLES").contains("produce")) new Thread(Access::produce).start();
    if (System.getenv("ROLES").contains("consume")) new Thread(Access::consume).start();
  }
}
