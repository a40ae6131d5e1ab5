import { HttpFailure } from '../../../../http/httpFailure.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { ListReader } from '../../../../pve/api/reader.ts';
import type { PveHaGroup, PveHaRule } from '../../../../pve/haConfig.ts';
import { isMigratedToRules, isNotImplemented } from '../../../../pve/pveClient.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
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
  readonly list: ListReader<object, Entry>;
  readonly nameOf: (entry: Entry) => string;
}

function sections<Entry extends { readonly digest: string | null }>({
  sectionType,
  list,
  nameOf,
}: SectionSource<Entry>): SubjectKind<HaSectionSubject<Entry>> {
  return {
    label: ({ name }) => (name === null ? null : haStepMessages.sectionLabel({ section: sectionType, name })),
    async read(api, { name }) {
      if (name === null) return null;
      const [facts, rows] = await Promise.all([new ClusterProbe(api).facts(), readSections(api, list)]);
      const entries = rows ?? [];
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
export async function readSections<Entry>(
  api: ClusterApi,
  list: ListReader<object, Entry>,
): Promise<readonly Entry[] | null> {
  try {
    return await list.readAll(api);
  } catch (error) {
    if (error instanceof HttpFailure && (isMigratedToRules(error) || isNotImplemented(error))) return null;
    throw error;
  }
}

/** HA groups (Proxmox VE 8) as subjects. */
export const haGroups = sections<PveHaGroup>({
  sectionType: 'group',
  list: pveApi.haGroups,
  nameOf: ({ group }) => group,
});

/** HA rules (Proxmox VE 9) as subjects. */
export const haRules = sections<PveHaRule>({
  sectionType: 'rule',
  list: pveApi.haRules,
  nameOf: ({ rule }) => rule,
});
