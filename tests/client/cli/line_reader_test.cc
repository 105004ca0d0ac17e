// Reading lines as bytes, from pipes that deliver them in any pieces.
#include "client/cli/base/line_reader.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <thread>
#include <vector>

namespace sluice::cli {
namespace {

/// The lines that are read from a pipe to which `pieces` are written one after the other.
std::vector<std::string> lines_of(const std::vector<std::string>& pieces, std::size_t most = 1 << 20) {
  int ends[2];
  EXPECT_EQ(pipe(ends), 0);
  std::thread writer([&] {
    for (const std::string& piece : pieces)
      for (std::size_t at = 0; at < piece.size();)
        at += static_cast<std::size_t>(write(ends[1], piece.data() + at, piece.size() - at));
    close(ends[1]);
  });
  LineReader reader(ends[0], -1, most);
  std::vector<std::string> lines;
  LineReader::Got got;
  while ((got = reader.next()) == LineReader::Got::line) {
    lines.emplace_back(reader.line());
    EXPECT_EQ(reader.number(), lines.size());
  }
  if (got == LineReader::Got::too_long) lines.push_back("too long: " + std::to_string(reader.number()));
  std::string rest(1 << 16, '\0');
  while (read(ends[0], rest.data(), rest.size()) > 0) {
  }
  writer.join();
  close(ends[0]);
  return lines;
}

using Lines = std::vector<std::string>;

TEST(LineReader, TheLastLineNeedsNoLineFeed) {
  EXPECT_EQ(lines_of({""}), Lines{});
  EXPECT_EQ(lines_of({"\n"}), Lines{""});
  EXPECT_EQ(lines_of({"a\n"}), Lines{"a"});
  EXPECT_EQ(lines_of({"a\nb"}), (Lines{"a", "b"}));
  EXPECT_EQ(lines_of({"\n\n a \r\n"}), (Lines{"", "", " a \r"}));
}

TEST(LineReader, AllBytesAndAnyPieces) {
  const std::string nul("a\0b\xff", 4);
  EXPECT_EQ(lines_of({nul + "\n" + nul}), (Lines{nul, nul}));
  Lines bytes;
  for (const char byte : std::string("one\n\ntwo")) bytes.emplace_back(1, byte);
  EXPECT_EQ(lines_of(bytes), (Lines{"one", "", "two"}));
}

TEST(LineReader, LongLinesUpToTheBound) {
  const std::string large(700'000, 'x');
  EXPECT_EQ(lines_of({large, "\nend"}), (Lines{large, "end"}));
  EXPECT_EQ(lines_of({"12345\n1234567890"}, 10), (Lines{"12345", "1234567890"}));
  EXPECT_EQ(lines_of({"12345\n12345678901\nnext"}, 10), (Lines{"12345", "too long: 2"}));
  EXPECT_EQ(lines_of({std::string(3'000'000, 'x')}, 100'000), Lines{"too long: 1"});
}

TEST(LineReader, AnInterruptEndsIt) {
  int ends[2], interrupt[2];
  ASSERT_EQ(pipe(ends), 0);
  ASSERT_EQ(pipe(interrupt), 0);
  ASSERT_EQ(write(ends[1], "a\nb", 3), 3);
  LineReader reader(ends[0], interrupt[0], 100);
  EXPECT_EQ(reader.next(), LineReader::Got::line);
  ASSERT_EQ(write(interrupt[1], "x", 1), 1);
  EXPECT_EQ(reader.next(), LineReader::Got::interrupted);
  for (const int end : {ends[0], ends[1], interrupt[0], interrupt[1]}) close(end);
}

TEST(LineReader, WhoHasEnoughNeedNotWaitForTheNextLine) {
  int ends[2];
  ASSERT_EQ(pipe(ends), 0);
  ASSERT_EQ(write(ends[1], "a\n", 2), 2);
  int asked = 0;
  LineReader reader(ends[0], -1, 100, [&] { return ++asked < 2; });
  EXPECT_EQ(reader.next(), LineReader::Got::line);
  EXPECT_EQ(reader.next(), LineReader::Got::stopped);
  for (const int end : ends) close(end);
}

}  // namespace
}  // namespace sluice::cli
