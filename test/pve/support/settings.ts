import { readFileSync } from 'node:fs';
import * as z from 'zod';

/** Reads the settings of the acceptance suite from environment variables. */

/** The suite cannot start as configured. The message says what to change. */
export class RefusedError extends Error {}

/** Smallest VMID range that holds all guests of a full run. */
const minRangeSize = 90;
const prefix = 'PROXBOX_TEST_PVE_';

const token = z.string().regex(/^[^\s!]+@[^\s!]+![^\s=]+=\S+$/, 'expected user@realm!name=secret');

const variables = z.object({
  DISPOSABLE: z.string().describe('name of the cluster, to confirm that the suite may change it'),
  URL: z.url({ protocol: /^https$/ }).describe('address of one node, such as https://pve1.example.net:8006'),
  TOKEN: token.describe('API token with the Administrator role, as user@realm!name=secret'),
  VMIDS: z
    .string()
    .regex(/^\d{3,9}-\d{3,9}$/, 'expected a range such as 9000-9099')
    .transform((text) => ({ first: Number(text.split('-')[0]), last: Number(text.split('-')[1]) }))
    .refine(({ first, last }) => last - first + 1 >= minRangeSize, `expected at least ${minRangeSize} VMIDs`)
    .describe(`range of at least ${minRangeSize} unused VMIDs, such as 9000-9099`),
  SHARED_STORAGE: z.string().describe('shared storage for VM and container disks'),
  LOCAL_STORAGE: z.string().describe('storage for VM and container disks that each node has for itself'),
  BACKUP_STORAGE: z.string().describe('storage for backups, with a retention such as keep-last=2'),
  CT_TEMPLATE: z.string().describe('container template that all nodes can read, as a volume ID'),
  CA_FILE: z.string().optional(),
  AGGREGATOR_TOKEN: token.optional(),
  VM_OPTIONS: z.string().default(''),
  RUN_VMS: z.enum(['yes', 'no']).default('yes'),
  DOWNLOAD_URL: z.url({ protocol: /^https?$/ }).optional(),
  CATALOG_TEMPLATE: z.string().optional(),
  BOOT_SECONDS: z.coerce.number().int().min(0).max(300).default(30),
  MAX_RUNNING: z.coerce.number().int().min(3).max(50).default(8),
  DRAIN_NODE: z.string().optional(),
  ROLLING_NODES: z.enum(['drain-node', 'all']).default('drain-node'),
  NODE_POWER: z.enum(['none', 'reboot', 'wake-on-lan']).default('none'),
});

/** Validated `PROXBOX_TEST_PVE_*` variables, which docs/testing.md describes. */
export interface Settings {
  readonly clusterName: string;
  readonly url: string;
  /** PEM of the cluster's certificate authority; `undefined` uses those of this machine. */
  readonly ca: string | undefined;
  readonly token: string;
  readonly aggregatorToken: string;
  readonly vmids: { readonly first: number; readonly last: number };
  readonly sharedStorage: string;
  readonly localStorage: string;
  readonly backupStorage: string;
  readonly ctTemplate: string;
  readonly downloadUrl: string | undefined;
  readonly catalogTemplate: string | undefined;
  readonly vmOptions: Readonly<Record<string, string>>;
  /** Whether the nodes can start VMs. Stopped VMs are tested in any case. */
  readonly runsVms: boolean;
  readonly bootSeconds: number;
  readonly maxRunning: number;
  readonly drainNode: string | undefined;
  /** Whether the rolling reboot covers every node, instead of only the drain node. */
  readonly rebootsAllNodes: boolean;
  readonly nodePower: 'none' | 'reboot' | 'wake-on-lan';
}

/**
 * Reads the settings from environment variables.
 *
 * @throws RefusedError naming every variable that is missing or invalid, without its value.
 */
export function readSettings(env: Readonly<Record<string, string | undefined>>): Settings {
  const given = Object.fromEntries(
    Object.keys(variables.shape).map((name) => [name, env[prefix + name] || undefined]),
  );
  const { data, error } = variables.safeParse(given);
  if (data === undefined) {
    const lines = error.issues.map(({ path, message }) => {
      const name = path[0] as keyof typeof variables.shape;
      const problem =
        given[name] === undefined
          ? `is not set (${variables.shape[name].description})`
          : `is invalid: ${message}`;
      return `  ${prefix}${name} ${problem}`;
    });
    throw new RefusedError(
      [
        'This suite creates, moves and destroys guests on a real cluster, and needs these variables:',
        ...lines,
        'See docs/testing.md. To run the same tests against the simulator, use: npm test -- pve-simulated',
      ].join('\n'),
    );
  }
  return {
    clusterName: data.DISPOSABLE,
    url: data.URL,
    ca: data.CA_FILE === undefined ? undefined : readCa(data.CA_FILE),
    token: data.TOKEN,
    aggregatorToken: data.AGGREGATOR_TOKEN ?? data.TOKEN,
    vmids: data.VMIDS,
    sharedStorage: data.SHARED_STORAGE,
    localStorage: data.LOCAL_STORAGE,
    backupStorage: data.BACKUP_STORAGE,
    ctTemplate: data.CT_TEMPLATE,
    downloadUrl: data.DOWNLOAD_URL,
    catalogTemplate: data.CATALOG_TEMPLATE,
    vmOptions: Object.fromEntries(new URLSearchParams(data.VM_OPTIONS)),
    runsVms: data.RUN_VMS === 'yes',
    bootSeconds: data.BOOT_SECONDS,
    maxRunning: data.MAX_RUNNING,
    drainNode: data.DRAIN_NODE,
    rebootsAllNodes: data.ROLLING_NODES === 'all',
    nodePower: data.NODE_POWER,
  };
}

function readCa(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    throw new RefusedError(`${prefix}CA_FILE cannot be read: ${(error as Error).message}`);
  }
}
