// Buckets, their objects, and the images of the registry.
#include <fmt/format.h>

#include "broker/core/registry/registry_view.h"
#include "broker/http/api/api_call.h"
#include "protocol/platform/bucket_names.h"

namespace sluice::broker {
namespace {

/// The size and the limits belong to the data topic, which the reader of an index may not see.
JsonText bucket_json(const ApiCall& call, const Figures& figures, const BucketFigures& bucket) {
  const bool sees_data = may_see_topic(call.rights(), bucket_data_topic(bucket.name));
  const auto of_data = [&](const JsonText& value) { return sees_data ? value : JsonText(); };
  const TopicFigures* const index = figures.topic(bucket_index_topic(bucket.name));
  return JsonText::object({{"name", bucket.name},
                           {"used_bytes", of_data(bytes_of_bucket(figures, bucket.name))},
                           {"max_bytes", of_data(bucket.max_bytes)},
                           {"ttl_ms", of_data(JsonText::known(bucket.ttl_ms))},
                           {"changed_ms", JsonText::known(index == nullptr ? -1 : index->newest_ms)}});
}

JsonText listed_object_json(const ListingPage::Item& one) {
  return JsonText::object(
      {{"name", one.name},
       {"digest", one.content.digest},
       {"size", one.content.bytes},
       {"stored_ms", one.content.time_ms},
       {"expires_ms", one.content.expires_ms == 0 ? JsonText() : JsonText(one.content.expires_ms)}});
}

JsonText listed_image_json(const ListingPage::Item& one) {
  return JsonText::object({{"repository", one.repository},
                           {"tag", one.name},
                           {"digest", one.content.digest},
                           {"size", one.content.bytes},
                           {"pushed_ms", one.content.time_ms},
                           {"by", one.content.user},
                           {"running", one.instances}});
}

JsonText listing_json(const ListingPage& page, JsonText (*item_json)(const ListingPage::Item&)) {
  return JsonText::object(
      {{"items", JsonText::list(page.items, item_json)}, {"total", page.total}, {"complete", page.complete}});
}

/// Returns false if the caller may not look up some services.
bool count_instances(const ApiCall& call, ListingQuery& into) {
  const RegistryView& registry = call.views.registry(call.caller);
  bool sees_all = true;
  for (const auto& service : registry.services()) {
    const std::string& name = service.first;
    if (call.rights().allows({Resource::service, Operation::describe}, name))
      registry.for_each(instance_keys(name),
                        [&](const Row&, const Instance& one) { ++into.instances[{name, one.version}]; });
    else
      sees_all = false;
  }
  return sees_all;
}

}  // namespace

void get_buckets(const ApiCallPtr& call) {
  const ListPage page(call->given);
  if (call->refuses_arguments()) return;
  call->console.figures(false, [call, page](const FiguresPtr& figures) {
    std::vector<BucketFigures> shown = buckets_in(call->broker.cluster(call->caller));
    std::erase_if(shown, [&](const BucketFigures& one) {
      return !page.finds(one.name) || !may_see_topic(call->rights(), bucket_index_topic(one.name));
    });
    call->reply(page.of(
        std::move(shown), [](const BucketFigures& one, const BucketFigures& other) { return one.name < other.name; },
        [&](const BucketFigures& one) { return bucket_json(*call, *figures, one); }));
  });
}

void get_objects(const ApiCallPtr& call) {
  const std::string name = call->given.text("bucket");
  const ListPage asked(call->given);
  if (!is_bucket_name(name)) call->given.refuse("`bucket` has letters, digits, '-' and '_'");
  if (call->refuses_arguments() || call->lacks(Resource::topic, Operation::read, bucket_index_topic(name))) return;
  call->console.figures(false, [call, name, asked](const FiguresPtr& figures) {
    const auto bucket = bucket_in(call->broker.cluster(call->caller), name);
    if (!bucket)
      return call->fail({Errc::not_found, fmt::format("there is no bucket '{}'", name)}, "sluice bucket list");
    call->console.listing(call->caller, {ListingQuery::Kind::objects, name, asked.find, asked.offset, asked.limit},
                          [call, sizes = bucket_json(*call, *figures, *bucket)](const Result<ListingPage>& page) {
                            if (call->refuses(page)) return;
                            call->reply(listing_json(*page, listed_object_json)
                                            .add({{"bucket", sizes},
                                                  {"objects", page->count},
                                                  {"object_bytes", page->object_bytes},
                                                  {"uploads", page->uploads},
                                                  {"upload_bytes", page->upload_bytes}}));
                          });
  });
}

void get_images(const ApiCallPtr& call) {
  const ListPage asked(call->given);
  ListingQuery query{ListingQuery::Kind::images, std::string(kImageBucket), asked.find, asked.offset, asked.limit};
  query.repository = call->given.optional_text("repository").value_or("");
  if (call->refuses_arguments() || call->lacks(Resource::topic, Operation::read, bucket_index_topic(kImageBucket)))
    return;
  const bool exists = bucket_in(call->broker.cluster(call->caller), kImageBucket).has_value();
  auto reply = [call, sees_all = !exists || count_instances(*call, query)](const Result<ListingPage>& page) {
    if (call->refuses(page)) return;
    call->reply(listing_json(*page, listed_image_json)
                    .add({{"repositories", page->repositories},
                          {"tags", page->count},
                          {"running_tags", page->running},
                          {"instances_complete", sees_all}}));
  };
  if (!exists) return reply(ListingPage());
  call->console.listing(call->caller, std::move(query), std::move(reply));
}

}  // namespace sluice::broker
