import java.util.*;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.serialization.SerializationSchema;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.*;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.*;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.reader.deserializer.KafkaRecordDeserializationSchema;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.util.Collector;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.utils.Utils;

/** `FlinkCounter SETTINGS NAMING CHECKPOINTS [LAST_CHECKPOINT]` counts the records of each key, in a Flink within this process. */
public final class FlinkCounter {
  public static final class Pairs implements KafkaRecordDeserializationSchema<Tuple2<String, Long>> {
    @Override public void deserialize(ConsumerRecord<byte[], byte[]> record, Collector<Tuple2<String, Long>> out) {
      out.collect(Tuple2.of(new String(record.key()), Long.valueOf(new String(record.value()))));
    }

    @Override public TypeInformation<Tuple2<String, Long>> getProducedType() {
      return Types.TUPLE(Types.STRING, Types.LONG);
    }
  }

  public static final class Count extends RichMapFunction<Tuple2<String, Long>, Tuple2<String, Long>> {
    @Override public Tuple2<String, Long> map(Tuple2<String, Long> order) throws Exception {
      var count = getRuntimeContext().getState(new ValueStateDescriptor<>("count", Types.LONG));
      count.update(order.f1 == 0 ? 0 : Objects.requireNonNullElse(count.value(), 0L) + 1);
      return Tuple2.of(order.f0, count.value());
    }
  }

  public record Field(int index) implements SerializationSchema<Tuple2<String, Long>> {
    @Override public byte[] serialize(Tuple2<String, Long> pair) {
      return pair.getField(index).toString().getBytes();
    }
  }

  private static KafkaSink<Tuple2<String, Long>> sink(Properties settings, String topic, TransactionNamingStrategy naming) {
    KafkaRecordSerializationSchema<Tuple2<String, Long>> records = KafkaRecordSerializationSchema.<Tuple2<String, Long>>builder()
        .setTopic(topic)
        .setKeySerializationSchema(new Field(0))
        .setValueSerializationSchema(new Field(1))
        .build();
    return KafkaSink.<Tuple2<String, Long>>builder()
        .setKafkaProducerConfig(settings)
        .setRecordSerializer(records)
        .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
        .setTransactionalIdPrefix("flink-" + topic)
        .setTransactionNamingStrategy(naming)
        .build();
  }

  public static void main(String[] arguments) throws Exception {
    Properties settings = Utils.loadProps(arguments[0]);
    Configuration flink = Configuration.fromMap(Map.of(
        "execution.checkpointing.interval", "1s",
        "execution.checkpointing.min-pause", "500ms",
        "execution.checkpointing.dir", arguments[2],
        "execution.checkpointing.externalized-checkpoint-retention", "RETAIN_ON_CANCELLATION",
        "rest.bind-address", "127.0.0.1",
        "jobmanager.bind-host", "127.0.0.1",
        "taskmanager.bind-host", "127.0.0.1"));
    if (arguments.length > 3) flink.setString("execution.state-recovery.path", arguments[3]);

    var job = StreamExecutionEnvironment.createLocalEnvironment(1, flink);
    var orders = KafkaSource.<Tuple2<String, Long>>builder().setProperties(settings).setTopics("orders").setDeserializer(new Pairs()).build();
    var counts = job.fromSource(orders, WatermarkStrategy.noWatermarks(), "orders").keyBy(order -> order.f0, Types.STRING).map(new Count());
    for (String topic : List.of("totals", "latest")) {
      counts.sinkTo(sink(settings, topic, TransactionNamingStrategy.valueOf(arguments[1]))).uid(topic);
    }
    job.execute();
  }
}
