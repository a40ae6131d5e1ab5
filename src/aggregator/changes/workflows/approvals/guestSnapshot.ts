import { isNicKey } from '../../../../base/deviceKeys.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import type { GuestSnapshot } from '../../../../contract/intent/approvalRequest.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { redactedConfig } from '../../../../pve/guestDetail.ts';
import { haConsequencesOfDeletion, haMessageFields } from '../../checks/feasibility/haConsequences.ts';
import { type HaEffect, toReleased } from '../../checks/findings/checkResult.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { clusterProbeMessages } from '../../facts/cluster/clusterProbeMessages.ts';
import { isVmidFree } from '../../facts/cluster/vmidAvailability.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';

/**
 * Records the state of a guest for an approval request, and compares recorded states. "Snapshot" here means such a
 * record, not a Proxmox snapshot.
 */

/** The current state of a guest. */
export interface LiveGuest {
  readonly snapshot: GuestSnapshot;
  readonly node: string;
  readonly status: string | null;
  readonly lock: string | null;
  /** Unredacted tags, used to check for the pending-deletion tag. */
  readonly tags: string;
  readonly digest: string | null;
  readonly quorate: boolean | null;
  readonly facts: ClusterFacts;
  /** What its deletion does to HA. */
  readonly haEffects: readonly HaEffect[];
}

/**
 * Reads a guest for an approval request. The result has `isDeleted` only when Proxmox confirms that the VMID is free.
 * Rejects with `HttpFailure` when the cluster or the guest cannot be read, including a guest that the token cannot see.
 */
export async function readLiveGuest(
  api: ClusterApi,
  kind: 'qemu' | 'lxc',
  vmid: number,
  nowMs: number,
  probe = new ClusterProbe(api),
): Promise<LiveGuest | { readonly isDeleted: true; readonly facts: ClusterFacts }> {
  const facts = await probe.facts();
  const guest = facts.guests.get(vmid);
  if (guest === undefined || guest.node === null) {
    if (guest === undefined && (await isVmidFree(api, vmid))) return { isDeleted: true, facts };
    throw new HttpFailure('unexpectedShape', 'the cluster', clusterProbeMessages.guestHidden({ vmid }));
  }
  // The resource list can be 10s old, so read the status from the guest itself.
  const [{ values, digest }, { status }] = await Promise.all([
    probe.guestConfig(guest.node, guest.kind, vmid),
    probe.guestStatus(guest.node, guest.kind, vmid),
  ]);
  const ha = (await haConsequencesOfDeletion({ ...guest, node: guest.node }, facts.ha, probe)) ?? [
    unknownHaConsequence(kind, vmid),
  ];
  return {
    snapshot: {
      vmid,
      kind: guest.kind,
      node: guest.node,
      name: values.name ?? values.hostname ?? guest.name,
      identity: identityOf(guest.kind, values),
      status,
      config: redactedConfig(values) ?? {},
      ha: ha.map(toReleased),
      taken_at: nowMs / 1000,
    },
    node: guest.node,
    status,
    lock: values.lock ?? guest.lock,
    tags: values.tags ?? '',
    digest,
    quorate: facts.quorate,
    haEffects: ha,
    facts,
  };
}

function unknownHaConsequence(kind: 'qemu' | 'lxc', vmid: number): HaEffect {
  return {
    subject: 'resource',
    id: `${kind === 'lxc' ? 'ct' : 'vm'}:${vmid}`,
    effect: 'unknown',
    ...haMessageFields(approvalRequestMessages.haEffectUnknown.ranked()),
  };
}

/**
 * Returns a value that distinguishes a guest from a later one with the same VMID; `null` when there is none. Proxmox
 * gives every new VM a generation ID, an SMBIOS UUID and a creation time. A container has only its MAC addresses.
 */
export function identityOf(kind: 'qemu' | 'lxc', config: Readonly<Record<string, string>>): string | null {
  const parts: string[] = [];
  if (kind === 'qemu') {
    if (config.vmgenid !== undefined) parts.push(`vmgenid=${config.vmgenid}`);
    const uuid = parsePropertyString(config.smbios1 ?? '').pairs.get('uuid');
    if (uuid !== undefined) parts.push(`uuid=${uuid}`);
    const created = parsePropertyString(config.meta ?? '').pairs.get('ctime');
    if (created !== undefined) parts.push(`ctime=${created}`);
    if (parts.length > 0) return parts.join(' ');
  }
  for (const [key, value] of Object.entries(config).sort(([a], [b]) => (a < b ? -1 : 1))) {
    if (!isNicKey(key)) continue;
    const mac = /(?:[0-9A-F]{2}:){5}[0-9A-F]{2}/i.exec(value)?.[0];
    if (mac !== undefined) parts.push(`${key}=${mac.toUpperCase()}`);
  }
  return parts.length === 0 ? null : parts.join(' ');
}

/** Keys that change automatically or through the request itself, and do not affect what would be lost. */
const ignoredKeys = new Set([
  'tags',
  'digest',
  'lock',
  'vmgenid',
  'meta',
  'smbios1',
  'parent',
  'description',
]);

/** Returns the properties that must not change between request, approval and execution, as comparable strings. */
export function significantProperties(snapshot: GuestSnapshot): ReadonlyMap<string, string> {
  const ha = snapshot.ha
    .map(({ subject, id, effect }) => [subject, id, effect].join(' '))
    .sort()
    .join(', ');
  return new Map([
    ['kind', snapshot.kind],
    ['name', snapshot.name ?? ''],
    ['identity', snapshot.identity ?? ''],
    ...Object.entries(snapshot.config).filter(
      ([key]) => !ignoredKeys.has(key) && key !== 'name' && key !== 'hostname',
    ),
    ['HA', ha],
  ]);
}

/** Serializes {@link significantProperties} to one comparable string. */
export function approvalFingerprint(snapshot: GuestSnapshot): string {
  return JSON.stringify([...significantProperties(snapshot)].sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Returns one entry per key that differs between two recorded states. */
export function snapshotChanges(
  requested: GuestSnapshot,
  current: GuestSnapshot,
): { key: string; requestedValue: string | null; currentValue: string | null }[] {
  const rows: { key: string; requestedValue: string | null; currentValue: string | null }[] = [];
  const add = (key: string, before: string | null, after: string | null): void => {
    if (before !== after) rows.push({ key, requestedValue: before, currentValue: after });
  };
  add('name', requested.name, current.name);
  add('node', requested.node, current.node);
  const keys = [...new Set([...Object.keys(requested.config), ...Object.keys(current.config)])].sort();
  for (const key of keys) {
    if (key === 'name' || key === 'hostname' || key === 'digest' || key === 'tags') continue;
    add(key, requested.config[key] ?? null, current.config[key] ?? null);
  }
  const ha = (snapshot: GuestSnapshot): string =>
    snapshot.ha
      .map(({ message }) => message)
      .sort()
      .join(' ');
  // Requests from earlier releases have no message codes, and their texts are worded differently.
  const hasCodes = requested.ha.every(({ code }) => code !== undefined);
  const fingerprint = (snapshot: GuestSnapshot): string =>
    snapshot.ha
      .map(({ subject, id, effect, code, params }) =>
        JSON.stringify([subject, id, effect, ...(hasCodes ? [code, params] : [])]),
      )
      .sort()
      .join();
  if (fingerprint(requested) !== fingerprint(current)) add('HA', ha(requested) || null, ha(current) || null);
  return rows;
}
