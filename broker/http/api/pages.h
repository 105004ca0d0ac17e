// Serves the console's files, from the program or from a directory. They need no login. Thread safety: any thread.
#pragma once

#include <string>

#include "broker/http/api/embedded_files.h"
#include "broker/http/reply.h"

namespace sluice::broker {

class Pages {
 public:
  /// With a `directory`, its files are read for each request. That is for work on the pages.
  Pages(EmbeddedFiles embedded, std::string directory) : embedded_(embedded), directory_(std::move(directory)) {}

  /// `name` is the path behind /ui/.
  HttpReply get(const HttpRequest& request, std::string_view name) const;
  /// An open page offers to reload itself when this changes.
  std::string_view build() const { return embedded_.build; }

 private:
  const EmbeddedFiles embedded_;
  const std::string directory_;
};

/// The file, compressed if the client takes that. 404 if there is none.
HttpReply embedded_reply(const HttpRequest& request, const EmbeddedFiles& files, std::string_view name);

}  // namespace sluice::broker
