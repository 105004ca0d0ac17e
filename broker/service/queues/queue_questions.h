// Takes questions about queues (queue_questions.proto) from any thread to a leader on any node. All of them can be repeated.
// `done` is called once, on the asking thread, and never inside the call.
#pragma once

#include <string>

#include "broker/service/cluster/question_handlers.h"
#include "broker/service/queues/queue_questions.pb.h"

namespace sluice::broker {

using QueueAnswered = UniqueFunction<void(Result<pb::Answer>)>;

/// Asks again while the error may pass. Errors: those of the answer, and not_ready after `limit`.
void ask_about_queue(ServiceContext& context, const pb::QueueQuestion& question, Millis limit, QueueAnswered done);

/// Asks the coordinator of the name. The first call makes the coordinators' topic.
void ask_about_name(ServiceContext& context, pb::QueueQuestion::Name::Kind kind, const std::string& queue,
                    Term controller, QueueAnswered done);
/// The coordinator's side of that.
void answer_about_name(ServiceContext& context, const pb::QueueQuestion::Name& question, QuestionHandlers::Reply done);

}  // namespace sluice::broker
