#include "client/cli/completion/complete.h"

#include <algorithm>
#include <utility>

#include "client/telemetry/topics.h"

namespace sluice::cli {
namespace {

/// The words before the one that is being typed.
struct Before {
  const Command* command = nullptr;
  const Flag* wants_value = nullptr;  ///< the typed word is this flag's value
  std::size_t arguments = 0;
  bool only_arguments = false;  ///< behind --
  Names::Flags flags;
};

Before words_before(const Command& root, const std::vector<std::string>& words) {
  Before before{.command = &root, .flags = {}};
  for (std::size_t at = 0; at + 1 < words.size(); ++at) {
    const std::string& word = words[at];
    if (before.wants_value) {
      before.flags.emplace_back(std::exchange(before.wants_value, nullptr)->name, word);
    } else if (word == "--") {
      before.only_arguments = true;
    } else if (!before.only_arguments && word.starts_with('-') && word != "-") {
      const std::size_t equals = word.find('=');
      const Flag* flag = flag_of(root, *before.command, word);
      if (flag && takes_value(*flag)) {
        if (equals == std::string::npos)
          before.wants_value = flag;
        else
          before.flags.emplace_back(flag->name, word.substr(equals + 1));
      }
    } else {
      if (const Command* verb = verb_of(*before.command, word))
        before.command = verb;
      else
        ++before.arguments;
    }
  }
  return before;
}

class Offer {
 public:
  Offer(const Names& names, Names::Flags flags, std::string typed, std::string prefix = "")
      : names_(names), flags_(std::move(flags)), typed_(std::move(typed)), prefix_(std::move(prefix)) {}

  void add(const std::string& text, const std::string& help) {
    if (text.starts_with(typed_)) made_.candidates.push_back({prefix_ + text, help});
  }
  void values(Completes kind, const std::vector<std::string>& choices) {
    for (const std::string& choice : choices) add(choice, "");
    if (kind == Completes::files) made_.files = true;
    if (kind == Completes::topics && names_.topics)
      for (const std::string& topic : names_.topics(flags_)) add(topic, "topic");
    if (kind == Completes::logs && names_.topics)
      for (const std::string& topic : names_.topics(flags_))
        if (topic.starts_with(telemetry::kLogTopics)) add(topic.substr(telemetry::kLogTopics.size()), "service");
    if (kind == Completes::groups && names_.groups)
      for (const std::string& group : names_.groups(flags_)) add(group, "consumer group");
    if (kind == Completes::contexts && names_.contexts)
      for (const std::string& context : names_.contexts(flags_)) add(context, "context");
    if (kind == Completes::users && names_.users)
      for (const std::string& user : names_.users(flags_)) add(user, "user");
    if (kind == Completes::queues && names_.queues)
      for (const std::string& queue : names_.queues(flags_)) add(queue, "queue");
    if (kind == Completes::routes && names_.routes)
      for (const std::string& route : names_.routes(flags_)) add(route, "route");
    if (kind == Completes::webhooks && names_.webhooks)
      for (const std::string& webhook : names_.webhooks(flags_)) add(webhook, "webhook");
    using enum Completes;
    if ((kind == buckets || kind == objects || kind == repositories || kind == images) && names_.stored)
      for (const std::string& name : names_.stored(flags_, kind, typed_)) add(name, "");
  }
  void flags(const Command& root, const Command& command) {
    const auto add_all = [&](const std::vector<Flag>& flags) {
      for (const Flag& flag : flags) add(flag.name.substr(0, flag.name.find(',')), flag.help);
    };
    add_all(command.flags);
    if (&root != &command) add_all(root.flags);
  }
  Completion made() { return std::move(made_); }

 private:
  const Names& names_;
  const Names::Flags flags_;
  const std::string typed_, prefix_;
  Completion made_;
};

}  // namespace

Completion complete(const Command& root, const std::vector<std::string>& given, const Names& names) {
  std::vector<std::string> words = given;
  if (words.empty()) words.emplace_back();
  const Before before = words_before(root, words);
  const std::string& typed = words.back();
  if (before.wants_value) {
    Offer offer(names, before.flags, typed);
    offer.values(before.wants_value->completes, before.wants_value->choices);
    return offer.made();
  }
  if (const std::size_t equals = typed.find('=');
      !before.only_arguments && typed.starts_with("--") && equals != std::string::npos) {
    Offer offer(names, before.flags, typed.substr(equals + 1), typed.substr(0, equals + 1));
    if (const Flag* flag = flag_of(root, *before.command, typed)) offer.values(flag->completes, flag->choices);
    return offer.made();
  }
  Offer offer(names, before.flags, typed);
  if (!before.only_arguments && typed.starts_with('-')) {
    offer.flags(root, *before.command);
    return offer.made();
  }
  for (const Command& verb : before.command->commands) offer.add(verb.name, verb.summary);
  const auto& arguments = before.command->arguments;
  if (!arguments.empty() && (before.arguments < arguments.size() || repeats(arguments.back().into))) {
    const Argument& argument = arguments[std::min(before.arguments, arguments.size() - 1)];
    offer.values(argument.completes, argument.choices);
  }
  return offer.made();
}

}  // namespace sluice::cli
