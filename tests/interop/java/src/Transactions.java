import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;

/** A writer of transactions, and its check. applications/transactions.py describes its input. */
final class Transactions {
  static void write(Clients clients, String topic, String id, Scanner input) {
    try (KafkaProducer<byte[], byte[]> producer = clients.producer("transactional.id", id, "transaction.timeout.ms", "600000")) {
      producer.initTransactions();
      while (input.hasNext()) {
        String line = input.next();
        switch (line) {
          case "commit" -> producer.commitTransaction();
          case "abort" -> producer.abortTransaction();
          default -> {
            producer.beginTransaction();
            for (int partition : List.of(0, 1)) producer.send(new ProducerRecord<>(topic, partition, Clients.bytes(id), Clients.bytes(line)));
            producer.flush();
          }
        }
        System.out.println(line);
      }
    }
  }

  static void abortAndCommit(Clients clients) throws Exception {
    clients.create("transactions", 2);
    write(clients, "transactions", "t", new Scanner("1 abort 2 commit"));
    try (KafkaConsumer<byte[], byte[]> consumer = clients.consumer("isolation.level", "read_committed", "auto.offset.reset", "earliest")) {
      consumer.assign(List.of(Clients.part("transactions", 0)));
      Checks.equal("2", Clients.text(Clients.read(consumer, 1).get(0).value()), "the first committed value");
    }
  }
}
