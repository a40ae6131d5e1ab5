import * as z from 'zod';
import { parsePropertyString } from '../base/propertyString.ts';
import { parseTagColors } from './tagStyle.ts';
import type { RawRow } from './values.ts';
import { isJsonObject, pveFlag, pveText, readFlag, readNumber, readObject } from './values.ts';

/** Parses `/cluster/options`. */

/** The datacenter's options that determine what HA does while a node is drained or down. */
export interface HaOptions {
  readonly shutdownPolicy: string;
  /** Whether HA moves guests to the least loaded node, unless that node is in maintenance mode. */
  readonly rebalances: boolean;
}

/** The options of a datacenter that the product uses. */
export interface DatacenterOptions {
  /** `null` if they are malformed. */
  readonly ha: HaOptions | null;
  /** Whether a VMID that was used before is refused. Only a token with `Sys.Audit` on `/` is told. */
  readonly enforcesUniqueVmids: boolean;
  /** The policy for API tokens, since Proxmox VE 9.3. */
  readonly tokens: { readonly maxLifetimeSeconds: number | null; readonly allowsExtension: boolean };
  readonly tags: {
    readonly allowsAnyTag: boolean;
    readonly registered: ReadonlySet<string>;
    readonly allowed: ReadonlySet<string>;
    readonly colors: ReadonlyMap<string, string>;
  };
}

const optionsSchema = z.object({
  ha: z.object({ shutdown_policy: pveText }).optional(),
  crs: z.object({ ha: pveText, 'ha-auto-rebalance': pveFlag }).optional(),
});

/** Parses the options. Returns `null` if the response is not an object. */
export function parseDatacenterOptions(options: unknown): DatacenterOptions | null {
  if (!isJsonObject(options)) return null;
  const access = options['user-tag-access'];
  const policy = isJsonObject(access)
    ? access['user-allow']
    : parsePropertyString(String(access ?? '')).pairs.get('user-allow');
  const tokenPolicy = readObject(options['token-policy']);
  const nextId = readObject(options['next-id']);
  return {
    ha: parseHaOptions(options),
    enforcesUniqueVmids: readFlag(nextId?.unique) === true && readFlag(nextId?.enforce) === true,
    tokens: {
      maxLifetimeSeconds: readNumber(tokenPolicy?.['max-lifetime']),
      allowsExtension: readFlag(tokenPolicy?.['disallow-expiry-extension']) !== true,
    },
    tags: {
      allowsAnyTag: policy === undefined || policy === 'free',
      registered: parseTagSet(options['registered-tags']),
      allowed: parseTagSet(options['allowed-tags']),
      colors: parseTagColors(options),
    },
  };
}

function parseHaOptions(options: RawRow): HaOptions | null {
  const parsed = optionsSchema.safeParse(options).data;
  if (parsed === undefined) return null;
  const { ha, crs } = parsed;
  return {
    shutdownPolicy: ha?.shutdown_policy ?? 'conditional',
    rebalances: crs?.['ha-auto-rebalance'] === true && (crs.ha ?? 'basic') !== 'basic',
  };
}

/** Parses tags given as an array or as a configuration string. */
function parseTagSet(value: unknown): ReadonlySet<string> {
  return new Set(
    Array.isArray(value)
      ? value.map(String)
      : typeof value === 'string'
        ? value.split(/[;,\s]+/).filter(Boolean)
        : [],
  );
}
