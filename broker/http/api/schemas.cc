// The schemas that topics remember.
#include <fmt/format.h>

#include "broker/http/api/plan.h"
#include "protocol/base/shell_word.h"

namespace sluice::broker {

void get_schemas(const ApiCallPtr& call) {
  const std::string topic = call->given.text("topic");
  if (topic.empty()) call->given.refuse("`topic` is empty");
  if (call->refuses_arguments() || call->lacks(Resource::topic, Operation::read, topic)) return;
  call->console.inspection().schemas(call->caller, topic, [call, topic](const Result<native::pb::Schemas>& found) {
    if (call->refuses(found)) return;
    const JsonText items = JsonText::list(found->schemas(), [](const native::pb::TopicSchema& one) {
      return JsonText::object({{"topic", one.topic()},
                               {"part", one.of_key() ? "key" : "value"},
                               {"name", one.name()},
                               {"message", one.message_type()},
                               {"texts", JsonText::list(one.texts())}});
    });
    call->reply(JsonText::object(
        {{"items", items}, {"may_change", call->rights().allows({Resource::topic, Operation::alter_configs}, topic)}}));
  });
}

void post_topic_schema(const ApiCallPtr& call) {
  static constexpr std::array<std::string_view, 2> kParts = {"value", "key"};
  const auto plan = std::make_shared<Plan>(call->given);
  const std::string_view part = call->given.choice("part", kParts);
  native::pb::TopicSchema schema;
  schema.set_topic(call->given.text("topic"));
  schema.set_of_key(part == "key");
  schema.set_name(call->given.optional_text("name").value_or("schema"));
  schema.set_message_type(call->given.optional_text("message").value_or(""));
  for (const std::string& text : call->given.texts("texts")) {
    schema.add_texts(text);
    plan->depends_on(text);
  }
  const TopicInfo* const topic =
      call->refuses_arguments() ? nullptr : call->topic_for(Operation::alter_configs, schema.topic());
  if (topic == nullptr) return;
  const bool removes = schema.texts_size() == 0;
  plan->command = fmt::format("sluice topic schema {} {}{}", shell_word(topic->name),
                              removes ? "--remove" : shell_word(schema.name()), schema.of_key() ? " --key" : "");
  if (!removes && !schema.message_type().empty()) plan->command += " --message " + shell_word(schema.message_type());
  plan->effects = {fmt::format("All readers see the {}s of {} {}.", part, topic->name,
                               removes ? "without a schema" : "with the schema " + schema.name()),
                   "The records stay as they are."};
  plan->depends_on(plan->command + topic->id.hex());
  if (plan->goes_ahead(*call))
    call->console.inspection().set_schema(call->caller, schema,
                                          [call, plan](const Result<void>& outcome) { plan->report(*call, outcome); });
}

}  // namespace sluice::broker
