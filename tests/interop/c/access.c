// librdkafka in the trial of logins and rights. ../access_programs.py describes the parameters and the output.
#include <librdkafka/rdkafka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static char error[512];

static void give_up(void) {
  printf("error %s\n", error);
  exit(1);
}

static void set(rd_kafka_conf_t* settings, const char* name, const char* value) {
  if (rd_kafka_conf_set(settings, name, value, error, sizeof error) != RD_KAFKA_CONF_OK) give_up();
}

static void on_error(rd_kafka_t* client, int code, const char* reason, void* opaque) {
  (void)client, (void)opaque;
  printf("error %s: %s\n", rd_kafka_err2str(code), reason);
}

static void on_delivery(rd_kafka_t* client, const rd_kafka_message_t* message, void* opaque) {
  (void)client, (void)opaque;
  if (message->err) {
    printf("error %s\n", rd_kafka_err2str(message->err));
  } else {
    printf("acknowledged %.*s\n", (int)message->len, (const char*)message->payload);
  }
}

static rd_kafka_t* start(rd_kafka_type_t type) {
  rd_kafka_conf_t* settings = rd_kafka_conf_new();
  FILE* file = fopen(getenv("SETTINGS"), "r");
  if (!file) exit(2);
  char name[128], value[512];
  while (fscanf(file, " %127[^=]=%511[^\n]", name, value) == 2) set(settings, name, value);
  fclose(file);
  rd_kafka_conf_set_error_cb(settings, on_error);
  if (type == RD_KAFKA_PRODUCER) {
    set(settings, "enable.idempotence", "true");
    set(settings, "message.timeout.ms", getenv("PATIENCE_MS"));
    rd_kafka_conf_set_dr_msg_cb(settings, on_delivery);
  } else {
    set(settings, "group.id", getenv("GROUP"));
    set(settings, "auto.offset.reset", "earliest");
  }
  rd_kafka_t* client = rd_kafka_new(type, settings, error, sizeof error);
  if (!client) give_up();
  return client;
}

static rd_kafka_t* start_consumer(void) {
  rd_kafka_t* consumer = start(RD_KAFKA_CONSUMER);
  rd_kafka_poll_set_consumer(consumer);
  rd_kafka_topic_partition_list_t* topics = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_list_add(topics, getenv("TOPIC"), RD_KAFKA_PARTITION_UA);
  rd_kafka_subscribe(consumer, topics);
  rd_kafka_topic_partition_list_destroy(topics);
  return consumer;
}

static void produce(rd_kafka_t* producer, int nth) {
  char value[128];
  const int size = snprintf(value, sizeof value, "%s-%d", getenv("GROUP"), nth);
  const rd_kafka_resp_err_t code = rd_kafka_producev(producer, RD_KAFKA_V_TOPIC(getenv("TOPIC")),
                                                     RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
                                                     RD_KAFKA_V_VALUE(value, size), RD_KAFKA_V_END);
  if (code) printf("error %s\n", rd_kafka_err2str(code));
  rd_kafka_poll(producer, 0);
}

static void consume(rd_kafka_t* consumer) {
  for (rd_kafka_message_t* message; (message = rd_kafka_consumer_poll(consumer, 0));) {
    if (message->err) {
      printf("error %s\n", rd_kafka_message_errstr(message));
    } else {
      printf("consumed %.*s\n", (int)message->len, (const char*)message->payload);
    }
    rd_kafka_message_destroy(message);
  }
}

int main(void) {
  setvbuf(stdout, NULL, _IOLBF, 0);
  fprintf(stderr, "librdkafka %s\n", rd_kafka_version_str());
  rd_kafka_t* producer = strstr(getenv("ROLES"), "produce") ? start(RD_KAFKA_PRODUCER) : NULL;
  rd_kafka_t* consumer = strstr(getenv("ROLES"), "consume") ? start_consumer() : NULL;
  for (int nth = 0;; ++nth) {
    if (producer) produce(producer, nth);
    if (consumer) consume(consumer);
    usleep(250000);
  }
}
