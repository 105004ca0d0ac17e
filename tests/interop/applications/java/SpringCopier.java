import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.utils.Utils;
import org.springframework.kafka.core.*;
import org.springframework.kafka.listener.*;
import org.springframework.kafka.transaction.KafkaTransactionManager;

/** `SpringCopier SETTINGS` copies records to two topics. Each tenth call of its listener fails after it has written. */
public final class SpringCopier {
  public static void main(String[] arguments) throws Exception {
    Map<String, Object> settings = Utils.propsToMap(Utils.loadProps(arguments[0]));
    var producers = new DefaultKafkaProducerFactory<>(settings, new StringSerializer(), new StringSerializer());
    var consumers = new DefaultKafkaConsumerFactory<>(settings, new StringDeserializer(), new StringDeserializer());
    var template = new KafkaTemplate<>(producers);
    var calls = new AtomicInteger();

    var container = new ContainerProperties("orders");
    container.setKafkaAwareTransactionManager(new KafkaTransactionManager<>(producers));
    container.setMessageListener((BatchMessageListener<String, String>) records -> {
      for (var record : records) {
        template.send("totals", record.key(), record.value());
        template.send("latest", record.key(), record.value());
      }
      if (calls.getAndIncrement() % 10 == 0) {
        template.flush();
        throw new IllegalStateException("this transaction must abort");
      }
    });
    new KafkaMessageListenerContainer<>(consumers, container).start();
  }
}
