import type { Permission } from '../intent/permissions.ts';
import { privilegesOn, type RequiredPrivilege } from '../operate/operationDeclaration.ts';
import { type OperationName, operationNames, operations } from '../operate/operations.ts';
import { requiredPrivileges } from '../operate/privileges.ts';

/** What Proxbox may do in a cluster, and the rights that each feature needs. */

/** Each level includes those before it. */
export const accessLevels = ['watch', 'operate', 'full'] as const;
export type AccessLevel = (typeof accessLevels)[number];

/** The answer to the setup's question. */
export interface AccessChoice {
  readonly level: AccessLevel;
  readonly readsLogs: boolean;
  /** Whether the setup also makes Proxmox refuse VMIDs that were used before. */
  readonly enforcesUniqueVmids?: boolean;
}

/** The rights that an action needs. */
export interface Rights {
  readonly privileges: readonly RequiredPrivilege[];
  readonly permissions: readonly Permission[];
}

/** Only `full` has these privileges, because they allow much more than Proxbox does with them. */
export const broadPrivileges: readonly string[] = [
  'VM.Replicate',
  'Datastore.Allocate',
  'Sys.Modify',
  'Pool.Allocate',
  'Mapping.Use',
];

/** Proxmox VE 8 does not have these privileges. */
export const version9Privileges: readonly string[] = ['VM.GuestAgent.Audit', 'VM.Replicate'];

/** Not every supported version has these privileges. Early releases of version 8 lack the last one. */
export const newerPrivileges: readonly string[] = [...version9Privileges, 'Sys.AccessNetwork'];

const guestSettings = ['CDROM', 'CPU', 'Cloudinit', 'Disk', 'HWType', 'Memory', 'Network', 'Options'];

/** A feature's level, and what it needs besides the rights that its operations declare. */
interface Feature extends Partial<Rights> {
  readonly level: AccessLevel;
}

const features = {
  monitoring: {
    level: 'watch',
    privileges: [
      ...privilegesOn('/', 'Sys.Audit', 'Mapping.Audit'),
      ...privilegesOn('/vms', 'VM.Audit', 'VM.GuestAgent.Audit'),
      ...privilegesOn('/storage', 'Datastore.Audit'),
      ...privilegesOn('/pool', 'Pool.Audit'),
      ...privilegesOn('/sdn', 'SDN.Audit'),
    ],
  },
  logs: { level: 'watch', privileges: privilegesOn('/nodes', 'Sys.Syslog') },
  backups: {
    level: 'operate',
    privileges: [
      ...privilegesOn('/vms', 'VM.Backup'),
      ...privilegesOn('/storage', 'Datastore.AllocateSpace'),
    ],
  },
  guests: {
    level: 'operate',
    privileges: [
      ...privilegesOn('/vms', ...guestSettings.map((name) => `VM.Config.${name}`)),
      ...privilegesOn('/sdn', 'SDN.Use'),
    ],
    permissions: [
      'intent_create_vm',
      'intent_update_vm',
      'intent_delete_vm',
      'intent_create_lxc',
      'intent_update_lxc',
      'intent_delete_lxc',
    ],
  },
  nodes: { level: 'operate' },
  consoles: {
    level: 'operate',
    privileges: privilegesOn('/vms', 'VM.Console'),
    permissions: ['open_console'],
  },
  downloads: { level: 'operate' },
  jobs: { level: 'full' },
  space: {
    level: 'full',
    privileges: [
      ...privilegesOn('/storage', 'Datastore.Allocate', 'Datastore.AllocateSpace'),
      ...privilegesOn('/vms', 'VM.Backup', 'VM.Config.Disk'),
    ],
    permissions: ['delete_volumes'],
  },
  services: { level: 'full' },
  // A start order and a privileged container need Sys.Modify.
  recovery: { level: 'full', privileges: privilegesOn('/', 'Mapping.Use', 'Sys.Modify') },
} as const satisfies Record<string, Feature>;

export type FeatureName = keyof typeof features;
export const featureNames = Object.keys(features) as readonly FeatureName[];

/** Returns the rights that an operation needs with any choice of its options. */
export function rightsOfOperation(name: OperationName): Rights {
  const { options, permission } = operations[name];
  const required = Object.entries(options).flatMap(([key, { isOptional }]) =>
    isOptional ? [] : [[key, '*']],
  );
  const privileges = requiredPrivileges(name, { vmid: null, node: null }, Object.fromEntries(required));
  return {
    privileges: privileges.map((each) => ({ ...each, path: each.path.replace('/*', '') })),
    permissions: [permission],
  };
}

/** Returns the feature that includes an operation. */
export function featureOfOperation(name: OperationName): FeatureName {
  const { permission, subject } = operations[name];
  if (permission === 'manage_jobs') return 'jobs';
  if (privilegeNames(rightsOfOperation(name).privileges).some((each) => broadPrivileges.includes(each)))
    return subject === 'node' ? 'services' : 'recovery';
  if (subject === 'storage') return 'downloads';
  return permission === 'operate_guests' ? 'guests' : 'nodes';
}

/** Returns the lowest level that can include a feature. */
export function levelOfFeature(name: FeatureName): AccessLevel {
  return features[name].level;
}

/** Returns the features of a choice. */
export function chosenFeatures({ level, readsLogs }: AccessChoice): FeatureName[] {
  return featureNames.filter((name) =>
    name === 'logs' ? readsLogs : accessLevels.indexOf(features[name].level) <= accessLevels.indexOf(level),
  );
}

/** Returns the rights that these features need together. */
export function rightsOfFeatures(names: readonly FeatureName[]): Rights {
  const parts: Partial<Rights>[] = [
    ...names.map((name): Feature => features[name]),
    ...operationNames.filter((name) => names.includes(featureOfOperation(name))).map(rightsOfOperation),
  ];
  return {
    privileges: parts.flatMap(({ privileges = [] }) => privileges),
    permissions: [...new Set(parts.flatMap(({ permissions = [] }) => permissions))],
  };
}

/** Returns the privileges to grant for requirements. Of alternatives, the first allows the least. */
export function privilegeNames(required: readonly RequiredPrivilege[]): string[] {
  return [...new Set(required.flatMap(({ privileges }) => privileges.slice(0, 1)))].sort();
}

/** Returns the privileges of a token for a choice. */
export function privilegesOf(choice: AccessChoice): string[] {
  return privilegeNames(rightsOfFeatures(chosenFeatures(choice)).privileges);
}

/** Returns whether a token has the privileges of a choice, apart from those that its version may lack. */
export function coversChoice(granted: readonly string[], choice: AccessChoice): boolean {
  return privilegesOf(choice).every((name) => granted.includes(name) || newerPrivileges.includes(name));
}

/** Returns the widest choice that gives a new token nothing beyond these privileges, or `null` if there is none. */
export function toAccessChoice(granted: readonly string[]): AccessChoice | null {
  const level = accessLevels.findLast((each) => coversChoice(granted, { level: each, readsLogs: false }));
  return level === undefined ? null : { level, readsLogs: coversChoice(granted, { level, readsLogs: true }) };
}

/** The privileges that operating needs in addition to watching. */
export const operatorPrivileges: readonly string[] = privilegeNames(
  rightsOfFeatures(featureNames.filter((name) => features[name].level === 'operate')).privileges,
);
