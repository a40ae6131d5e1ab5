import assert from 'node:assert/strict';
import { maintenanceReadiness } from '../../../../src/ha/prediction/maintenance.ts';
import { readinessMessages } from '../../../../src/ha/prediction/readinessMessages.ts';
import { whatIf } from '../../../../src/ha/prediction/whatIf.ts';
import { createRandom, type Random } from '../../../../src/simulator/world/random.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import {
  type ClusterDescription,
  examine,
  type GuestDescription,
  type NodeDescription,
  sidOf,
} from './describedCluster.ts';

const clusterCount = 1_000;

/** A guest together with the facts that its configuration was generated from. */
interface RandomGuest extends GuestDescription {
  readonly storage: string;
  readonly bridge: string;
  readonly vcpus: number;
  readonly extra:
    | 'none'
    | 'gpu'
    | 'vgpu'
    | 'passthrough'
    | 'bindMount'
    | 'snapshot'
    | 'skippedDisk'
    | 'hostCpu';
}

function randomNode(random: Random, index: number): NodeDescription {
  const isSource = index === 0;
  const some = (names: string[], chance: number): string[] =>
    names.filter(() => isSource || random.next() < chance);
  return {
    name: `n${index + 1}`,
    cpus: isSource ? 32 : random.pick([8, 32, 32]),
    vendor: random.pick(['GenuineIntel', 'GenuineIntel', 'AuthenticAMD'] as const),
    usedGib: random.pick([8, 30, 61]),
    cacheGib: random.pick([0, 6]),
    bridges: ['vmbr0', ...some(['dmz'], 0.5)],
    storages: some(['nas', 'tank', 'thin'], 0.85),
    unreachable: !isSource && random.next() < 0.15 ? ['nas'] : [],
    freeGib: random.pick([500, 500, 50]),
    mappings: some(['gpu', 'vgpu'], 0.5),
  };
}

function randomGuest(random: Random, vmid: number, others: readonly NodeDescription[]): RandomGuest {
  const kind = random.pick(['qemu', 'qemu', 'lxc'] as const);
  const storage = random.pick(['nas', 'nas', 'tank', 'thin']);
  const bridge = random.pick(['vmbr0', 'vmbr0', 'dmz']);
  const vcpus = random.pick([2, 2, 16]);
  const extras =
    kind === 'lxc'
      ? (['bindMount', 'snapshot'] as const)
      : (['gpu', 'vgpu', 'passthrough', 'snapshot', 'skippedDisk', 'hostCpu'] as const);
  const extra = random.next() < 0.5 ? 'none' : random.pick<RandomGuest['extra']>(extras);
  const settings: Record<RandomGuest['extra'], GuestDescription['config']> = {
    none: {},
    gpu: { hostpci0: 'mapping=gpu' },
    vgpu: { hostpci0: 'mapping=vgpu' },
    passthrough: { hostpci0: '0000:01:00' },
    bindMount: { mp0: '/srv,mp=/srv' },
    snapshot: { parent: 'before' },
    skippedDisk: { scsi1: `${storage}:vm-${vmid}-disk-1,replicate=0,size=1G` },
    hostCpu: { cpu: 'host' },
  };
  const targets = others.filter(() => storage === 'tank' && random.next() < 0.6);
  return {
    ...{ vmid, kind, storage, bridge, vcpus, extra },
    isHa: random.next() < 0.75,
    memoryGib: random.pick([2, 8]),
    replicas: Object.fromEntries(targets.map(({ name }) => [name, random.pick([600, 600, null])])),
    config: {
      [kind === 'lxc' ? 'rootfs' : 'scsi0']: `${storage}:vm-${vmid}-disk-0,size=${random.pick([8, 80])}G`,
      ...{ net0: `name=eth0,bridge=${bridge}`, cores: vcpus, ...settings[extra] },
    },
  };
}

function randomCluster(random: Random): ClusterDescription & { readonly guests: readonly RandomGuest[] } {
  const nodes = Array.from({ length: random.between(3, 4) }, (_, index) => randomNode(random, index));
  const guests = Array.from({ length: 3 }, (_, index) => randomGuest(random, 100 + index, nodes.slice(1)));
  const rules = guests
    .filter(({ isHa }) => isHa === true && random.next() < 0.4)
    .map((guest) => ({
      ...{
        rule: `r${guest.vmid}`,
        type: 'node-affinity',
        resources: sidOf(guest),
        strict: random.between(0, 1),
      },
      ...random.pick<object>([
        { nodes: 'n1:2,n2:1' },
        { nodes: 'n1,n3' },
        { nodes: 'n1' },
        { nodes: 'n2', affinity: 'negative' },
      ]),
    }));
  return { nodes, guests, rules };
}

/** Whether Proxmox would start the guest on a node or migrate it there, from the generated facts alone. */
function isPossible(
  action: 'start' | 'migrate',
  guest: RandomGuest,
  node: NodeDescription | undefined,
): boolean {
  const { kind, storage, extra, replicas = {} } = guest;
  if (!node?.storages?.includes(storage) || node.unreachable?.includes(storage)) return false;
  if (!node.bridges?.includes(guest.bridge) || (kind === 'qemu' && guest.vcpus > (node.cpus ?? 0)))
    return false;
  if (extra === 'passthrough' || ((extra === 'gpu' || extra === 'vgpu') && !node.mappings?.includes(extra)))
    return false;
  if (action === 'start')
    return storage === 'nas' || (replicas[node.name] != null && extra !== 'skippedDisk');
  if (extra === 'gpu' || extra === 'bindMount') return false;
  return (
    extra !== 'snapshot' ||
    storage === 'nas' ||
    (storage === 'tank' && (kind === 'lxc' || node.name in replicas))
  );
}

describe('What If, maintenance readiness and the drain plan', () => {
  it(`agree with each other and with the facts in ${clusterCount} random clusters`, async () => {
    const seen = new Set<string>();
    for (let seed = 1; seed <= clusterCount; seed += 1) {
      const cluster = randomCluster(createRandom(seed));
      const { snapshot, plan } = await examine(cluster);
      const [failure, readiness] = [whatIf(snapshot, ['n1']), maintenanceReadiness(snapshot, 'n1')];
      for (const guest of cluster.guests) {
        const step = plan.steps.find(({ vmid }) => vmid === guest.vmid);
        const recovery = failure.resources.find(({ sid }) => sid === sidOf(guest));
        const move = readiness.resources.find(({ sid }) => sid === sidOf(guest));
        const expect = (isTrue: boolean): void => {
          if (!isTrue) assert.fail(JSON.stringify({ seed, guest, step, recovery, move }));
        };
        const can = (action: 'start' | 'migrate', name: string | null | undefined): boolean =>
          isPossible(
            action,
            guest,
            cluster.nodes.find((node) => node.name === name),
          );
        const others = cluster.nodes.slice(1).map(({ name }) => name);
        expect(step !== undefined && (guest.isHa !== true || (recovery !== undefined && move !== undefined)));
        for (const outcome of [`what-if ${recovery?.fate}`, `readiness ${move?.fate}`, `drain ${step?.verb}`])
          seen.add(outcome);

        if (recovery?.fate === 'recovers') expect(can('start', recovery.to));
        if (recovery?.fate === 'fails') expect(!can('start', recovery.to));
        if (move?.fate === 'moves') expect(can('migrate', move.to) && step?.verb !== 'shutdown');
        if (step?.verb === 'migrate') expect(can('migrate', step.target));
        if (step?.verb === 'maintenance') expect(move?.fate !== 'stuck' && can('migrate', move?.to));
        if (step?.verb === 'shutdown')
          expect(readiness.answer !== 'ready' && (guest.isHa !== true || move?.fate === 'stuck'));
        if (step?.verb === 'shutdown' && guest.isHa !== true)
          expect(others.every((name) => !can('migrate', name)));
        // HA is stuck on the node that it selects, and the readiness check then names the one that the drain uses.
        if (move?.fate === 'stuck' && step?.verb === 'migrate') {
          const nodes = messagePattern(readinessMessages.otherNodesPossible).exec(move.why ?? '')?.[0] ?? '';
          expect(nodes.includes(step.target ?? '') && readiness.answer !== 'ready');
          seen.add('redirected');
        }
      }
      if (plan.steps.every(({ verb }) => verb === 'migrate' || verb === 'maintenance'))
        assert.notEqual(readiness.answer, 'blocked', `seed ${seed}`);
    }
    for (const outcome of [
      'what-if recovers',
      'what-if fails',
      'readiness moves',
      'readiness stuck',
      'redirected',
    ])
      assert.ok(seen.has(outcome), outcome);
    for (const verb of ['migrate', 'maintenance', 'shutdown', 'undecided'])
      assert.ok(seen.has(`drain ${verb}`), verb);
  }).timeout(300_000);
});
