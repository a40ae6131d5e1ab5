import { randomBytes } from 'node:crypto';
import * as z from 'zod';
import { connectionUrl } from '../../client/connectionUrl.ts';
import { fingerprintSchema } from '../../contract/schemas/fingerprint.ts';
import { settingMessages } from './settingMessages.ts';

/*
 * Schema and parser for the `proxbox.connections` setting. It contains no secrets: tokens and keys are stored in VS
 * Code's SecretStorage under the connection's ID.
 */

const idSchema = z.string().regex(/^[a-z0-9][a-z0-9-]{0,39}$/, settingMessages.invalidId());
const nameSchema = z.string().min(1).max(60);
export const hostSchema = z
  .string()
  .min(1)
  .max(253)
  .regex(/^[^\s/?#@]+$/, settingMessages.hostHasUrlParts())
  .refine((host) => URL.canParse(connectionUrl({ host, port: 1, useHttps: true })), {
    error: settingMessages.invalidHost(),
  });
export const portSchema = z.number().int().min(1).max(65535);

export const tlsFields = {
  /** Whether to verify the certificate. */
  verifySsl: z.boolean().default(true),
  /** SHA-256 fingerprint of the only certificate to accept. */
  fingerprint: fingerprintSchema.optional(),
  /** Path of a PEM file with trusted CA certificates. */
  caFile: z.string().min(1).optional(),
};

const proxmoxEndpointSchema = z.strictObject({
  host: hostSchema,
  port: portSchema.default(8006),
  ...tlsFields,
});
export type ProxmoxEndpointSetting = z.infer<typeof proxmoxEndpointSchema>;

/** Matches the names that a cluster can be saved under. */
export const clusterNamePattern = /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/;

const clusterSettingSchema = z.strictObject({
  name: z.string().regex(clusterNamePattern, settingMessages.invalidClusterName()),
  /** Whether the token is deliberately limited to a pool or to some guests. */
  onlyMyGuests: z.boolean().optional(),
  /** Addresses of the cluster's nodes. The first one that responds is used. */
  endpoints: z.array(proxmoxEndpointSchema).min(1),
  /** The CA that signs the nodes' certificates, in PEM format. */
  ca: z.string().min(1).optional(),
});

const common = { id: idSchema, name: nameSchema, enabled: z.boolean().default(true) };

/** One entry of `proxbox.connections`. */
export const connectionSettingSchema = z.discriminatedUnion('kind', [
  z.strictObject({ ...common, kind: z.literal('demo') }),
  z.strictObject({
    ...common,
    kind: z.literal('proxmox'),
    /** Timeout for each Proxmox API call. */
    callDeadlineSeconds: z.number().min(4).max(120).optional(),
    /** Whether the channels get a message when a cluster cannot be reached. Default: `true`. */
    notifyWhenUnreachable: z.boolean().optional(),
    clusters: z
      .array(clusterSettingSchema)
      .min(1)
      .refine((list) => new Set(list.map(({ name }) => name)).size === list.length, {
        error: settingMessages.duplicateClusterNames(),
      }),
  }),
  z
    .strictObject({
      ...common,
      kind: z.literal('aggregator'),
      host: hostSchema,
      port: portSchema,
      useHttps: z.boolean().default(false),
      ...tlsFields,
    })
    .refine(({ useHttps, fingerprint }) => useHttps || fingerprint === undefined, {
      path: ['fingerprint'],
      error: settingMessages.pinRequiresHttps(),
    }),
]);
export type ConnectionSetting = z.infer<typeof connectionSettingSchema>;
export type AggregatorSetting = Extract<ConnectionSetting, { kind: 'aggregator' }>;
export type ProxmoxSetting = Extract<ConnectionSetting, { kind: 'proxmox' }>;

/** A validation error in the connection list. */
export interface SettingProblem {
  /** Zero-based index of the entry, or `null` if the setting is not a list. */
  readonly index: number | null;
  /** The entry's `id`, if it has one. */
  readonly id: string | null;
  readonly message: string;
}

export interface ParsedConnections {
  readonly connections: readonly ConnectionSetting[];
  readonly problems: readonly SettingProblem[];
}

/** The maximum number of connections. Each enabled one keeps a stream open or runs a child process. */
export const maxConnections = 100;

/** Parses the setting entry by entry. An invalid entry is skipped and reported with the name of the invalid field. */
export function parseConnectionSettings(value: unknown): ParsedConnections {
  if (value === undefined || value === null) return { connections: [], problems: [] };
  if (!Array.isArray(value)) {
    return {
      connections: [],
      problems: [{ index: null, id: null, message: settingMessages.notAList() }],
    };
  }
  const connections: ConnectionSetting[] = [];
  const problems: SettingProblem[] = [];
  const ids = new Set<string>();
  for (const [index, entry] of value.entries()) {
    const id = entryId(entry);
    if (connections.length === maxConnections) {
      const remaining = value.length - index;
      problems.push({
        index,
        id,
        message: settingMessages.tooManyConnections({ max: maxConnections, ignored: remaining }),
      });
      break;
    }
    const filtered = dropInvalidClusters(entry);
    for (const message of filtered.problems) problems.push({ index, id, message });
    const parsed = connectionSettingSchema.safeParse(filtered.entry);
    if (!parsed.success) problems.push({ index, id, message: issueText(parsed.error) });
    else if (ids.has(parsed.data.id))
      problems.push({ index, id, message: settingMessages.duplicateId({ id: parsed.data.id }) });
    else {
      ids.add(parsed.data.id);
      connections.push(parsed.data);
    }
  }
  return { connections, problems };
}

/**
 * Removes the invalid clusters from an entry and reports them, so that the rest of the connection still works. If all
 * clusters are invalid, the entry is returned unchanged and fails validation as a whole.
 */
function dropInvalidClusters(entry: unknown): {
  readonly entry: unknown;
  readonly problems: readonly string[];
} {
  const list = clustersOf(entry);
  if (list === null) return { entry, problems: [] };
  const errors = validateClusters(list);
  const usable = list.filter((_, position) => errors[position] === null);
  if (usable.length === 0 || usable.length === list.length) return { entry, problems: [] };
  return {
    entry: { ...(entry as object), clusters: usable },
    problems: errors.flatMap((validationError, position) =>
      validationError === null ? [] : [`clusters.${position}: ${validationError}`],
    ),
  };
}

/** Returns the validation error of each cluster, or `null` for a valid one. */
function validateClusters(list: readonly unknown[]): (string | null)[] {
  const names = new Set<string>();
  return list.map((cluster) => {
    const parsed = clusterSettingSchema.safeParse(cluster);
    if (!parsed.success) return issueText(parsed.error);
    const { name } = parsed.data;
    if (names.has(name)) return settingMessages.duplicateClusterName({ name });
    names.add(name);
    return null;
  });
}

function clustersOf(entry: unknown): readonly unknown[] | null {
  if (typeof entry !== 'object' || entry === null || !('clusters' in entry)) return null;
  return Array.isArray(entry.clusters) ? entry.clusters : null;
}

/** Returns the value to save for an edited connection, including the invalid clusters of the old entry. */
export function preserveInvalidClusters(before: unknown, setting: ConnectionSetting): unknown {
  const list = clustersOf(before);
  if (setting.kind !== 'proxmox' || list === null) return setting;
  const errors = validateClusters(list);
  if (errors.every((validationError) => validationError !== null)) return setting;
  return {
    ...setting,
    clusters: [...setting.clusters, ...list.filter((_, position) => errors[position] !== null)],
  };
}

function entryId(entry: unknown): string | null {
  if (typeof entry !== 'object' || entry === null || !('id' in entry)) return null;
  return typeof entry.id === 'string' ? entry.id : null;
}

/** Formats the first three validation errors, each with its path. */
export function issueText(error: z.ZodError): string {
  return error.issues
    .slice(0, 3)
    .map((issue) => (issue.path.length === 0 ? issue.message : `${issue.path.join('.')}: ${issue.message}`))
    .join('; ');
}

/**
 * Returns the ID for a new connection, such as `prod-api-3f9c01ab` for "Prod API". The suffix is random, because all
 * profiles share the secrets and stores, but cannot see each other's connections.
 */
export function newConnectionId(name: string): string {
  const base =
    name
      .toLowerCase()
      .replace(/[^a-z0-9]+/g, '-')
      .replace(/^-+|-+$/g, '')
      .slice(0, 30) || 'connection';
  return `${base}-${randomBytes(4).toString('hex')}`;
}

/** Returns `demo`, or `demo-2` and so on if that is taken. The demo has no secret and no store. */
export function unusedDemoId(existingIds: ReadonlySet<string>): string {
  for (let number = 1; ; number += 1) {
    const candidate = number === 1 ? 'demo' : `demo-${number}`;
    if (!existingIds.has(candidate)) return candidate;
  }
}
