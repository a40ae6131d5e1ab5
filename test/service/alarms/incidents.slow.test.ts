import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock } from '../../../src/base/clock.ts';
import { shortAlarmLabel } from '../../../src/domain/alarms/alarmKinds.ts';
import { alarmMessages } from '../../../src/domain/alarms/alarmMessages.ts';
import { capacityAlarmMessages } from '../../../src/domain/alarms/rules/capacityAlarmMessages.ts';
import { connectivityAlarmMessages } from '../../../src/domain/alarms/rules/connectivityAlarmMessages.ts';
import { dataProtectionAlarmMessages } from '../../../src/domain/alarms/rules/dataProtectionAlarmMessages.ts';
import { guestAlarmMessages } from '../../../src/domain/alarms/rules/guestAlarmMessages.ts';
import { haAlarmMessages } from '../../../src/domain/alarms/rules/haAlarmMessages.ts';
import { nodeAlarmMessages } from '../../../src/domain/alarms/rules/nodeAlarmMessages.ts';
import { quorumAlarmMessages } from '../../../src/domain/alarms/rules/quorumAlarmMessages.ts';
import { recoveryMessages } from '../../../src/domain/alarms/rules/recoveryMessages.ts';
import { quorumLossMessages } from '../../../src/domain/effective/displayedStateMessages.ts';
import { FleetModel } from '../../../src/domain/fleet/fleetModel.ts';
import { PredictionMonitor } from '../../../src/domain/prediction/predictionMonitor.ts';
import { failureStateMessages } from '../../../src/domain/states/failureStateMessages.ts';
import { quorumStateMessages } from '../../../src/domain/states/quorumStateMessages.ts';
import { predictionMessages } from '../../../src/ha/prediction/predictionMessages.ts';
import { createCa, createNodeCertificate } from '../../../src/simulator/certificate.ts';
import type { LiveCluster } from '../../../src/simulator/world/world.ts';
import { summarizeQuorum } from '../../../src/ui/quorum/quorumSummary.ts';
import { statusBarMessages } from '../../../src/ui/quorum/statusBarMessages.ts';
import { createFleetTree } from '../../../src/ui/tree/fleetTree.ts';
import { buildError, FakeConnection } from '../../support/fleetBuilders.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { offlinePart } from '../../support/statusTexts.ts';
import { type Service, startService } from '../harness.ts';

/** What a user sees without clicking: the status bar and the row of each cluster. */
interface FirstLines {
  readonly bar: string;
  readonly rows: string;
  /** The status bar's tooltip, which explains each alarm. */
  readonly hover: string;
}

/** Builds the UI model over the aggregator's data, optionally with a second, broken connection. */
function openConsole({ collector }: Service, isOtherBroken: boolean) {
  const connection = new FakeConnection(collector.snapshot());
  const model = new FleetModel(systemClock);
  const common = { kind: 'proxmox', tls: null } as const;
  const other = new FakeConnection();
  if (isOtherBroken) other.setState({ kind: 'halted', error: buildError({ code: 'secretUnavailable' }) });
  model.setConnections([
    { ...common, id: 'own', name: 'own', connection },
    ...(isOtherBroken ? [{ ...common, id: 'frankfurt', name: 'Frankfurt', connection: other }] : []),
  ]);
  const watch = new PredictionMonitor(model, systemClock);
  const tree = createFleetTree(model, systemClock);
  const subscription = collector.onDidChange(() =>
    connection.setRecords(collector.snapshot(), systemClock.now()),
  );
  return {
    read(): FirstLines {
      const { text, tooltipMarkdown } = summarizeQuorum(model, systemClock.now());
      const rows = tree.children(null).map((id) => `${tree.row(id)?.label} ${tree.row(id)?.description}`);
      return { bar: text, rows: rows.join('\n'), hover: tooltipMarkdown.replaceAll('\\', '') };
    },
    close(): void {
      subscription.dispose();
      watch.dispose();
      tree.dispose();
      model.dispose();
    },
  };
}

interface Incident {
  readonly title: string;
  readonly cluster?: 'prod' | 'lab';
  readonly stage: (service: Service, live: LiveCluster) => Promise<void> | void;
  /** Whether the incident must exist before the first poll, because that data is read rarely. */
  readonly isPreexisting?: boolean;
  /** The expected status bar text, after its icon. */
  readonly bar: RegExp;
  /** The alarm's headline in the tooltip. */
  readonly headline: RegExp;
  readonly hover?: RegExp;
  readonly isOtherBroken?: boolean;
}

const power =
  (...nodes: readonly string[]) =>
  ({ simulator }: Service, { world }: LiveCluster): void =>
    simulator.world.command(world.name, (behavior, nowMs) => {
      for (const node of nodes) behavior.setNodePower(node, false, nowMs);
    });

/** Matches the patterns in this order. */
const inOrder = (...patterns: readonly RegExp[]): RegExp =>
  new RegExp(patterns.map(({ source }) => source).join('.*'), 's');

const count = /\d+/;

/** Matches a headline such as "px-04 offline for 20s, 4 guests down". */
const nodesOffline = (nodes: string): RegExp =>
  messagePattern(alarmMessages.withImpact, {
    headline: messagePattern(alarmMessages.withAge, {
      condition: alarmMessages.withSubject({ subject: nodes, condition: nodeAlarmMessages.offline() }),
      age: /\d+[sm][^,]*/,
    }),
    impact: messagePattern(alarmMessages.guestsDown, { count }),
  });

/** Matches a status bar text that begins with the votes of a cluster, followed by these parts. */
const status = (name: string, votes: RegExp, ...parts: readonly (string | RegExp)[]): RegExp =>
  new RegExp(
    `^\\S+ ${[messagePattern(statusBarMessages.votes, { name, votes, expected: count }), ...parts].map((part) => (typeof part === 'string' ? part : part.source)).join(' · ')}`,
  );
const down = messagePattern(quorumLossMessages.downCount, { count });

const incidents: readonly Incident[] = [
  {
    title: 'a node is offline',
    stage: power('px-04'),
    bar: status('prod', /4/, offlinePart('px-04'), down),
    headline: nodesOffline('px-04'),
    hover: messagePattern(recoveryMessages.unmanaged),
  },
  {
    title: 'the network is partitioned',
    stage: ({ simulator }) =>
      simulator.world.command('prod', (behavior, nowMs) => {
        for (const node of ['px-03', 'px-04', 'px-05']) behavior.setNodeIsolated(node, true, nowMs);
      }),
    bar: status('prod', /[23]/, `(${shortAlarmLabel('quorumLost')}|.*artitioned)`),
    headline: inOrder(
      /prod: /,
      new RegExp(
        `(?:${messagePattern(quorumAlarmMessages.noQuorumWithVotesAndAge, { votes: /\d\D+5.*?/ }).source}|${messagePattern(quorumStateMessages.split).source})`,
      ),
      /, /,
    ),
  },
  {
    title: 'a storage is full',
    stage: (_service, { world }) => {
      const storage = world.storages.find((one) => one.storage === 'ceph-vm');
      assert.ok(storage !== undefined);
      for (const place of storage.usedBytes.keys()) storage.usedBytes.set(place, storage.totalBytes);
    },
    bar: status('prod', /5/, /.*100%/),
    headline: inOrder(
      /ceph-vm /,
      messagePattern(capacityAlarmMessages.storageFull, { percent: '100%' }),
      messagePattern(capacityAlarmMessages.guestsAboutToStop, { count }),
    ),
  },
  {
    title: 'a guest is paused by an I/O error',
    stage: (_service, { world }) => {
      const guest = world.guests.get(1010);
      assert.ok(guest !== undefined);
      guest.status = 'io-error';
    },
    bar: status('prod', /5/, `(db-01.*|${shortAlarmLabel('guestHalted')})`, down),
    headline: inOrder(
      /db-01/,
      messagePattern(guestAlarmMessages.ioError),
      messagePattern(alarmMessages.guestsDown, { count: 1 }),
    ),
  },
  {
    title: 'a cluster cannot be reached',
    stage: (service) => service.fault('prod', { kind: 'down' }),
    bar: status('prod', /\?/, connectivityAlarmMessages.unreachable()),
    headline: inOrder(
      /prod: /,
      messagePattern(alarmMessages.withAge, {
        condition: connectivityAlarmMessages.unreachable(),
        age: /\d+[sm]/,
      }),
      messagePattern(connectivityAlarmMessages.guestsUnknown, { count }),
    ),
  },
  {
    title: 'HA is disarmed',
    stage: ({ simulator }) =>
      simulator.world.command('prod', (behavior, nowMs) => behavior.disarm('freeze', nowMs)),
    bar: status('prod', /5/, /HA .*/),
    headline: inOrder(
      /prod: /,
      new RegExp(
        `(?:${[haAlarmMessages.disarmed, haAlarmMessages.disarming].map((message) => messagePattern(message).source).join('|')})`,
      ),
      messagePattern(haAlarmMessages.noFailover, { count }),
    ),
  },
  {
    title: 'a backup failed',
    isPreexisting: true,
    stage: ({ simulator }, { world }) => {
      const task = world.tasks.start('px-02', 'vzdump', '', simulator.world.nowMs);
      world.tasks.finish(task, simulator.world.nowMs + 1_000, 'job errors');
    },
    bar: status('prod', /5/, /Backup.*/),
    headline: inOrder(
      messagePattern(dataProtectionAlarmMessages.backupOnNode, { node: 'px-02' }),
      messagePattern(dataProtectionAlarmMessages.failed),
      messagePattern(dataProtectionAlarmMessages.maxNotBackedUp, { count }),
    ),
  },
  {
    title: 'two nodes go offline at once',
    stage: power('px-03', 'px-04'),
    bar: status(
      'prod',
      /3/,
      `(${offlinePart('px-03, px-04')}|${shortAlarmLabel('nodeLost', { count: 2 })})`,
      down,
    ),
    headline: nodesOffline('px-03'),
  },
  {
    title: 'a node is offline while another connection is broken',
    stage: power('px-04'),
    isOtherBroken: true,
    bar: status('prod', /4/, offlinePart('px-04'), down),
    headline: nodesOffline('px-04'),
    hover: inOrder(/Frankfurt: /, messagePattern(failureStateMessages.keyUnavailable)),
  },
  {
    title: 'a recovery is impossible',
    cluster: 'lab',
    stage: power('pve3'),
    bar: status('lab', /2/, offlinePart('pve3'), down),
    headline: nodesOffline('pve3'),
    hover: messagePattern(recoveryMessages.notRecoverable, {
      name: 'cad-licence',
      reason: predictionMessages.groupAllowsOnly({ group: 'dongle', nodes: 'pve3' }),
    }),
  },
  {
    title: 'a certificate has expired',
    cluster: 'lab',
    isPreexisting: true,
    stage: async (_service, { world }) => {
      const authority = await createCa('lab');
      for (const node of world.nodes.values())
        node.certificate = (await createNodeCertificate(authority, node.name, [], -0.5)).cert;
    },
    bar: status('lab', /3/, shortAlarmLabel('certificateExpiry')),
    headline: inOrder(
      messagePattern(dataProtectionAlarmMessages.certificate, { node: /pve\d/ }),
      messagePattern(dataProtectionAlarmMessages.certificateExpired, { age: '12h' }),
      messagePattern(dataProtectionAlarmMessages.certificateRejected),
    ),
  },
];

describe('the status bar reports the incident when', () => {
  for (const {
    title,
    cluster = 'prod',
    stage,
    bar,
    headline,
    hover = /./,
    isOtherBroken = false,
    isPreexisting = false,
  } of incidents) {
    it(title, async () => {
      const service = await startService({ simulator: { clusters: [cluster], speed: 5 } });
      const begin = () => stage(service, service.simulator.world.cluster(cluster));
      if (isPreexisting) await begin();
      const ui = openConsole(service, isOtherBroken);
      const subscription = service.collector.watch({ guestConfigs: true });
      let seen = ui.read();
      try {
        while (!isPreexisting && !messagePattern(quorumStateMessages.quorate).test(seen.rows)) {
          await sleep(100);
          seen = ui.read();
        }
        if (!isPreexisting) await begin();
        const untilMs = Date.now() + 45_000;
        while (
          !(bar.test(seen.bar) && headline.test(seen.hover) && hover.test(seen.hover)) &&
          Date.now() < untilMs
        ) {
          await sleep(100);
          seen = ui.read();
        }
        assert.match(seen.bar, bar, seen.rows);
        assert.match(seen.hover, headline);
        assert.match(seen.hover, hover);
      } finally {
        subscription.dispose();
        ui.close();
        await service.stop();
      }
    });
  }
});
