import assert from 'node:assert/strict';
import { createBudgets } from '../../../../src/aggregator/changes/checks/documentEntries/budgets.ts';
import { planFindingMessages } from '../../../../src/aggregator/changes/checks/documentEntries/planFindingMessages.ts';
import { ClusterProbe } from '../../../../src/aggregator/changes/facts/cluster/clusterProbe.ts';
import { prepareChange } from '../../../../src/aggregator/changes/workflows/guestPlans/makePlan.ts';
import { enterMaintenance } from '../../../../src/aggregator/changes/workflows/operations/definitions/maintenance.ts';
import { maintenanceMessages } from '../../../../src/aggregator/changes/workflows/operations/definitions/maintenanceMessages.ts';
import { assessDrain } from '../../../../src/aggregator/changes/workflows/operations/drainPlan.ts';
import { migrationCheckMessages } from '../../../../src/aggregator/changes/workflows/operations/migrationCheckMessages.ts';
import {
  assessMigration,
  blockersOf,
  findingsOf,
} from '../../../../src/aggregator/changes/workflows/operations/migrationTargets.ts';
import type { NodeSubject } from '../../../../src/aggregator/changes/workflows/operations/nodeSubject.ts';
import { guestLabel } from '../../../../src/contract/guestName.ts';
import type { ParsedDiff } from '../../../../src/contract/intent/diff.ts';
import { localResourceMessages } from '../../../../src/ha/localResources/localResourceMessages.ts';
import { parseMigrationCheck } from '../../../../src/pve/migrationPreconditions.ts';
import type { GuestSpec } from '../../../../src/simulator/world/guestSpec.ts';
import type { ReleaseName } from '../../../../src/simulator/world/release.ts';
import recorded from '../../../support/fixtures/partlyUpgradedReplies.json' with { type: 'json' };
import { RollingRig } from '../../../support/rollingSimulation/rollingRig.ts';

const guest = { vmid: 100, kind: 'qemu', node: 'n1', status: 'running' } as const;

/** VM 100 runs on n1, and n2 has the most free memory. */
async function startCluster(
  releases: readonly ReleaseName[],
  hasIdentity: boolean,
  options: Partial<GuestSpec> = {},
): Promise<RollingRig> {
  const rig = await RollingRig.start({
    release: '9.3',
    guests: [{ vmid: 100, node: 'n1', ...options }],
    spec: {
      master: 'n3',
      nodes: releases.map((release, index) => ({
        name: `n${index + 1}`,
        ip: `192.0.2.${index + 1}`,
        memoryGib: index === 1 ? 512 : 128,
        updates: 'kernel',
        release,
      })),
    },
  });
  const meta = `ctime=1799554614${hasIdentity ? ',uid=a54acvad4edoookt63e2' : ''}`;
  rig.cluster.actualState.guests.get(100)?.config.set('meta', meta);
  return rig;
}

async function drainStep(rig: RollingRig) {
  const { intentCluster, clock } = rig.cluster;
  const [step] = (await rig.settle(assessDrain(intentCluster.api, 'n1', clock, null)))?.plan.steps ?? [];
  return [step?.action, step?.target];
}

describe('a cluster that is partly upgraded', () => {
  it('reads the reason of a recorded check, and none for an allowed node', () => {
    for (const reply of [recorded.vmCheck, recorded.containerCheck]) {
      const { pve2, pve3 } = parseMigrationCheck(reply).rejections;
      assert.equal(pve3?.['guest-identity-unsupported']?.['required-version'], '9.2.33');
      assert.deepEqual([pve3?.otherReasons, pve2?.otherReasons ?? []], [[], []]);
    }
  });

  it('blocks a migration for any reason that Proxmox lists', async () => {
    const rig = await startCluster(['9.3', '9.3', '9.3'], true);
    const { api } = rig.cluster.intentCluster;
    const blockersWith = async (reasons: unknown) => {
      const get: typeof api.get = async (path) =>
        path.endsWith('/migrate')
          ? { ...recorded.vmCheck, not_allowed_nodes: { n2: reasons } }
          : api.get(path);
      const { targets } = await rig.settle(assessMigration({ ...api, get }, guest, { target: 'n2' }));
      return targets.flatMap((target) => blockersOf(findingsOf(target))).map(({ text }) => text);
    };
    const rejected = (reasons: string) => [migrationCheckMessages.targetRejected({ node: 'n2', reasons })];
    assert.deepEqual(await blockersWith({ 'cpu-flags': ['avx512'] }), rejected('cpu-flags'));
    assert.deepEqual(await blockersWith({ unavailable_storages: 'nas' }), rejected('unavailable_storages'));
    assert.deepEqual(await blockersWith(recorded.vmCheck.not_allowed_nodes.pve3), [
      localResourceMessages.targetOutdated({ node: 'n2', required: '9.2.33' }),
    ]);
    assert.deepEqual(await blockersWith({ 'cpu-flags': [] }), []);
  });

  it('drains a guest with an identity to an updated node', async () => {
    const rig = await startCluster(['9.3', '9.2', '9.3'], true);
    assert.deepEqual(await drainStep(rig), ['migrate', 'n3']);
    await assert.rejects(
      rig.settle(
        rig.cluster.intentCluster.api.write('POST', '/nodes/n1/qemu/100/migrate', {
          target: 'n2',
          online: 1,
        }),
      ),
      /9\.2\.33/,
    );
    assert.deepEqual(await drainStep(await startCluster(['9.3', '9.2', '9.3'], false)), ['migrate', 'n2']);
  });

  it('does not shut a guest down in a drain only because the other nodes are older', async () => {
    assert.deepEqual(await drainStep(await startCluster(['9.3', '9.2', '9.2'], true)), ['undecided', null]);
  });

  it('drains an older node to one from which the guest can return', async () => {
    assert.deepEqual(await drainStep(await startCluster(['9.2', '9.3', '9.2'], false)), ['migrate', 'n3']);
    assert.deepEqual(await drainStep(await startCluster(['9.2', '9.3', '9.3'], false)), ['migrate', 'n2']);
  });

  it('warns that the guest of the last older node cannot return, unless the run updates that node', async () => {
    for (const [releases, isWarned] of [
      [['9.2', '9.3', '9.3'], true],
      [['9.2', '9.3', '9.2'], false],
    ] as const) {
      const rig = await startCluster(releases, false);
      const { intentCluster, clock } = rig.cluster;
      const warning = migrationCheckMessages.cannotReturn({
        node: 'n1',
        guests: guestLabel({ ...guest, name: rig.cluster.actualState.guests.get(100)?.name }),
      });
      const drain = await rig.settle(assessDrain(intentCluster.api, 'n1', clock, null));
      const previews = [
        drain?.plan,
        await rig.preview({ mode: 'reboot' }),
        await rig.preview({ mode: 'update' }),
      ];
      assert.deepEqual(
        previews.map((preview) => JSON.stringify(preview).includes(warning)),
        [isWarned, isWarned, false],
      );
    }
  });

  it('blocks the plan of a clone only from a newer node to an older one', async () => {
    const blockersOfClone = async (releases: readonly ReleaseName[], node: string) => {
      const rig = await startCluster(releases, false, { template: true });
      const payload = { vmid: 200, node, name: 'copy', template_vmid: 100 };
      const diff: ParsedDiff = {
        index: 0,
        op: 'create',
        kind: 'qemu',
        netboxId: null,
        reason: null,
        payload,
      };
      const probe = new ClusterProbe(rig.cluster.intentCluster.api);
      const { findings } = await rig.settle(prepareChange(diff, probe, createBudgets(), false));
      return findings.flatMap(({ verdict, message }) => (verdict === 'blocked' ? message : []));
    };
    assert.deepEqual(await blockersOfClone(['9.3', '9.2', '9.3'], 'n2'), [
      planFindingMessages.cloneTargetOutdated({ node: 'n2', source: 'n1', required: '9.2.33' }),
    ]);
    assert.deepEqual(await blockersOfClone(['9.3', '9.2', '9.3'], 'n3'), []);
    assert.deepEqual(await blockersOfClone(['9.2', '9.2', '9.3'], 'n2'), []);
  });

  it('warns that maintenance mode may leave HA guests on a newer node', async () => {
    const warningsOf = async (releases: readonly ReleaseName[], options: Partial<GuestSpec>) => {
      const rig = await startCluster(releases, true, options);
      const { api } = rig.cluster.intentCluster;
      const subject = { node: 'n1' } as NodeSubject;
      return rig.settle(
        enterMaintenance.findings?.(subject, api, undefined, new ClusterProbe(api)) ?? assert.fail(),
      );
    };
    const managed = { ha: { state: 'started' } } as const;
    assert.deepEqual(await warningsOf(['9.3', '9.2', '9.3'], managed), [
      maintenanceMessages.olderTargets.finding({ node: 'n1', nodes: 'n2', version: '9.2.33' }),
    ]);
    assert.deepEqual(await warningsOf(['9.3', '9.2', '9.3'], {}), []);
    assert.deepEqual(await warningsOf(['9.3', '9.3', '9.3'], managed), []);
    assert.deepEqual(await warningsOf(['9.2', '9.2', '9.3'], managed), []);
  });

  for (const options of [{}, { ha: { state: 'started' } }] as const)
    it(`updates the older nodes first, so that no guest has to be shut down (${JSON.stringify(options)})`, async () => {
      const rig = await startCluster(['9.3', '9.2', '9.2'], true, options);
      assert.deepEqual((await rig.preview({ mode: 'reboot' })).shutdown_vmids, [100]);
      for (const name of ['n2', 'n3'])
        Object.assign(rig.node(name).packages.byName.get('pve-manager') ?? {}, { candidate: '9.3.1' });
      const preview = await rig.begin({ mode: 'update' });
      assert.deepEqual(preview.shutdown_vmids, []);
      assert.deepEqual(
        [(await rig.finish()).state, rig.reboots, rig.placementOf(100)],
        ['succeeded', ['n2', 'n3', 'n1'], 'n1'],
      );
    });
});
