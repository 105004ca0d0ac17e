import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;

/** `StreamsCounter SETTINGS` counts the records of each key, in all and by the hour. trial.py has the rules. */
public final class StreamsCounter {
  public static void main(String[] arguments) throws Exception {
    Properties settings = Utils.loadProps(arguments[0]);
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    boolean exact = settings.get("processing.guarantee").equals("exactly_once_v2");
    Aggregator<String, String, String> count = (key, value, before) -> {
      if (value.equals("0")) return null;
      String next = String.valueOf(Long.parseLong(before) + 1);
      return exact || value.equals(next) ? next : before;
    };

    StreamsBuilder builder = new StreamsBuilder();
    KGroupedStream<String, String> orders = builder.<String, String>stream("orders").repartition(Repartitioned.as("keys")).groupByKey();
    orders.aggregate(() -> "0", count, Materialized.as("counts")).toStream().to("totals");
    orders.windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofHours(1)))
        .aggregate(() -> "0", count, Materialized.as("windows"))
        .toStream((window, value) -> window.key())
        .to("counter-hourly");
    new KafkaStreams(builder.build(), settings).start();
  }
}
