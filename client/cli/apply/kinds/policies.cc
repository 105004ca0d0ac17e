// The section `policies`. Invariant: only `mesh: off` in a file ends a stored `on`, which agents set by themselves.
#include <fmt/format.h>

#include "client/cli/apply/kinds.h"
#include "client/cli/services/policy.h"
#include "protocol/base/words.h"
#include "protocol/platform/label.h"

namespace sluice::cli::applying {
namespace {

constexpr char kServicePolicy[] = "policy";

ServicePolicy applied_policy(ServicePolicy wanted, const ServicePolicy& stored) {
  if (wanted.mesh == MeshPolicy::unset && stored.mesh == MeshPolicy::on) wanted.mesh = MeshPolicy::on;
  return wanted;
}

void plan_policy(Plan& plan, Change& change, const ServiceSnapshot& service, const ServicePolicy& wanted) {
  const ServicePolicy &before = service.policy, after = applied_policy(wanted, before);
  if (after == before) return;
  change.compare("mesh", mesh_policy_word(before.mesh), mesh_policy_word(after.mesh));
  change.compare("deadline", call_deadline_text(before.deadline), call_deadline_text(after.deadline));
  change.compare("retry", before.retry ? "true" : "false", after.retry ? "true" : "false");
  const Place* const place = find_in(plan.files.things, change.id());
  for (std::string& warning : policy_warnings(change.name, service, after))
    plan.findings.warnings.push_back({place != nullptr ? *place : Place(), std::move(warning)});
  const auto begin = [name = change.name, comment = plan.options.comment, revision = service.policy_revision, wanted,
                      after](const Admin& admin, bool validate_only) -> Answer {
    return [=, first = answer_of(admin.write_policy(name, {after, revision, comment, validate_only}))] {
      Result<void> written = first();
      if (written || validate_only || written.error().code != ErrorCode::conflict) return written;
      // A deployment starts agents and applies its file at the same time.
      const auto again =
          edit_policy(admin, name, [&](ServicePolicy stored) { return applied_policy(wanted, stored); }, comment);
      return again ? Result<void>() : Result<void>(again.error());
    };
  };
  plan.steps[Stage::policies].push_back({change.id(), begin});
}

class PolicySection final : public Section {
 public:
  void read(const Entry& entry) override {
    if (!entry.passes(check_service_labels(entry.key))) return;
    ServicePolicy policy;
    for (const Entry& field : entry.members()) {
      if (field.key == "mesh") {
        policy.mesh = mesh_of(field);
      } else if (field.key == "deadline") {
        if (const auto deadline = parse_call_deadline(field.word()); field.passes(deadline))
          policy.deadline = *deadline;
      } else if (field.key == "retry") {
        policy.retry = field.truth();
      } else {
        field.unknown("mesh, deadline, retry");
      }
    }
    if (const std::string name = lower_cased(entry.key); entry.defines(kServicePolicy, name)) wanted_[name] = policy;
  }

  Result<void> plan(Plan& plan) const override {
    const auto catalogs = ask_each<Catalog>(names_in(wanted_, plan.left(kServicePolicy)), {},
                                            [&](const std::string& name) { return plan.admin.catalog(name); });
    if (!catalogs) return catalogs.error();
    for (const auto& [name, catalog] : *catalogs) {
      const ServiceSnapshot service = service_in(catalog, name);
      if (const ServicePolicy* const wanted = find_in(wanted_, name)) {
        const bool exists = service.policy_revision != 0 || *wanted == ServicePolicy();
        plan_policy(plan, plan.want(kServicePolicy, name, exists), service, *wanted);
        continue;
      }
      if (service.policy.mesh == MeshPolicy::on)
        plan.findings.warnings.push_back(
            {{}, fmt::format("policy/{} has left the file, but its mesh stays on; only `mesh: off` ends that", name)});
      if (applied_policy({}, service.policy) != service.policy)
        plan_policy(plan, plan.leave(kServicePolicy, name, false), service, {});
    }
    return {};
  }

  Result<void> write(Export& out) const override {
    const auto catalog = out.admin.catalog().get();
    if (!catalog) return catalog.error();
    for (const auto& [name, policy] : catalog->policies) {
      if (!out.takes(name, {})) continue;
      Fields& fields = out.things[name];
      if (policy.mesh != MeshPolicy::unset) fields.emplace_back("mesh", scalar_text(mesh_policy_word(policy.mesh)));
      if (policy.deadline.count() != 0) fields.emplace_back("deadline", call_deadline_text(policy.deadline));
      if (policy.retry) fields.emplace_back("retry", "true");
    }
    return {};
  }

 private:
  /// Other tools rewrite YAML's `on` and `off` as `true` and `false`.
  static MeshPolicy mesh_of(const Entry& field) {
    const std::string word = lower_cased(field.word());
    const auto mesh = mesh_policy_named(word == "true" ? "on" : word == "false" ? "off" : word);
    if (!mesh && !word.empty()) field.wrong("write on or off, or remove the key");
    return mesh.value_or(MeshPolicy::unset);
  }

  std::map<std::string, ServicePolicy> wanted_;
};

}  // namespace

std::unique_ptr<Section> policy_section() { return std::make_unique<PolicySection>(); }

}  // namespace sluice::cli::applying
