import { formatAge, formatBytes, plural } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { GuestBackups, GuestFacts, GuestReplication } from '../../contract/model/guestFacts.ts';
import type { Fact } from '../../contract/panels.ts';
import type { StateView } from '../../contract/stateView.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { nameText } from '../../domain/text/labels.ts';
import { ofProxmox } from './guestDetailParts.ts';

/** Something that was read beside the rest of a guest, or why not. */
interface Reading<T> {
  readonly value: T | null;
  readonly error: FleetError | null;
}

/** What was read of a guest's inside and replication, and of its backups. */
export interface FactsReading {
  readonly facts: Reading<GuestFacts>;
  readonly backups: Reading<GuestBackups>;
}

export const nothingRead: FactsReading = {
  facts: { value: null, error: null },
  backups: { value: null, error: null },
};

/** Addresses, name and system of a guest, and whether its agent answers. */
export function networkFacts({ facts: { value, error } }: FactsReading): Fact[] {
  if (value === null) return [{ label: 'Addresses', value: unread(error) }];
  const { nics, agent, hostName, osName, insideError } = value;
  if (insideError !== null) return [{ label: 'Addresses', value: unread(insideError) }];
  const state = agent === null ? null : agentStates[agent];
  return [
    ...nics.map(({ name, mac, addresses }) => ({
      label: nameText(name),
      value: addresses?.map((address) => plainText(address, 60)).join(', ') || 'no address reported',
      ...(mac === null ? {} : { hint: `MAC address ${plainText(mac, 20)}` }),
    })),
    ...(nics.length === 0 ? [{ label: 'Network', value: 'no network card' }] : []),
    ...(hostName === null ? [] : [{ label: 'Host name', value: nameText(hostName) }]),
    ...(osName === null ? [] : [{ label: 'Operating system', value: plainText(osName, 80) }]),
    ...(state === null ? [] : [{ label: 'Guest agent', value: state.label, state }]),
  ];
}

const agentStates: Readonly<Record<NonNullable<GuestFacts['agent']>, StateView>> = {
  answering: stateView('answers', 'calm', 'pass', 'It reports addresses and shuts the guest down cleanly.'),
  silent: stateView(
    'does not answer',
    'warn',
    'warning',
    'It is enabled for this guest, but does not respond. Backups cannot freeze its file systems.',
    'Install and start qemu-guest-agent in the guest.',
  ),
  forbidden: stateView(
    'not reported',
    'unknown',
    'key',
    'The token may not ask it (VM.GuestAgent.Audit, before Proxmox VE 9 VM.Monitor).',
  ),
  off: stateView('disabled', 'off', 'dash', 'The configuration of this guest has no agent.'),
  stopped: stateView('guest is off', 'off', 'dash', 'It answers only while the guest runs.'),
  unknown: notReportedState('Its answer was not understood.'),
};

/** The last backup of a guest, and how its replication goes. */
export function safetyFacts({ facts, backups }: FactsReading, nowMs: number, clockOffsetMs: number): Fact[] {
  const agoText = (seconds: number): string => `${formatAge(nowMs - seconds * 1000 - clockOffsetMs)} ago`;
  return [
    backups.value === null
      ? { label: 'Last backup', value: unread(backups.error) }
      : backupFact(backups.value, agoText),
    ...(facts.value === null
      ? [{ label: 'Replication', value: unread(facts.error) }]
      : replicationFacts(facts.value, agoText)),
  ];
}

function backupFact({ backups, hasAllBackups }: GuestBackups, agoText: (seconds: number) => string): Fact {
  const label = 'Last backup';
  const [newest] = backups ?? [];
  const hint = 'The token may not see every backup, or a storage did not answer.';
  if (newest === undefined) {
    if (backups === null || hasAllBackups !== true) return { label, value: 'not reported', hint };
    return { label, value: 'none', state: noBackup };
  }
  const { storage, takenS, sizeBytes, verification } = newest;
  const parts = [
    takenS === null ? 'time not reported' : agoText(takenS),
    `on ${nameText(storage)}`,
    sizeBytes === null ? null : formatBytes(sizeBytes),
    verification === null ? null : `verification ${plainText(verification, 20)}`,
  ];
  const text = parts.filter((part) => part !== null).join(' · ');
  const isBroken = verification !== null && verification !== 'ok';
  return {
    label,
    value: text,
    ...(isBroken ? { state: stateView(text, 'fail', 'error', 'The backup server found it damaged.') } : {}),
    ...(hasAllBackups === true ? {} : { hint: `There may be a newer one. ${hint}` }),
  };
}

const noBackup = stateView('none', 'warn', 'warning', 'No backup storage holds a backup of this guest.');

function replicationFacts(
  { replications, replicationError }: GuestFacts,
  agoText: (seconds: number) => string,
): Fact[] {
  if (replications === null)
    return [
      { label: 'Replication', value: replicationError === null ? 'not reported' : unread(replicationError) },
    ];
  if (replications.length === 0) return [{ label: 'Replication', value: 'none' }];
  return replications.map((job) => {
    const state = replicationState(job, agoText);
    return { label: `Replication to ${nameText(job.target)}`, value: state.label, state };
  });
}

function replicationState(job: GuestReplication, agoText: (seconds: number) => string): StateView {
  const { isOff, lastSyncS, failures, error } = job;
  const last = lastSyncS === null ? 'never done' : `last ${agoText(lastSyncS)}`;
  if (isOff) return stateView(`off · ${last}`, 'off', 'dash', 'This job is disabled.');
  if (failures !== null && failures > 0)
    return stateView(
      `failed ${failures === 1 ? 'once' : plural(failures, 'time')} · ${last}`,
      'fail',
      'error',
      `Proxmox said: "${plainText(error ?? 'nothing', 200)}".`,
      'Fix the cause; Proxmox tries again by itself.',
    );
  if (failures === null) return notReportedState('Its result was not reported.');
  return stateView(last, 'calm', 'pass', 'The replica dates from then.');
}

function unread(error: FleetError | null): string {
  return error === null ? 'being read…' : `not readable: ${explainFleetError(error, ofProxmox).what}`;
}
