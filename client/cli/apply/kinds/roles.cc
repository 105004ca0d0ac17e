// The section `roles`. A role is its rules. Its members belong to the section `users`.
#include "client/cli/apply/kinds.h"
#include "client/cli/apply/kinds/access.h"
#include "client/cli/apply/kinds/rights.h"

namespace sluice::cli::applying {
namespace {

constexpr char kRole[] = "role";

std::string role_principal(const std::string& name) { return std::string(broker::kRolePrefix) + name; }

class RoleSection final : public Section {
 public:
  void read(const Entry& entry) override {
    if (entry.passes(broker::check_role_name(entry.key)) && entry.defines(kRole, entry.key))
      wanted_[entry.key] =
          read_rights(role_principal(entry.key), entry.members(), ". A user joins by its own key `role`");
  }

  Result<void> plan(Plan& plan) const override {
    const Names left = plan.left(kRole);
    if (wanted_.empty() && left.empty()) return {};
    const auto access = Access::read(plan.admin);
    if (!access) return access.error();
    const Names present = access->names_behind(broker::kRolePrefix);
    for (const auto& [name, rules] : wanted_)
      access->plan_rules(plan, plan.want(kRole, name, rules.empty() || present.contains(name)), role_principal(name),
                         rules);
    for (const std::string& name : left)
      if (present.contains(name)) access->plan_rules(plan, plan.leave(kRole, name, false), role_principal(name), {});
    return {};
  }

  Result<void> write(Export& out) const override {
    const auto access = Access::read(out.admin);
    if (!access) return access.error();
    for (const std::string& name : access->names_behind(broker::kRolePrefix))
      if (out.takes(name, {})) out.things[name] = rights_fields(access->rules_of(role_principal(name)));
    return {};
  }

 private:
  std::map<std::string, Rules> wanted_;
};

}  // namespace

std::unique_ptr<Section> role_section() { return std::make_unique<RoleSection>(); }

}  // namespace sluice::cli::applying
