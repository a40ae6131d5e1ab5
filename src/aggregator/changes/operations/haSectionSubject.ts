import { HttpFailure } from '../../../http/httpFailure.ts';
import { type PveHaGroup, type PveHaRule, pveHaGroup, pveHaRule } from '../../../pve/haConfig.ts';
import { isMigratedToRules, isNotImplemented } from '../../../pve/pveClient.ts';
import { parsePveRows } from '../../../pve/values.ts';
import type { ClusterApi } from '../clusterAccess.ts';
import type { ClusterFacts } from '../probe/clusterFacts.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';
import { clusterProbeMessages } from '../probe/clusterProbeMessages.ts';
import { haStepMessages } from './haStepMessages.ts';
import type { Subject, SubjectKind } from './subject.ts';

/** An HA group or rule as the subject of an operation, with the cluster state that it can refer to. */
export interface HaSectionSubject<Entry> extends Subject {
  readonly name: string;
  /** `null` when no section has this name. */
  readonly entry: Entry | null;
  /** Digest of the whole configuration file; `null` while the file is empty. */
  readonly digest: string | null;
  /** Whether this version of Proxmox has such sections. */
  readonly isSupported: boolean;
  readonly facts: ClusterFacts;
}

interface SectionSource<Entry> {
  readonly sectionType: 'group' | 'rule';
  readonly path: string;
  readonly parse: (rows: readonly unknown[]) => readonly Entry[];
  readonly nameOf: (entry: Entry) => string;
}

function sections<Entry extends { readonly digest: string | null }>({
  sectionType,
  path,
  parse,
  nameOf,
}: SectionSource<Entry>): SubjectKind<HaSectionSubject<Entry>> {
  return {
    permission: 'manage_ha',
    label: ({ name }) => (name === null ? null : haStepMessages.sectionLabel({ section: sectionType, name })),
    async read(api, { name }) {
      if (name === null) return null;
      const [facts, rows] = await Promise.all([new ClusterProbe(api).facts(), readRows(api, path)]);
      const entries = parse(rows ?? []);
      const entry = entries.find((candidate) => nameOf(candidate) === name) ?? null;
      return {
        kind: null,
        vmid: null,
        node: null,
        name,
        state: entry === null ? 'missing' : 'present',
        statusText: (entry === null ? haStepMessages.sectionMissing : haStepMessages.sectionExists)({
          section: sectionType,
          name,
        }),
        target: `${sectionType}/${name}`,
        entry,
        digest: entries[0]?.digest ?? null,
        isSupported: rows !== null,
        facts,
      };
    },
  };
}

/** Reads a list; `null` if this Proxmox version does not have it. Rejects with `HttpFailure`. */
async function readRows(api: ClusterApi, path: string): Promise<readonly unknown[] | null> {
  try {
    const rows = await api.get(path);
    if (Array.isArray(rows)) return rows;
  } catch (error) {
    if (error instanceof HttpFailure && (isMigratedToRules(error) || isNotImplemented(error))) return null;
    throw error;
  }
  throw new HttpFailure('unexpectedShape', 'the cluster', clusterProbeMessages.invalidResponse({ path }));
}

/** HA groups (Proxmox VE 8) as subjects. */
export const haGroups = sections<PveHaGroup>({
  sectionType: 'group',
  path: '/cluster/ha/groups',
  parse: (rows) => parsePveRows(pveHaGroup, rows).rows,
  nameOf: ({ group }) => group,
});

/** HA rules (Proxmox VE 9) as subjects. */
export const haRules = sections<PveHaRule>({
  sectionType: 'rule',
  path: '/cluster/ha/rules',
  parse: (rows) => parsePveRows(pveHaRule, rows).rows,
  nameOf: ({ rule }) => rule,
});
