#include "client/cli/records/read_flags.h"

#include <fmt/format.h>

namespace sluice::cli {

void ReadFlags::add_filter_flags(Command& verb) {
  verb.flags.insert(
      verb.flags.end(),
      {known_as("-k", {"--key", "KEY", "only records with exactly this key", &filter.key}),
       {"--grep", "TEXT",
        "only records that have this text in their value. It is plain text and no pattern; bytes are compared, so it "
        "is "
        "found in binary values, too",
        &filter.text},
       {"--text", "TEXT", "only records that have this text in their key, value or headers, as in the console",
        &filter.anywhere},
       {"--where", "CONDITIONS", "only records that meet them, as in the console: 'key = 17 or value.total < 0'",
        &filter.where},
       {"--ignore-case,-i", "", "--text and --where take letters in either case, and --grep the letters A to Z",
        &filter.ignore_case}});
}

int ReadFlags::run(const Session& session, const std::function<int(const ReadChoice&)>& read) {
  if (const auto sound = filter.prepare(); !sound)
    return session.misused(sound.error().message, "for example --where 'key = 17 or value.state = failed' -i");
  const auto parsed = RecordFormat::parse(format);
  if (!parsed) return session.misused(parsed.error().message, "for example --format '%k %v\\n', or json");
  if (!parsed->is_json() && format.size() > 1 && format.find_first_of("%\\\n") == std::string::npos)
    session.note(fmt::format(
        "the format '{}' has no directive such as %v, so each record is written as this text; --json writes JSON",
        visible(format)));
  if (count && *count <= 0) return session.misused("--count is a number from 1 on", "leave it out for all");
  const auto period = times.period(session);
  if (!period) return kUsage;
  ReadChoice choice{*parsed, {}, {}};
  if (period->until_ms) choice.end_ms = std::max<std::int64_t>(*period->until_ms + 1, 0);
  if (period->since_ms) {
    choice.from = From{From::At::time, *period->since_ms};
  } else if (from) {
    const auto place = parse_from(*from, wall_ms());
    if (!place) return session.misused(place.error().message, "for example --from @-5m");
    choice.from = *place;
  }
  const int status = read(choice);
  for (const std::string& note : filter.left_out()) session.note(note);
  return status;
}

}  // namespace sluice::cli
