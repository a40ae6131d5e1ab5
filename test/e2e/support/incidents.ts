import assert from 'node:assert/strict';
import { shortAlarmLabel } from '../../../src/domain/alarms/alarmKinds.ts';
import { alarmMessages } from '../../../src/domain/alarms/alarmMessages.ts';
import { capacityAlarmMessages } from '../../../src/domain/alarms/rules/capacityAlarmMessages.ts';
import { connectivityAlarmMessages } from '../../../src/domain/alarms/rules/connectivityAlarmMessages.ts';
import { dataProtectionAlarmMessages } from '../../../src/domain/alarms/rules/dataProtectionAlarmMessages.ts';
import { guestAlarmMessages } from '../../../src/domain/alarms/rules/guestAlarmMessages.ts';
import { haAlarmMessages } from '../../../src/domain/alarms/rules/haAlarmMessages.ts';
import { quorumAlarmMessages } from '../../../src/domain/alarms/rules/quorumAlarmMessages.ts';
import { recoveryMessages } from '../../../src/domain/alarms/rules/recoveryMessages.ts';
import { freshnessStateMessages } from '../../../src/domain/states/freshnessStateMessages.ts';
import { nodeStateMessages } from '../../../src/domain/states/nodeStateMessages.ts';
import { quorumStateMessages } from '../../../src/domain/states/quorumStateMessages.ts';
import { storageStateMessages } from '../../../src/domain/states/storageStateMessages.ts';
import { predictionMessages } from '../../../src/ha/prediction/predictionMessages.ts';
import { createCa, createNodeCertificate } from '../../../src/simulator/certificate.ts';
import type { Simulator } from '../../../src/simulator/simulator.ts';
import { statusBarMessages } from '../../../src/ui/quorum/statusBarMessages.ts';
import { vmTitle } from '../../support/guestLabels.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { downPart, offlinePart } from '../../support/statusTexts.ts';
import {
  anyAge,
  anyCount,
  anyOf,
  guestsDown,
  inSequence,
  nodeOffline,
  withAge,
  withImpact,
  withSubject,
} from './textPatterns.ts';
import type { Workbench } from './workbench.ts';

/** The incidents that the end-to-end test stages in the simulator, and the texts that must report them. */

/** An action on the simulated cluster prod. */
type Step = (simulator: Simulator, workbench: Workbench) => unknown;

/** A failure, the texts that must be visible without a click, and how to resolve it. */
export interface Incident {
  readonly title: string;
  readonly begin: Step;
  /** The start of the status bar's text. */
  readonly status: RegExp;
  /** The condition and the impact, each of which may appear at most twice outside the status bar. A row's plain state does not count. */
  readonly facts: readonly RegExp[];
  /** The text in the cluster's row, if the condition is too long for it. */
  readonly brief?: RegExp;
  /** The details of the expanded alarm, followed by the other rows of the alarm table. */
  readonly explanation: RegExp;
  readonly end: Step;
}

const prod = ({ world }: Simulator) => world.cluster('prod').world;

const allOf =
  (...steps: Step[]): Step =>
  async (...on) => {
    for (const step of steps) await step(...on);
  };

const power =
  (on: boolean, ...nodes: readonly string[]): Step =>
  ({ world }) =>
    world.command('prod', (behavior, nowMs) => {
      for (const node of nodes) behavior.setNodePower(node, on, nowMs);
    });

const isolate =
  (isolated: boolean, ...nodes: readonly string[]): Step =>
  ({ world }) =>
    world.command('prod', (behavior, nowMs) => {
      for (const node of nodes) behavior.setNodeIsolated(node, isolated, nowMs);
    });

const setReachable =
  (isUp: boolean): Step =>
  async (simulator) => {
    simulator.faults.get('prod')?.set({ kind: isUp ? 'none' : 'down' });
    await simulator.updateListeners();
  };

/** Sets the run state of db-01. */
export const setDatabaseStatus =
  (status: string): Step =>
  (simulator) =>
    Object.assign(prod(simulator).guests.get(1010) ?? {}, { status });

const fill =
  (ratio: number): Step =>
  (simulator) => {
    const storage = prod(simulator).storages.find((each) => each.storage === 'ceph-vm');
    assert.ok(storage);
    for (const location of storage.usedBytes.keys())
      storage.usedBytes.set(location, Math.round(storage.totalBytes * ratio));
  };

/** Records a backup task. Also starts a guest, because a change makes the poller read tasks before the usual 30s. */
const backUp =
  (status: string, line: (vmid: number) => string): Step =>
  (simulator) => {
    const { tasks, guests, store } = prod(simulator);
    const task = tasks.start('px-02', 'vzdump', '', simulator.world.nowMs);
    const nodeGuests = [...guests.values()].filter(({ vmid }) => store.guestNodes.get(vmid) === 'px-02');
    task.log.push(...nodeGuests.slice(0, 2).map(({ vmid }) => line(vmid)));
    tasks.finish(task, simulator.world.nowMs + 1_000, status);
    const stopped = [...guests.values()].find((guest) => guest.status === 'stopped' && !guest.template);
    assert.ok(stopped);
    stopped.status = 'running';
  };

/**
 * Gives px-02 a certificate that is valid for this many more days, and refreshes, because certificates are rarely
 * polled.
 */
const replaceCertificate =
  (daysLeft: number): Step =>
  async (simulator, workbench) => {
    const node = prod(simulator).nodes.get('px-02');
    assert.ok(node);
    node.certificate = (await createNodeCertificate(await createCa('renewed'), node.name, [], daysLeft)).cert;
    await workbench.runCommand('Proxbox: Refresh Clusters');
  };

const count = anyCount;

/** Matches the votes of prod, followed by these parts. */
function statusOf(votes: RegExp, ...parts: readonly string[]): RegExp {
  const lead = messagePattern(statusBarMessages.votes, { name: 'prod', votes, expected: 5 });
  return new RegExp(`^${[lead.source, ...parts].join(' · ')}`);
}

/** The facts of an alarm whose headline consists of a condition and an impact. */
function reportedAs(condition: RegExp, impact: RegExp): Pick<Incident, 'facts'> {
  // Matching the impact with its separator excludes the failure tolerance badge, which also counts guests.
  return { facts: [condition, withImpact('', impact)] };
}

/** Like `reportedAs`, for an offline node, whose state must not repeat the impact. */
function reportedAsOffline(node: string): Pick<Incident, 'status' | 'facts'> {
  const detail = messagePattern(nodeStateMessages.unmanagedGuests, { count });
  const repeatedImpact = messagePattern(nodeStateMessages.offlineWithDetail, { state: '', detail });
  return {
    status: statusOf(/4/, offlinePart(node), '\\d'),
    facts: [nodeOffline(node), anyOf(withImpact('', guestsDown), repeatedImpact)],
  };
}

const certificate = dataProtectionAlarmMessages.certificate({ node: 'px-02' });
const cephStorage = capacityAlarmMessages.storage({ storage: 'ceph-vm' });
const storageFull = withSubject(cephStorage, capacityAlarmMessages.storageFull({ percent: '100%' }));
/** HA continues while the test opens the pages, so a recovery may be in any of its phases. */
const recovery = anyOf(
  messagePattern(recoveryMessages.willRestartAt, { count }),
  messagePattern(recoveryMessages.willRestart, { count }),
  messagePattern(recoveryMessages.restartOverdue, { count }),
  messagePattern(recoveryMessages.starting, { count }),
  messagePattern(recoveryMessages.partlyRecovered, { count, running: count }),
  messagePattern(recoveryMessages.recovered, { count }),
);

const pinnedGuestStaysDown = messagePattern(recoveryMessages.notRecoverable, {
  name: 'render-gpu',
  reason: predictionMessages.ruleAllowsOnly({ rule: 'gpu', nodes: 'px-05' }),
});

/** Ordered so that the cluster has recovered enough for each incident to start. */
export const incidents: readonly Incident[] = [
  {
    title: 'a certificate has expired',
    status: statusOf(/5/, shortAlarmLabel('certificateExpiry')),
    begin: replaceCertificate(-0.5),
    brief: new RegExp(shortAlarmLabel('certificateExpiry')),
    ...reportedAs(
      withSubject(certificate, dataProtectionAlarmMessages.certificateExpired({ age: '12h' })),
      messagePattern(dataProtectionAlarmMessages.certificateRejected),
    ),
    explanation: messagePattern(dataProtectionAlarmMessages.certificateExpiredExplanation),
    end: replaceCertificate(700),
  },
  {
    title: 'a guest is paused by an I/O error',
    status: statusOf(/5/, `(db-01.*|${shortAlarmLabel('guestHalted')})`, downPart(1)),
    begin: setDatabaseStatus('io-error'),
    brief: withSubject('db-01', guestAlarmMessages.ioError()),
    ...reportedAs(
      withSubject(vmTitle(1010, 'db-01'), withAge(guestAlarmMessages.ioError())),
      messagePattern(alarmMessages.guestsDown, { count: 1 }),
    ),
    explanation: inSequence(
      messagePattern(guestAlarmMessages.ioErrorCause),
      messagePattern(guestAlarmMessages.ioErrorStorages, { storages: /ceph-vm.*/ }),
    ),
    end: setDatabaseStatus('running'),
  },
  {
    title: 'a storage is full',
    status: statusOf(/5/, '.*100%'),
    begin: fill(1),
    brief: new RegExp(shortAlarmLabel('storageFull', { percent: '100%' })),
    ...reportedAs(storageFull, messagePattern(capacityAlarmMessages.guestsAboutToStop, { count })),
    explanation: inSequence(
      messagePattern(storageStateMessages.fullDisksExplanation),
      messagePattern(capacityAlarmMessages.guestsWithDisks, { count }),
    ),
    end: fill(0.5),
  },
  {
    title: 'a backup failed',
    status: statusOf(/5/, `.*${dataProtectionAlarmMessages.failed()}`),
    begin: backUp('job errors', (vmid) => `ERROR: Backup of VM ${vmid} failed - VM is locked (snapshot)`),
    brief: new RegExp(shortAlarmLabel('backupFailed')),
    ...reportedAs(
      withSubject(
        dataProtectionAlarmMessages.backupOnNode({ node: 'px-02' }),
        dataProtectionAlarmMessages.failed(),
      ),
      messagePattern(dataProtectionAlarmMessages.notBackedUp, { count: 2 }),
    ),
    explanation: inSequence(/VM is locked/, /\((VM|CT) \d+\), \S+ \((VM|CT) \d+\)/),
    end: backUp('OK', (vmid) => `INFO: Finished Backup of VM ${vmid} (00:00:09)`),
  },
  {
    title: 'HA is disarmed',
    status: statusOf(/5/, 'HA '),
    begin: ({ world }) => world.command('prod', (behavior, nowMs) => behavior.disarm('freeze', nowMs)),
    brief: new RegExp(shortAlarmLabel('haInactive')),
    ...reportedAs(
      anyOf(
        withAge(haAlarmMessages.disarmed()),
        messagePattern(haAlarmMessages.disarmingInModeWithAge, { age: anyAge, mode: 'freeze' }),
      ),
      messagePattern(haAlarmMessages.noFailover, { count }),
    ),
    explanation: messagePattern(haAlarmMessages.disarmedExplanation),
    end: ({ world }) => world.command('prod', (behavior, nowMs) => behavior.arm(nowMs)),
  },
  {
    title: 'the cluster is unreachable',
    status: statusOf(/\?/, connectivityAlarmMessages.unreachable()),
    begin: setReachable(false),
    ...reportedAs(
      anyOf(
        withAge(connectivityAlarmMessages.unreachable()),
        messagePattern(freshnessStateMessages.unreachableSince, { time: /\d+:\d+/ }),
        messagePattern(freshnessStateMessages.staleWithAge, { age: anyAge }),
      ),
      messagePattern(connectivityAlarmMessages.guestsUnknown, { count }),
    ),
    explanation: messagePattern(connectivityAlarmMessages.allAddressesFail, { count: 5 }),
    end: setReachable(true),
  },
  {
    title: 'a node is offline',
    begin: power(false, 'px-04'),
    ...reportedAsOffline('px-04'),
    explanation: inSequence(
      messagePattern(recoveryMessages.unmanaged, { count, names: /ci-runner-1.*/ }),
      recovery,
    ),
    end: power(true, 'px-04'),
  },
  {
    title: 'a guest cannot be recovered',
    begin: power(false, 'px-05'),
    ...reportedAsOffline('px-05'),
    explanation: pinnedGuestStaysDown,
    end: power(true, 'px-05'),
  },
  {
    title: 'a node is offline while a storage is full',
    begin: allOf(fill(1), power(false, 'px-03')),
    ...reportedAsOffline('px-03'),
    explanation: inSequence(recovery, storageFull),
    end: allOf(fill(0.5), power(true, 'px-03')),
  },
  {
    title: 'the network is partitioned',
    status: statusOf(/3/, `(${quorumAlarmMessages.partitioned()}|${shortAlarmLabel('partitioned')})`),
    begin: isolate(true, 'px-04', 'px-05'),
    ...reportedAs(
      anyOf(withAge(quorumAlarmMessages.partitioned()), messagePattern(quorumAlarmMessages.partitioned)),
      messagePattern(quorumAlarmMessages.guestsIsolated, { count }),
    ),
    explanation: inSequence(
      messagePattern(quorumAlarmMessages.partitionExplanation, { minority: 'px-04, px-05' }),
      // The earlier incidents may have moved every other HA guest off these nodes.
      anyOf(recovery, pinnedGuestStaysDown),
    ),
    end: isolate(false, 'px-04', 'px-05'),
  },
  {
    title: 'quorum is lost',
    status: statusOf(/2/, shortAlarmLabel('quorumLost')),
    begin: power(false, 'px-03', 'px-04', 'px-05'),
    ...reportedAs(
      messagePattern(quorumAlarmMessages.noQuorumWithVotesAndAge, {
        age: anyAge,
        votes: messagePattern(quorumStateMessages.votesOfExpected, { votes: count, expected: 5 }),
      }),
      messagePattern(alarmMessages.guestsAtRisk, { count }),
    ),
    explanation: messagePattern(quorumAlarmMessages.unreachableGuests, { count, nodes: /.*px-05/ }),
    end: power(true, 'px-03', 'px-04', 'px-05'),
  },
];

const visibleTextScript = `(() => {
  const label = document.querySelector('.statusbar-item[id*="proxbox.quorum"] .statusbar-item-label');
  if (label === null) return '';
  const edge = Math.min(label.getBoundingClientRect().right, window.innerWidth);
  const texts = document.createTreeWalker(label, NodeFilter.SHOW_TEXT);
  const range = document.createRange();
  let read = '';
  while (texts.nextNode()) {
    const node = texts.currentNode;
    for (let at = 0; at < node.data.length; at += 1) {
      range.setStart(node, at);
      range.setEnd(node, at + 1);
      if (range.getBoundingClientRect().right > edge + 1) return read.trim();
      read += node.data[at];
    }
  }
  return read.trim();
})()`;

/** Returns the visible part of the status bar item. The editor truncates long items. */
export async function visibleStatusText({ page }: Workbench): Promise<string> {
  return (await page.evaluate(visibleTextScript)) as string;
}
