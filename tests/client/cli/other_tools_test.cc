// The commands that users of kcat, rpk, nats and Kafka's own tools
// type first, and their results. The program's name is omitted.
#include "client/cli/base/other_tools.h"

#include <gtest/gtest.h>

#include <iterator>
#include <sstream>

#include "client/cli/base/parse.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

std::vector<std::string> split(const std::string& text) {
  std::istringstream words(text);
  return {std::istream_iterator<std::string>(words), {}};
}

struct Typed {
  const char* words;
  const char* ours;  ///< the equivalent command of sluice
};
constexpr Typed kWorks[] = {
    // kcat
    {"-C -t orders -o beginning -e", "consume orders -o beginning"},
    {"-b localhost:4150 -t orders -C -o -5 -e -q", "consume -b localhost:4150 orders -o -5"},
    {"-C -b localhost:4150 -t orders -c 10 -p 0 -f %k:%s\\n",
     "consume -b localhost:4150 orders -c 10 -p 0 -f %k:%s\\n"},
    {"-C -t orders -J -u", "consume orders --format json"},
    {"-C -t orders -o s@1764000000000", "consume orders -o s@1764000000000"},
    {"-P -t orders -K : -z lz4", "produce orders -K : -z lz4"},
    {"-b localhost -P -t orders -l events.txt", "produce -b localhost orders --file events.txt"},
    {"-L -b localhost", "topic list -b localhost"},
    {"-b localhost -G workers orders", "consume -b localhost --group workers orders"},
    {"-L -t orders", "topic list orders"},
    // rpk
    {"topic list", "topic list"},
    {"topic ls", "topic ls"},
    {"topic consume orders -n 3 -o start", "consume orders -n 3 -o start"},
    {"--brokers localhost topic consume orders --offset end", "consume --brokers localhost orders --offset end"},
    {"topic produce orders -k 17", "produce orders -k 17"},
    {"topic create orders -p 3 -r 1 -c retention.ms=5", "topic create orders -p 3 -r 1 -c retention.ms=5"},
    {"topic consume orders -g workers", "consume orders -g workers"},
    {"group seek workers --to end --topics orders", "group seek workers --to end --topics orders"},
    {"topic trim-prefix orders --offset 120 -p 1 --no-confirm",
     "topic trim-prefix orders --offset 120 -p 1 --no-confirm"},
    {"topic trim-prefix orders -o @1622505600", "topic trim-prefix orders -o @1622505600"},
    {"topic alter-config orders --set retention.ms=5", "topic alter-config orders --set retention.ms=5"},
    // nats
    {"pub orders", "pub orders"},
    {"sub orders.> --count 3", "sub orders.> --count 3"},
    {"-s localhost:4150 sub orders", "-s localhost:4150 sub orders"},
    {"context ls", "context ls"},
    {"ls", "topic list"},
    {"tail -f orders", "tail orders"},
    // Kafka's tools
    {"consume --bootstrap-server localhost --topic orders --from-beginning --max-messages 5",
     "consume --bootstrap-server localhost orders --from-beginning --max-messages 5"},
    {"consume --topic=orders --partition 0 --offset 12", "consume orders --partition 0 --offset 12"},
    {"produce --broker-list localhost --topic orders", "produce --broker-list localhost orders"},
    {"--list --bootstrap-server localhost", "topic list --bootstrap-server localhost"},
    {"topics --bootstrap-server localhost --list", "topic list --bootstrap-server localhost"},
    {"topics --create --topic orders --partitions 3 --replication-factor 1 --if-not-exists",
     "topic create orders --partitions 3 --replication-factor 1 --if-not-exists"},
    {"topics --topic orders --describe", "topic describe orders"},
    {"topics --delete --topic orders", "topic delete orders"},
    {"topics --alter --topic orders --partitions 6", "topic set orders --partitions 6"},
    {"groups --bootstrap-server localhost --describe --group workers",
     "group describe --bootstrap-server localhost workers"},
    {"groups --group workers --reset-offsets --topic orders:0 --to-earliest --execute",
     "group reset workers --dry-run --topic orders:0 --to start --execute"},
    // Values and arguments that look like other tools' words are not changed.
    {"consume orders --grep -o json", "consume orders --grep -o json"},
    {"lock x -- kubectl -o json", "lock x -- kubectl -o json"},
    {"consume orders --grep -e", "consume orders --grep -e"},
    {"consume orders --key=-e --format -q", "consume orders --key=-e --format -q"},
    {"topic delete produce -- -t", "topic delete produce -- -t"},
};

TEST(OtherTools, WhatTheirUsersTypeWorks) {
  for (const Typed& typed : kWorks) {
    Session session;
    const Command root = whole_table(session);
    const std::vector<std::string> words = split(typed.words);
    EXPECT_EQ(in_our_words(root, words), split(typed.ours)) << typed.words;
    std::vector<const char*> given = {"sluice"};
    for (const std::string& word : words) given.push_back(word.c_str());
    const Parsed parsed = parse(root, static_cast<int>(given.size()), given.data());
    EXPECT_EQ(parsed.error, "") << typed.words;
    EXPECT_TRUE(parsed.command->run) << typed.words;
  }
}

TEST(OtherTools, AnUnknownVerbIsNotReplaced) {
  Session session;
  EXPECT_EQ(in_our_words(whole_table(session), {"lst", "-L"}), (std::vector<std::string>{"lst", "-L"}));
}

struct Refused {
  const char* words;
  const char* advice;  ///< a part of the error message
};
constexpr Refused kRefused[] = {
    {"topic add-partitions orders -n 3", "`sluice topic set TOPIC --partitions N`"},
    {"topic list -X brokers=localhost:9092", "--broker HOST:PORT"},
    {"-X brokers=localhost:9092 topic list", "--broker HOST:PORT"},
    {"pub orders hello world", "echo hello | sluice produce TOPIC"},
    {"-C -t orders -K :", "%k"},
    {"-C -t orders -K:", "%k"},
    {"-Q -t orders:0:1764000000000", "--from @TIME"},
    {"consume orders --property print.key=true", "%k"},
    {"produce orders --property parse.key=true", "--key-delimiter"},
    {"consume --regex orders.*", "sluice tail"},
    {"consume orders --last 5", "--from -1"},
    {"sub orders --last", "--from -1 --follow"},
    {"-C -t orders -Z", "null"},
    {"-C -t orders -s avro", "base64"},
    {"-b localhost -C -t orders -s key=i", "base64"},
    {"stream ls", "sluice topic"},
    {"cluster info", "sluice status"},
    {"server info", "sluice status"},
};

TEST(OtherTools, WhatIsNotThereNamesWhatIs) {
  for (const Refused& refused : kRefused) {
    Session session;
    const Command root = whole_table(session);
    std::vector<const char*> given = {"sluice"};
    const std::vector<std::string> words = split(refused.words);
    for (const std::string& word : words) given.push_back(word.c_str());
    const Parsed parsed = parse(root, static_cast<int>(given.size()), given.data());
    EXPECT_NE(parsed.error, "") << refused.words;
    EXPECT_NE(parsed.advice.find(refused.advice), std::string::npos) << refused.words << ": " << parsed.advice;
  }
}

}  // namespace
}  // namespace sluice::cli
