// A node that denies the description of a topic cannot tell what the client wants. Its message proposes the rights of a
// consumer and of a producer, and a producer narrows that down.
#pragma once

#include <string>
#include <string_view>

namespace sluice {

/// The end of such a message.
inline constexpr std::string_view kOrForProducer = ", or with --produce for a producer";

/// Makes the message propose only --produce. Other messages stay as they are.
inline void reword_for_producer(std::string& message) {
  constexpr std::string_view kOption = " --consume";
  const std::size_t option = message.find(kOption, message.find("`sluice auth allow "));
  if (option == std::string::npos || !message.ends_with(kOrForProducer)) return;
  message.resize(message.size() - kOrForProducer.size());
  message.replace(option, kOption.size(), " --produce");
}

}  // namespace sluice
