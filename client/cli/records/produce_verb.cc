// The flags and the help of `sluice produce`.
#include <memory>

#include "client/cli/records/produce.h"
#include "client/cli/verbs.h"

namespace sluice::cli {

Command produce_verb(Session& session) {
  auto given = std::make_shared<ProduceOptions>();
  Command verb;
  verb.name = "produce";
  verb.also = {"pub", "publish"};
  verb.summary = "publish lines, or records as JSON, to a topic";
  verb.details = {
      "Every line is a record's value, without its line feed: an empty line is an empty value, the last line needs no "
      "line feed, and NUL bytes and all others stand for themselves. Only a byte-order mark at the start is left out. "
      "Values with line feeds in them, records without a value and headers of their own come with --format json, as "
      "`sluice consume --json` writes them; blank lines between them are skipped.",
      "It ends once a record is refused, and tells how many were not acknowledged, which was the first, and up to "
      "which "
      "line the others were sent; the exit status is 0 only if all were."};
  verb.arguments = {topic_argument("where to", &given->topic),
                    {"VALUE", "the value of a single record [the lines of the input]", &given->value, false}};
  verb.flags = {
      {"--file", "F", "what to read, - for standard input [-]", &given->file, {}, Completes::files},
      {"--format",
       "FORMAT",
       "lines, or json: one record a line, as consume or kcat -J writes it [lines]",
       &given->format,
       {"lines", "json"}},
      {"--whole", "", "the whole input is one record, byte for byte", &given->whole},
      {"--crlf", "", "lines end with CR LF, as on Windows", &given->crlf},
      known_as("-D", {"--delimiter", "D", "what ends each record instead of a line feed, such as ; or \\0",
                      &given->delimiter}),
      known_as("-K,--key-separator",
               {"--key-delimiter", "D", "what stands between key and value in each line, as : or \\t",
                &given->key_delimiter}),
      known_as("-k", {"--key", "KEY", "the key of all records", &given->key}),
      known_as("-Z",
               {"--tombstones", "", "an empty value is sent as no value, which deletes the key in a compacted topic",
                &given->tombstones}),
      known_as("-H", {"--header", "NAME=VALUE", "a header of all records, as often as needed", &given->headers}),
      {"--acks",
       "WHO",
       "all: on stable storage of a majority; leader; none: the broker answers nothing, and the topic's end tells "
       "whether all came in [all]",
       &given->acks,
       {"all", "leader", "none"}},
      known_as("-z",
               {"--compression", "CODEC", "none, lz4 or zstd [none]", &given->compression, {"none", "lz4", "zstd"}}),
      known_as("-p", {"--partition", "N", "the partition of all records [by the key's hash; without a key any]",
                      &given->partition}),
      {"--delay", "TIME", "queues begin each job so much later, such as 90s or 3d; other readers do not wait",
       &given->delay},
      {"--at", "TIME", "the same for a time, such as 2027-01-15T08:00", &given->at},
      {"--transaction", "ID", "publish all of the input or nothing, with this transactional id", &given->transaction},
      {"--create", "", "make the topic if it is not there", &given->create}};
  verb.examples = {{"sluice produce orders --file events.txt", "every line of a file"},
                   {"sluice produce orders paid --key 17", "one record"},
                   {"sluice produce mail hello --delay 3d", "a job that runs in three days"},
                   {"sluice produce prices '' --key plum --tombstones", "delete a key of a compacted topic"},
                   {"sluice produce orders --file order.json --whole", "a file as one record"},
                   {"echo '17:paid' | sluice produce orders --key-delimiter :", "the key 17 and the value paid"},
                   {"sluice consume orders --json | sluice produce copy --create --format json",
                    "copy a topic, keys and headers too"}};
  verb.aliases = {{"-l", "--file"}, {"-q", ""}};
  verb.foreign = {{"--property", "--key-delimiter says what stands between key and value: --key-delimiter :"},
                  {"-c", "all lines are published; `head -n COUNT FILE | sluice produce TOPIC` takes the first ones"},
                  {"-J", "--format json reads the output of kcat -J"},
                  {"--output", "--format says how the input is read"}};
  verb.instead =
      "quote a VALUE with spaces; several records are lines of the input: `echo hello | sluice produce TOPIC`";
  verb.run = [given, &session] { return produce_records(session, *given); };
  return verb;
}

}  // namespace sluice::cli
