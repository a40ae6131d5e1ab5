import { HttpFailure } from '../../../src/http/httpFailure.ts';
import { pbsApi } from '../../../src/pbs/pbsApi.ts';
import { pveApi } from '../../../src/pve/api/pveApi.ts';
import type { TokenPermission } from '../../../src/simulator/auth.ts';
import type { Interceptor } from '../alarmSimulation/inProcessEndpoint.ts';

/** Degrades the responses of one Proxmox endpoint at a time. The endpoints are those of the product's readers. */

export type ReaderName = keyof typeof pveApi | `pbs.${keyof typeof pbsApi}`;

/** Distinguishes the paths of backup servers from those of Proxmox VE. */
export const backupServerPrefix = '/pbs';

/** One way in which one endpoint gives less information. */
export interface Degradation {
  readonly reader: ReaderName;
  readonly mode: 'failed' | 'forbidden' | 'malformed' | 'stale' | 'missingField';
  readonly field?: string;
  /** Limits it to one request, such as that for one guest. */
  readonly path?: string;
}

const templates = [
  ...Object.entries(pveApi).map(([name, { template }]) => ({ name, template })),
  ...Object.entries(pbsApi).map(([name, { template }]) => ({
    name: `pbs.${name}`,
    template: backupServerPrefix + template,
  })),
];
const patterns = templates.map(({ name, template }) => ({
  name: name as ReaderName,
  pattern: new RegExp(
    `^${template.replace('{kind}', '(?:qemu|lxc)').replace(/\{\w+\}/g, '[^/?]+')}(?:\\?|$)`,
  ),
}));

/** Returns the reader that requests a path. */
export function readerOf(path: string): ReaderName | undefined {
  return patterns.find(({ pattern }) => pattern.test(path))?.name;
}

/** The fields that Proxmox omits to say "none" or "default". A response without one describes another cluster. */
const meaningfulAbsences: Partial<Record<ReaderName, RegExp>> = {
  resources: /^(?:lock|template|tags)$/,
  guestConfig: /./,
  guestPending: /^(?:pending|delete)$/,
  guestStatus: /^lock$/,
  storageContent: /^(?:verification|encrypted)$/,
  backupJobs: /^(?:all|vmid|pool|storage|exclude)$/,
  replicationJobs: /^(?:disable|schedule)$/,
  replicationStates: /^(?:disable|schedule|pid)$/,
  haRules: /^(?:strict|errors)$/,
  storages: /^disable$/,
  snapshots: /^description$/,
  'pbs.datastores': /^maintenance$/,
  'pbs.snapshots': /^(?:verification|size)$/,
};

export class Degrader {
  current: Degradation | null = null;
  /** How many responses have been degraded. */
  hits = 0;
  /** The requested paths that no reader covers. */
  readonly uncovered = new Set<string>();
  readonly #fields = new Map<ReaderName, Set<string>>();
  readonly #lastResponses = new Map<string, unknown>();

  readonly intercept: Interceptor = async (path, respond) => {
    const reader = readerOf(path);
    if (reader === undefined) {
      this.uncovered.add(path);
      return respond();
    }
    const { current } = this;
    if (current?.reader !== reader || (current.path ?? path) !== path) {
      const data = await respond();
      if (current === null)
        this.#fields.set(reader, collectFields(data, this.#fields.get(reader) ?? new Set()));
      this.#lastResponses.set(path, data);
      return data;
    }
    this.hits += 1;
    switch (current.mode) {
      case 'failed':
        throw new HttpFailure('httpError', 'simulator', 'internal error', { httpStatus: 500 });
      case 'forbidden':
        throw new HttpFailure('forbidden', 'simulator', 'Permission check failed', { httpStatus: 403 });
      case 'malformed':
        return null;
      case 'stale':
        return this.#lastResponses.get(path) ?? respond();
      case 'missingField':
        return withoutField(await respond(), current.field);
    }
  };

  /** Keeps the mode `stale` from repeating the responses so far, which would describe the time before a fault. */
  forgetResponses(): void {
    this.#lastResponses.clear();
  }

  /** The paths that were answered since {@link forgetResponses}. */
  get answeredPaths(): string[] {
    return [...this.#lastResponses.keys()];
  }

  /** Returns the degradations of every endpoint that has been read. */
  degradations(): Degradation[] {
    return [...this.#fields].flatMap(([reader, fields]) => [
      ...(['failed', 'forbidden', 'malformed', 'stale'] as const).map((mode) => ({ reader, mode })),
      ...[...fields]
        .filter((field) => !meaningfulAbsences[reader]?.test(field))
        .map((field) => ({ reader, mode: 'missingField' as const, field })),
    ]);
  }
}

function collectFields(data: unknown, fields: Set<string>): Set<string> {
  if (typeof data !== 'object' || data === null) return fields;
  for (const [name, value] of Object.entries(data)) {
    // Other keys are indexes, paths, privileges, or the names of objects.
    if (/^[a-z][a-z_-]*$|^[A-Z][a-z]+$/.test(name)) fields.add(name);
    collectFields(value, fields);
  }
  return fields;
}

function withoutField(data: unknown, field: string | undefined): unknown {
  return JSON.parse(JSON.stringify(data), (name, value) => (name === field ? undefined : value));
}

const privileges = [
  'Sys.Audit',
  'VM.Audit',
  'VM.Backup',
  'VM.Monitor',
  'VM.GuestAgent.Audit',
  'Datastore.Audit',
  'Datastore.AllocateSpace',
  'Pool.Audit',
  'SDN.Audit',
  'Mapping.Audit',
];

/** Returns tokens that lack one privilege, or all access below one path, so that Proxmox filters its lists. */
export function reducedTokens(paths: readonly string[]): Map<string, TokenPermission[]> {
  const tokens = new Map<string, TokenPermission[]>();
  for (const lost of privileges)
    tokens.set(`without ${lost}`, [{ path: '/', privileges: privileges.filter((name) => name !== lost) }]);
  for (const path of ['/vms', '/storage', '/nodes', ...paths])
    tokens.set(`without ${path}`, [
      { path: '/', privileges },
      { path, privileges: [] },
    ]);
  return tokens;
}
