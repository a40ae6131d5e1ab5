import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock } from '../../src/base/clock.ts';
import { FleetModel } from '../../src/domain/fleet/fleetModel.ts';
import { SurvivalWatch } from '../../src/domain/prediction/survivalWatch.ts';
import { createAuthority, createNodeCertificate } from '../../src/simulator/certificate.ts';
import type { LiveCluster } from '../../src/simulator/world/world.ts';
import { summarizeQuorum } from '../../src/ui/quorum/quorumSummary.ts';
import { createFleetTree } from '../../src/ui/tree/fleetTree.ts';
import { buildError, FakeConnection } from '../support/fleetBuilders.ts';
import { type Service, startService } from './harness.ts';

/** What an operator sees without a click: the status bar, and the row of each cluster. */
interface FirstLines {
  readonly bar: string;
  readonly rows: string;
  /** The hover of the status bar, with what each alarm means. */
  readonly hover: string;
}

/** A console over what the aggregator reads of the simulator, with a second connection that may be broken. */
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
  const watch = new SurvivalWatch(model, systemClock);
  const tree = createFleetTree(model, systemClock);
  const subscription = collector.onDidChange(() => connection.show(collector.snapshot(), systemClock.now()));
  return {
    look(): FirstLines {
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
  /** Whether it is there before anything is read, because it is read now and then only. */
  readonly isThere?: boolean;
  /** Must stand in the status bar. */
  readonly bar: RegExp;
  readonly hover?: RegExp;
  readonly isOtherBroken?: boolean;
}

const power =
  (...nodes: readonly string[]) =>
  ({ simulator }: Service, { world }: LiveCluster): void =>
    simulator.world.command(world.name, (behaviour, nowMs) => {
      for (const node of nodes) behaviour.setNodePower(node, false, nowMs);
    });

const incidents: readonly Incident[] = [
  {
    title: 'a node is dead',
    stage: power('px-04'),
    bar: /^\$\([a-z-]+\) px-04 lost \d+ (s|min)[^·]* · \d+ guests down/,
    hover: /guests? without HA stays? down/,
  },
  {
    title: 'two sites are cut from each other',
    stage: ({ simulator }) =>
      simulator.world.command('prod', (behaviour, nowMs) => {
        for (const node of ['px-03', 'px-04', 'px-05']) behaviour.setNodeIsolated(node, true, nowMs);
      }),
    bar: /prod: (no quorum \d\/5|network split).* · /,
  },
  {
    title: 'a storage is full',
    stage: (_service, { world }) => {
      const storage = world.storages.find((one) => one.storage === 'ceph-vm');
      assert.ok(storage !== undefined);
      for (const place of storage.usedBytes.keys()) storage.usedBytes.set(place, storage.totalBytes);
    },
    bar: /storage ceph-vm 100 % full · \d+ guests about to stop/,
  },
  {
    title: 'a guest is paused by an I/O error',
    stage: (_service, { world }) => {
      const guest = world.guests.get(1010);
      assert.ok(guest !== undefined);
      guest.status = 'io-error';
    },
    bar: /db-01 paused by a storage error .*· 1 guest down/,
  },
  {
    title: 'a cluster cannot be reached',
    stage: (service) => service.fault('prod', { kind: 'down' }),
    bar: /prod: no answer \d+ (s|min)[^·]* · state of \d+ guests unknown/,
  },
  {
    title: 'HA is disarmed',
    stage: ({ simulator }) =>
      simulator.world.command('prod', (behaviour, nowMs) => behaviour.disarm('freeze', nowMs)),
    bar: /prod: HA disarm(ing|ed).* · no failover for \d+ guests/,
  },
  {
    title: 'a backup failed',
    isThere: true,
    stage: ({ simulator }, { world }) => {
      const task = world.tasks.start('px-02', 'vzdump', '', simulator.world.nowMs);
      world.tasks.finish(task, simulator.world.nowMs + 1_000, 'job errors');
    },
    bar: /backup on px-02 failed · up to \d+ guests not backed up/,
  },
  {
    title: 'a rule cannot be held',
    stage: () => undefined,
    bar: /rule \S+ infeasible · HA places /,
  },
  {
    title: 'two nodes are lost at once',
    stage: power('px-03', 'px-04'),
    bar: /^\$\([a-z-]+\) px-03, px-04 lost \d+ (s|min)[^·]* · \d+ guests down/,
  },
  {
    title: 'a node is lost while a connection is broken',
    stage: power('px-04'),
    isOtherBroken: true,
    bar: /^\$\([a-z-]+\) px-04 lost \d+ (s|min)[^·]* · \d+ guests down/,
    hover: /Frankfurt: key not readable/,
  },
  {
    title: 'a recovery is impossible',
    cluster: 'lab',
    stage: power('pve3'),
    bar: /pve3 lost \d+ (s|min)[^·]* · \d+ guests down/,
    hover: /cad-licence cannot: group dongle allows only pve3/,
  },
  {
    title: 'a certificate has expired',
    cluster: 'lab',
    isThere: true,
    stage: async (_service, { world }) => {
      const authority = await createAuthority('lab');
      for (const node of world.nodes.values())
        node.certificate = (await createNodeCertificate(authority, node.name, [], -0.5)).cert;
    },
    bar: /certificate of pve\d expired 12 h ago · clients refuse it/,
  },
];

describe('what an operator reads without a click when', () => {
  for (const {
    title,
    cluster = 'prod',
    stage,
    bar,
    hover = /./,
    isOtherBroken = false,
    isThere = false,
  } of incidents) {
    it(title, async () => {
      const service = await startService({ simulator: { clusters: [cluster], speed: 5 } });
      const begin = () => stage(service, service.simulator.world.cluster(cluster));
      if (isThere) await begin();
      const shown = openConsole(service, isOtherBroken);
      const need = service.collector.watch({ ties: true });
      let seen = shown.look();
      try {
        while (!isThere && !/quorate/.test(seen.rows)) {
          await sleep(100);
          seen = shown.look();
        }
        if (!isThere) await begin();
        const untilMs = Date.now() + 45_000;
        while (!(bar.test(seen.bar) && hover.test(seen.hover)) && Date.now() < untilMs) {
          await sleep(100);
          seen = shown.look();
        }
        assert.match(seen.bar, bar, seen.rows);
        assert.match(seen.hover, hover);
      } finally {
        need.dispose();
        shown.close();
        await service.stop();
      }
    }).timeout(90_000);
  }
});
