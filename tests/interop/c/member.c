// A member of a group: `member ADDRESS GROUP TOPIC [SETTING=VALUE...]`. It prints the partition and the offset of each record once
// it has processed it, and leaves at SIGTERM.
#include <librdkafka/rdkafka.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static volatile sig_atomic_t over;

static void terminate(int signal) {
  (void)signal;
  over = 1;
}

static void set(rd_kafka_conf_t* settings, const char* name, const char* value) {
  char error[512];
  if (rd_kafka_conf_set(settings, name, value, error, sizeof error) == RD_KAFKA_CONF_OK) return;
  fprintf(stderr, "%s\n", error);
  exit(2);
}

/// Without this callback, the library's own thread revokes the partitions, perhaps between a record's poll and its offset's store.
static void rebalance(rd_kafka_t* consumer, rd_kafka_resp_err_t what, rd_kafka_topic_partition_list_t* partitions, void* unused) {
  (void)unused;
  const int gets = what == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
  if (strcmp(rd_kafka_rebalance_protocol(consumer), "COOPERATIVE") != 0) {
    rd_kafka_assign(consumer, gets ? partitions : NULL);
    return;
  }
  rd_kafka_error_t* error = gets ? rd_kafka_incremental_assign(consumer, partitions) : rd_kafka_incremental_unassign(consumer, partitions);
  if (error) rd_kafka_error_destroy(error);
}

int main(int count, char** arguments) {
  if (count < 4) return 2;
  signal(SIGTERM, terminate);
  rd_kafka_conf_t* settings = rd_kafka_conf_new();
  set(settings, "bootstrap.servers", arguments[1]);
  set(settings, "group.id", arguments[2]);
  set(settings, "auto.offset.reset", "earliest");
  set(settings, "enable.auto.offset.store", "false");  // the library commits what was processed, and not what it has fetched
  set(settings, "auto.commit.interval.ms", "100");
  if (getenv("FETCH_BYTES")) set(settings, "max.partition.fetch.bytes", getenv("FETCH_BYTES"));
  for (int nth = 4; nth < count; ++nth) {
    char* value = strchr(arguments[nth], '=');
    if (!value) return 2;
    *value = '\0';
    set(settings, arguments[nth], value + 1);
  }
  rd_kafka_conf_set_rebalance_cb(settings, rebalance);
  char error[512];
  rd_kafka_t* consumer = rd_kafka_new(RD_KAFKA_CONSUMER, settings, error, sizeof error);
  if (!consumer) {
    fprintf(stderr, "%s\n", error);
    return 1;
  }
  rd_kafka_poll_set_consumer(consumer);
  rd_kafka_topic_partition_list_t* topics = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_list_add(topics, arguments[3], RD_KAFKA_PARTITION_UA);
  rd_kafka_subscribe(consumer, topics);
  rd_kafka_topic_partition_list_destroy(topics);
  while (!over) {
    rd_kafka_message_t* message = rd_kafka_consumer_poll(consumer, 200);
    if (!message) continue;
    if (!message->err) {
      printf("%d %lld\n", (int)message->partition, (long long)message->offset);
      fflush(stdout);
      rd_kafka_offset_store(message->rkt, message->partition, message->offset);
    }
    rd_kafka_message_destroy(message);
  }
  rd_kafka_consumer_close(consumer);
  rd_kafka_destroy(consumer);
  return 0;
}
