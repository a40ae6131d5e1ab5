import { defineMessages } from '../../base/messageCatalog.ts';

/** Titles, explanations and next steps of the HA configuration checks. */
export const checkMessages = defineMessages('haCheck', {
  ruleLabel: 'Rule {name}',
  groupLabel: 'Group {name}',

  separationViolatedTitle: '{sids} are running together on {node}',
  separationViolated:
    '{rule} requires them to run on separate nodes. If {node} fails, they will all go down.',
  separationViolatedStep: 'Migrate one of them to another node, or check why no other node is eligible.',
  colocationViolatedTitle: '{rule} is violated: its resources are running on {count} nodes',
  resourcesOnNode: '{sids} on {node}',
  colocationViolated: 'Current placement: {placements}.',
  colocationViolatedTruncated: 'Current placement: {placements}, and {count} more {count:node|nodes}.',
  colocationViolatedStep:
    'Migrate one of the resources to the node where the others are running. HA will move the rest automatically.',
  affinityBlocked: 'HA will not fix this: {sid} prefers {nodes}, but must be kept apart from {blockers}.',
  relaxConflictingRulesStep: 'Relax one of the conflicting rules.',

  notOnBestNodeTitle: '{sid} is on {node} instead of {preferred}',
  inheritedRuleLabel: 'The rule for a colocated resource',
  bestNodeBlocked:
    '{rule} prefers {preferred}, but this resource must be kept apart from another resource that is running there.',
  bestNodeNotReached:
    '{rule} prefers {preferred}. Failback is enabled and HA is idle, so HA should have moved the resource.',
  bestNodeBlockedStep: 'No action is needed if both rules are intended.',
  checkMigrationStep: "Check the guest's last migration task for errors.",

  outsideStrictNodesTitle: '{sid} is running on {node}, which is not allowed',
  allowsOnly: '{rule} allows only {nodes}.',
  allowedNodesUnavailable: '{rule} allows only {nodes}, and no allowed node is available.',
  allowedNodesUnavailableStep:
    'Bring an allowed node back online or relax the restriction. HA will then move the guest.',
  allowedNodesBlocked: '{rule} allows only {nodes}, but the guest must be kept apart from {blockers}.',
  allowedNodesBlockedStep: 'Relax one of the two rules, or move the conflicting resources to other nodes.',
  singleNodeTitle: '{rule} allows only one node ({node})',
  singleNode: 'If {node} fails, {sids} cannot be started on another node.',
  singleNodeStep: 'Allow a second node if these guests need to fail over.',

  severalNodeRulesTitle: 'More than one node affinity rule ({rules}) applies to {sids}',
  severalNodeRules: 'A resource can be in only one node affinity rule.',
  severalNodeRulesStep: 'Keep each resource in one node affinity rule and remove it from the others.',
  tooFewResourcesTitle: 'Rule {rules} has fewer than two resources',
  tooFewResources: 'A resource affinity rule needs at least two resources.',
  tooFewResourcesStep: 'Add a second resource, or remove the rule.',
  moreApartThanNodesTitle: 'Rule {rules} separates {count} resources, but the cluster has fewer nodes',
  moreApartThanNodes: 'At least two of the resources would have to share a node.',
  moreApartThanNodesStep: 'Remove resources from the rule, or add a node.',
  prioritiesWithResourceRuleTitle: 'Node priorities conflict with a resource affinity rule ({rules})',
  prioritiesWithResourceRule:
    'Resources in a resource affinity rule cannot use nodes with different priorities.',
  prioritiesWithResourceRuleStep:
    'Give all nodes in the node affinity rule the same priority, or remove the resources from one of the rules.',
  togetherAndApartTitle: 'Rules require {sids} to be both together and apart ({rules})',
  togetherAndApart: 'The rules contradict each other.',
  togetherAndApartStep: 'Remove or disable one of the rules.',
  togetherInSeveralNodeRulesTitle: 'Colocated resources are in different node affinity rules ({rules})',
  togetherInSeveralNodeRules: 'Resources that are kept together can follow only one node affinity rule.',
  togetherInSeveralNodeRulesStep: 'Put all of the resources in one node affinity rule.',
  apartOnTooFewNodesTitle: 'Too few nodes to keep {sids} apart ({rules})',
  apartOnTooFewNodes: 'Their node affinity rules list fewer nodes than there are resources to separate.',
  apartOnTooFewNodesStep: 'Add nodes to the node affinity rules, or separate fewer resources.',
  rulesIgnored: 'HA ignores {count:this rule|these rules}.',
  proxmoxReports: 'Proxmox reported: "{text}"',
  ruleRejectedTitle: 'HA rule {rule} is ignored because it cannot be satisfied',
  ruleRejectedStep: 'Review the conflict that Proxmox reports and change one of the rules involved.',

  unknownNodeTitle: '{rule} lists {count:an unknown node|unknown nodes}: {nodes}',
  unknownNode: 'HA can use only nodes that are in the cluster, so fewer nodes are available than are listed.',
  unknownNodeStep: 'Correct the name, or remove the node from the list.',
  resourceWithoutGuestTitle: 'The guest for HA resource {sid} does not exist',
  resourceWithoutGuest: 'HA is configured to manage a guest that does not exist.',
  resourceWithoutGuestStep: 'Remove the HA resource, or restore the guest.',
  unknownGuestTitle: 'Rule {rule} lists {sids}, which {count:does|do} not exist',
  unknownGuest: 'The guest was deleted, or its ID is incorrect.',
  unknownGuestStep: 'Correct the ID, or remove it from the rule.',
  notHaResourceTitle: 'Rule {rule} lists {sids}, which {count:is|are} not managed by HA',
  notHaResource: 'Rules have no effect on guests that are not managed by HA.',
  notHaResourceStep: 'Add the guest to HA, or remove it from the rule.',
  unknownGroupTitle: '{sid} is in group {group}, which does not exist',
  unknownGroup: 'No group restricts this resource, so HA can place it on any node.',
  unknownGroupStep: 'Create the group, or assign the resource to another group.',

  unmanagedGuestTitle: '{sid} is running but is not managed by HA',
  unmanagedGuestsTitle: '{count} running guests are not managed by HA',
  unmanagedGuests:
    '{sids} will stay down after a node failure until {count:it is|they are} started manually.',
  unmanagedGuestsStep: 'Add guests to HA so that they are restarted automatically.',

  twoVotesTitle: 'Two votes and no quorum device',
  twoVotes:
    'If either node fails, the cluster will lose quorum. The other node will self-fence if it has HA resources, and no guests will be recovered.',
  twoVotesStep: 'Set up a quorum device on a third machine.',
  disarmedTooLongTitle: 'HA has been disarmed for more than {minutes} {minutes:minute|minutes}',
  disarmedTooLong: 'Fencing and recovery are disabled. If a node fails, its guests will stay down.',
  disarmedTooLongStep: 'Arm HA when maintenance is complete.',
});
