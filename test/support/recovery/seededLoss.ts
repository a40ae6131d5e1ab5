import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { IntentRun } from '../../../src/contract/intent/run.ts';
import type { Originals } from '../../../src/contract/operate/recovery.ts';
import { HttpFailure } from '../../../src/http/httpFailure.ts';
import { backupServer, local, localZfs, nfs } from '../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { attachBackups, reinstall } from '../../../src/simulator/world/disasters.ts';
import type { GuestSpec } from '../../../src/simulator/world/guestSpec.ts';
import type { SimGuest, SimNode } from '../../../src/simulator/world/model.ts';
import { createRandom, type Random } from '../../../src/simulator/world/random.ts';
import { Site } from '../alarmLifecycle/site.ts';
import type { InProcessEndpoint } from '../alarmSimulation/inProcessEndpoint.ts';
import type { SimulatedCluster } from '../alarmSimulation/simulatedCluster.ts';
import { finishRecovery, planFor, retire, setPower, startPlan, watchSite } from './recover.ts';

/** Loses a seeded host, node or cluster, recovers it with kills, and compares the result with the simulator's state. */

const losses = ['cluster', 'host', 'node'] as const;

export interface LossResult {
  readonly ready: number;
  readonly blocked: number;
  readonly kills: number;
}

function createSite(loss: (typeof losses)[number], random: Random): Site {
  const chance = (share: number): boolean => random.next() < share;
  const nodesOf = (prefix: string, length: number, sizes: readonly number[]) =>
    Array.from({ length }, (_, index) => ({
      name: `${prefix}${index}`,
      ip: `127.201.${prefix.length}.${index + 1}`,
      memoryGib: random.pick(sizes),
    }));
  const nodes = nodesOf('old', loss === 'host' ? 1 : 3, [64]);
  const guests = Array.from({ length: random.between(4, 10) }, (_, index): GuestSpec => {
    const isContainer = chance(0.4);
    const isInHa = loss !== 'host' && index > 0 && chance(0.3);
    const isStopped = !isInHa && index > 0 && chance(0.2);
    return {
      vmid: 100 + index,
      name: `lost-${index}`,
      node: index === 0 || chance(0.5) ? `old${nodes.length - 1}` : random.pick(nodes).name,
      type: isContainer ? 'lxc' : 'qemu',
      memoryGib: random.between(1, 6),
      diskGib: random.between(1, 8),
      storage: isInHa ? 'nas' : 'local-zfs',
      onboot: !isStopped && chance(0.6),
      protected: chance(0.2),
      ...(isStopped && { status: 'stopped', template: chance(0.3) }),
      ...(isInHa && { ha: { state: 'started' } }),
      ...(chance(0.4) && { pool: 'web' }),
      ...(chance(0.3) && { bridge: 'vmbr7' }),
      ...(!isContainer && !isInHa && chance(0.3) && { iso: 'local:iso/virtio-win-0.1.271.iso' }),
    };
  });
  const site = new Site({
    nodes: nodes.length,
    spec: { nodes, guests, pools: { web: '' }, storages: [local, localZfs, nfs, backupServer] },
  });
  site.actualState.bridgeNodes.set('vmbr7', site.nodes);
  for (const guest of site.guests)
    if (chance(0.4)) guest.config.set('startup', `order=${random.between(1, 3)},up=5`);
  if (loss !== 'cluster') return site;
  const spareNodes = nodesOf('spare', random.pick([1, 3]), [16, 24, 64]);
  const residents = guests.slice(0, random.between(0, 3)).map(({ vmid }) => ({
    vmid,
    name: `resident-${vmid}`,
    node: 'spare0',
    memoryGib: 2,
    diskGib: 1,
    storage: 'local-zfs',
  }));
  const storages = [
    { ...local, files: [] },
    { ...localZfs, totalGib: random.pick([60, 900]) },
    backupServer,
    ...(chance(0.6) ? [nfs] : []),
  ];
  site.addSpare({
    nodes: spareNodes.length,
    release: random.pick(['8.4', '9.2']),
    spec: { nodes: spareNodes, guests: residents, storages, hasBackupJob: chance(0.5) },
  });
  site.spare.actualState.bridgeNodes.set('vmbr7', []);
  attachBackups(site.spare.actualState, site.actualState, 'pbs');
  return site;
}

/** Kills the aggregator just before or after a write: nothing that it sends or stores afterward has any effect. */
function createKiller(site: Site, endpoint: InProcessEndpoint, random: Random) {
  const files = ['', '-wal', '-shm'].map((suffix) => `${site.config.store?.sqlite}${suffix}`);
  const write = endpoint.write.bind(endpoint);
  let remaining = random.between(1, 3);
  let stored: (Buffer | null)[] | null = null;
  endpoint.write = async (...call) => {
    if (stored === null) {
      remaining -= 1;
      if (remaining !== 0) return write(...call);
      stored = files.slice(0, 2).map((file) => (existsSync(file) ? readFileSync(file) : null));
      if (random.next() < 0.5) await write(...call);
    }
    throw new HttpFailure('connectionRefused', endpoint.endpoint, 'killed');
  };
  return {
    count: 0,
    disarm: (): void => void Object.assign(endpoint, { write }),
    async restartIfKilled(): Promise<boolean> {
      if (stored === null) return false;
      this.count += 1;
      await site.start(() => {
        for (const [index, file] of files.entries()) {
          rmSync(file, { force: true });
          const content = stored?.[index];
          if (content) writeFileSync(file, content);
        }
        stored = null;
        remaining = this.count < 3 ? random.between(2, 14) : -1;
      });
      return true;
    },
  };
}

function runningOn(cluster: SimulatedCluster, node: SimNode): SimGuest[] {
  return node.power === 'on' ? cluster.guestsOn(node.name).filter(({ status }) => status === 'running') : [];
}

function checkRunningGuests(clusters: readonly SimulatedCluster[]): void {
  const names: (string | null)[] = [];
  for (const cluster of clusters)
    for (const node of cluster.actualState.nodes.values()) {
      const guests = runningOn(cluster, node);
      names.push(...guests.map(({ name }) => name));
      assert.ok(
        guests.reduce((sum, guest) => sum + guest.memoryBytes, 0) <= node.memoryBytes,
        `${node.name} is overfilled`,
      );
    }
  assert.equal(new Set(names).size, names.length, `a guest runs twice: ${names}`);
}

/** Rejects with the first broken promise. */
export async function recoverSeededLoss(seed: number): Promise<LossResult> {
  const random = createRandom(seed).fork('loss');
  const loss = losses[seed % losses.length] ?? 'cluster';
  const site = createSite(loss, random);
  try {
    const target = loss === 'cluster' ? site.spare : site;
    const clusters = [...new Set([site, target])];
    const lostNodes = loss === 'node' ? site.nodes.slice(-1) : site.nodes;
    const originals = structuredClone(
      new Map(lostNodes.flatMap((node) => site.guestsOn(node)).map((guest) => [guest.vmid, guest])),
    );
    const haVmids = [...site.actualState.store.resources.keys()].map((sid) => Number(sid.slice(3)));
    await watchSite(site);
    await setPower(site, false, lostNodes);
    if (loss === 'host') {
      reinstall(site.actualState);
      await setPower(site, true, lostNodes, 300_000);
    }
    if (random.next() < 0.5) await site.start();

    const existing = clusters.flatMap(({ guests }) => guests);
    const snapshot = (): unknown =>
      structuredClone([
        existing.map(({ config, pool }) => [config, pool]),
        clusters.map(({ actualState }) => [...actualState.volumes.all].filter(({ backup }) => backup)),
      ]);
    const before = snapshot();
    const choices = {
      source: 'sim',
      target: target.actualState.name,
      ...(loss === 'node' && { source_node: lostNodes.join() }),
    };
    const plan = await planFor(site, choices);
    const ready = plan.guests.filter(({ status }) => status === 'ready');
    for (const vmid of originals.keys()) {
      const { status, findings = [] } = plan.guests.find((guest) => guest.vmid === vmid) ?? {};
      if (loss === 'node' && haVmids.includes(vmid)) assert.notEqual(status, 'ready');
      else if (status !== 'ready')
        assert.match(
          findings[0]?.code ?? 'missing',
          /^(?:memory_short|storage_full|storage_may_fill)$/,
          JSON.stringify([vmid, findings]),
        );
    }
    assert.equal(plan.confirmation === null, loss === 'host');

    const killer = createKiller(site, target.endpoints[0] ?? assert.fail(), random);
    const result = await finishRecovery(site, await startPlan(site, plan), () => {
      checkRunningGuests(clusters);
      return killer.restartIfKilled();
    });
    killer.disarm();
    const { results } = await site.request<IntentRun>('GET', `/intent/runs/${result.run_uuid}`);
    assert.deepEqual(
      results.flatMap(({ status, op, message }) =>
        status === 'succeeded' || status === 'skipped' ? [] : `${op} ${status} ${message}`,
      ),
      [],
    );
    const traitsOf = ({ name, status, onboot, pool, config }: SimGuest) => [
      name,
      status,
      onboot,
      pool,
      /(?:\w\w:){5}\w\w/.exec(config.get('net0') ?? '')?.[0],
    ];
    for (const { vmid, new_vmid: newVmid } of ready)
      assert.deepEqual(traitsOf(target.guest(newVmid ?? 0)), traitsOf(originals.get(vmid) ?? assert.fail()));
    assert.equal(clusters.flatMap(({ guests }) => guests).length, existing.length + ready.length);
    assert.deepEqual(snapshot(), before);
    await site.run(20_000);
    for (const guest of (await planFor(site, choices)).guests)
      if (ready.some(({ vmid }) => vmid === guest.vmid))
        assert.equal(guest.status, 'recovered', JSON.stringify(guest));

    if (loss !== 'host') {
      await setPower(site, true, lostNodes, 240_000);
      const { originals } = await site.request<Originals>(
        'GET',
        `/operate/clusters/${choices.source}/originals`,
      );
      if (originals.some(({ actions }) => actions.length > 0)) await retire(site);
      await site.run(30_000);
      checkRunningGuests(clusters);
      for (const { vmid } of ready) assert.equal(site.guest(vmid).onboot, false);
    }
    assert.deepEqual(site.errors, []);
    return {
      ready: ready.length,
      blocked: plan.guests.filter(({ status }) => status === 'blocked').length,
      kills: killer.count,
    };
  } finally {
    await site.dispose();
  }
}
