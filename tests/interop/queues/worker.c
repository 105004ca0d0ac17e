// A worker with librdkafka. failover.py says what it does.
#include <librdkafka/rdkafka.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

// Debian's header is older than share consumers, and the newest library comes without a header.
typedef struct rd_kafka_share_s rd_kafka_share_t;
typedef struct rd_kafka_messages_s rd_kafka_messages_t;
enum Outcome { kAccept = 1, kRelease = 2, kReject = 3 };
rd_kafka_share_t* rd_kafka_share_consumer_new(rd_kafka_conf_t*, char*, size_t);
rd_kafka_resp_err_t rd_kafka_share_subscribe(rd_kafka_share_t*, const rd_kafka_topic_partition_list_t*);
rd_kafka_error_t* rd_kafka_share_poll(rd_kafka_share_t*, int, rd_kafka_messages_t**);
rd_kafka_resp_err_t rd_kafka_share_acknowledge_type(rd_kafka_share_t*, const rd_kafka_message_t*, enum Outcome);
rd_kafka_error_t* rd_kafka_share_commit_sync(rd_kafka_share_t*, int, rd_kafka_topic_partition_list_t**);
rd_kafka_error_t* rd_kafka_share_consumer_close(rd_kafka_share_t*);
size_t rd_kafka_messages_count(const rd_kafka_messages_t*);
rd_kafka_message_t* rd_kafka_messages_get(const rd_kafka_messages_t*, size_t);
void rd_kafka_messages_destroy(rd_kafka_messages_t*);
int16_t rd_kafka_message_delivery_count(const rd_kafka_message_t*);

static volatile sig_atomic_t over;
static void end(int number) { over = number; }

static void report(rd_kafka_error_t* error) {
  if (!error) return;
  fprintf(stderr, "%s\n", rd_kafka_error_string(error));
  rd_kafka_error_destroy(error);
}

static int starts_with(const rd_kafka_message_t* job, const char* word) {
  return job->len >= strlen(word) && memcmp(job->payload, word, strlen(word)) == 0;
}

static void run(rd_kafka_share_t* worker, rd_kafka_message_t* job) {
  const int attempt = rd_kafka_message_delivery_count(job);
  printf("ran %d %.*s %d\n", job->partition, (int)job->len, (const char*)job->payload, attempt);
  enum Outcome outcome = kAccept;
  if (starts_with(job, "bad")) outcome = kReject;
  if (starts_with(job, "flaky") && attempt == 1) outcome = kRelease;
  rd_kafka_share_acknowledge_type(worker, job, outcome);
}

static void commit(rd_kafka_share_t* worker) {
  rd_kafka_topic_partition_list_t* results = NULL;
  report(rd_kafka_share_commit_sync(worker, 30000, &results));
  if (!results) return;
  for (int nth = 0; nth < results->cnt; ++nth)
    if (!results->elems[nth].err) printf("confirmed %d\n", results->elems[nth].partition);
  rd_kafka_topic_partition_list_destroy(results);
}

int main(int count, char** words) {
  if (count != 4) return 2;
  setlinebuf(stdout);
  signal(SIGTERM, end);
  char why[512];
  rd_kafka_conf_t* settings = rd_kafka_conf_new();
  rd_kafka_conf_set(settings, "bootstrap.servers", words[1], why, sizeof why);
  rd_kafka_conf_set(settings, "group.id", words[2], why, sizeof why);
  rd_kafka_conf_set(settings, "share.acknowledgement.mode", "explicit", why, sizeof why);
  rd_kafka_share_t* worker = rd_kafka_share_consumer_new(settings, why, sizeof why);
  if (!worker) {
    fprintf(stderr, "%s\n", why);
    return 1;
  }
  rd_kafka_topic_partition_list_t* topics = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_list_add(topics, words[3], RD_KAFKA_PARTITION_UA);
  if (rd_kafka_share_subscribe(worker, topics)) return 1;
  while (!over) {
    rd_kafka_messages_t* jobs = NULL;
    report(rd_kafka_share_poll(worker, 200, &jobs));
    puts("polled");
    for (size_t nth = 0; nth < rd_kafka_messages_count(jobs); ++nth) run(worker, rd_kafka_messages_get(jobs, nth));
    commit(worker);
    rd_kafka_messages_destroy(jobs);
  }
  report(rd_kafka_share_consumer_close(worker));
  return 0;
}
