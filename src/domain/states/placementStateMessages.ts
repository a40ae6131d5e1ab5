import { defineMessages } from '../../base/messageCatalog.ts';

/** States and constraints of HA rules and HA groups. */
export const placementStateMessages = defineMessages('placementState', {
  active: 'Active',
  ruleActiveExplanation: 'HA applies this rule.',
  disabled: 'Disabled',
  disabledExplanation: 'This rule is disabled.',
  ignored: 'Ignored by HA',
  ignoredExplanation:
    'HA cannot satisfy this rule and ignores it when placing guests. The guests keep running.',
  proxmoxReason: 'Proxmox reported: "{reason}".',
  ignoredNextStep: 'Change or remove the rule.',
  statusUnknown: 'Status not checked',
  disabledUnknownExplanation: 'The server did not report whether this rule is disabled.',
  conflictsUnknownExplanation: 'This server does not report rule conflicts. HA ignores conflicting rules.',
  conflictsUnknownNextStep: 'Check the rule in the Proxmox web interface, or update the server.',
  violated: 'Violated',
  violatedExplanation: 'The current placement violates this rule: {violations}.',
  violatedNextStep: "Check which nodes the rule's resources are running on.",
  fromGroup: 'From group {group}',
  fromGroupExplanation: 'This rule was migrated from an HA group and has the same effect.',
  unknownType: 'Unknown type',
  unknownTypeExplanation: 'This version of Proxbox does not recognize this type of rule.',
  groupMigrated: 'Active (also a rule)',
  groupMigratedExplanation:
    'This cluster is migrating HA groups to rules. This group also appears as an equivalent rule.',
  groupRestrictedExplanation: "Resources in this group can run only on the group's nodes.",
  groupPreferredExplanation: "Resources in this group run on the group's nodes when possible.",
  groupRestrictionUnknownExplanation:
    'The group is active, but the server did not report whether it is restricted.',

  keepSeparate: 'Keep apart',
  keepTogether: 'Keep together',
  onlyNodes: 'Only on {nodes}',
  preferNodes: 'Prefer {nodes}',
  onlyOrPreferNodes: 'Require or prefer {nodes} (strictness not checked)',
  neverNodes: 'Never on {nodes}',
  avoidNodes: 'Avoid {nodes}',
  neverOrAvoidNodes: 'Exclude or avoid {nodes} (strictness not checked)',
  typeNotReported: 'Type not checked',
  noNodes: 'no nodes',
  priorityOrder: '{higher}, then {lower}',
  unknownPriority: '{nodes} (priority not checked)',
  pair: '{first} and {second}',

  resourceOnNode: '{resources} {count:is|are} on {node}',
  resourcesShareNode: '{resources} are on the same node ({node})',
  moreViolations: '{count} more',
});
