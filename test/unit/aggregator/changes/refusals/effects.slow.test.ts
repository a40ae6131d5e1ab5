import assert from 'node:assert/strict';
import { preflightMessages } from '../../../../../src/aggregator/changes/checks/feasibility/preflightMessages.ts';
import { guardMessages } from '../../../../../src/aggregator/changes/checks/guards/guardMessages.ts';
import { replicationStepMessages } from '../../../../../src/aggregator/changes/checks/replication/replicationStepMessages.ts';
import type { PlanReply } from '../../../../../src/contract/intent/plan.ts';
import { reasonCodes } from '../../../../../src/contract/intent/reasonCodes.ts';
import type { DrainPlan } from '../../../../../src/contract/operate/drain.ts';
import type { Effect } from '../../../../../src/contract/operate/effects.ts';
import { noEffects } from '../../../../../src/contract/operate/effects.ts';
import { operationNames, operations } from '../../../../../src/contract/operate/operations.ts';
import {
  backupServer,
  local,
  localZfs,
  nfs,
} from '../../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { moveConfiguration } from '../../../../../src/simulator/world/disasters.ts';
import { requestsPath } from '../../../../support/alarmLifecycle/freeSpace.ts';
import { perform, type Step } from '../../../../support/alarmLifecycle/scenario.ts';
import type { Site } from '../../../../support/alarmLifecycle/site.ts';
import {
  enterMaintenance,
  isolate,
  minuteMs,
  operate,
  powerOff,
  powerOn,
  wait,
} from '../../../../support/alarmLifecycle/steps.ts';
import { messagePattern } from '../../../../support/messagePattern.ts';
import { putDisk } from '../../../../support/putGuest.ts';
import { freezeLastNode, lostNode, manage } from '../../../../support/recovery/sharedDisks.ts';
import { checkStep } from '../../../../support/refusals/attempts.ts';
import { withSite } from '../../../../support/refusals/describeRefusals.ts';
import { hostAggregatorIn } from '../../../../support/refusals/otherWork.ts';
import {
  addSpare,
  disconnect,
  inPlace,
  keepOff,
  onCopy,
  recoverAndReturn,
  recoverTo,
  saveGuests,
} from '../../../../support/refusals/recoveredGuests.ts';
import type { RefusalScenario } from '../../../../support/refusals/scenario.ts';
import { administer } from '../../../../support/refusals/storageSteps.ts';
import { revoke } from '../../../../support/refusals/withholdings.ts';
import {
  byDocument,
  byDrain,
  byMaintenance,
  byOperation,
  byRequest,
  byRollingUpdate,
  pluginKey,
  type WritePath,
} from '../../../../support/refusals/writePaths.ts';

/** One hazard, and every path to an effect that it makes unsafe. */
interface Row extends Pick<RefusalScenario, 'site' | 'prepare' | 'stage' | 'code'> {
  readonly hazard: Step;
  readonly paths: readonly WritePath[];
}

const addPluginKey: Step = ({ config }) =>
  config.apiKeys?.push({
    key: pluginKey,
    roles: ['viewer'],
    permissions: ['netbox_plugin', 'intent_update_vm'],
  });
const addToHa = (vmid: number, state: string): Step => [
  (site) => site.operatorApi.write('POST', '/cluster/ha/resources', { sid: `vm:${vmid}`, state }),
  wait(minuteMs),
];
const snapshot = (params = {}): Step => [
  operate(100, 'snapshot', { snapname: 'before', ...params }),
  wait(minuteMs),
];
const rollBack = byRequest('rollback', 100, () => ({ snapshot: 'before' }));
const oneVm = { nodes: 1, guests: 1, storage: 'local-zfs' } as const;

const original = (stage: Step, ...paths: WritePath[]): Row => ({
  site: oneVm,
  prepare: [addSpare, addPluginKey],
  stage: [recoverAndReturn, onCopy('config', { onboot: 0 }), onCopy('status/stop'), stage],
  hazard: onCopy('status/start'),
  code: 'other_copy_active',
  paths,
});
const start = operate(100, 'status/start');
const ownGuest = { site: oneVm, hazard: hostAggregatorIn(100), code: 'own_guest' };

const target = { target: 'sim-n03' };
const onlyCopy = {
  site: { guests: 2, storage: 'local-zfs', replications: [{ guest: 101, ...target }] },
  hazard: (site: Site) => putDisk(site.actualState, 101, 'local-zfs', { node: target.target }),
  code: 'approval_required',
} as const;
const disableJob: Step = (site) =>
  site.operatorApi.write('PUT', '/cluster/replication/101-0', { disable: 1 });

const addRule = (params: object): Step => [
  (site) => site.operatorApi.write('POST', '/cluster/ha/rules', { rule: 'home', ...params }),
  (site) => site.refresh(),
  wait(minuteMs),
];
const prefer = (nodes: string) => addRule({ type: 'node-affinity', resources: 'vm:101', nodes });
const setFailback =
  (failback: number): Step =>
  (site) =>
    site.operatorApi.write('PUT', '/cluster/ha/resources/vm:101', { failback });
const byReplicaDrain = byDrain(101, 'approval_required', messagePattern(replicationStepMessages.mayBeOnly));
const addJob =
  (id: string, params: object): Step =>
  (site) =>
    site.operatorApi.write('POST', '/cluster/backup', {
      id,
      storage: 'pbs',
      schedule: '03:00',
      'prune-backups': 'keep-all=1',
      ...params,
    });

const backUp = administer((admin) => admin.backUp(100, { storage: 'nas' }));

const unfreeze = byOperation('unfreeze', 102, { from: lostNode, state: 'started' });

/** No rule refuses an interruption. */
const table: Record<Exclude<Effect['kind'], 'interruptGuest'>, readonly Row[]> = {
  runGuest: [
    original(
      [],
      byOperation('start', 100),
      byOperation('set_boot', 100, { start_at_boot: true }),
      byOperation('add_to_ha', 100, { state: 'started' }),
      byDocument(100, { onboot: true }),
      byDocument(100, { onboot: true }, pluginKey),
      byDocument(100, { description: 'edited', ha: { state: 'started' } }),
      byRequest('restore', 100, ({ actualState }) => ({
        backup: actualState.volumes.listByGuest(100).find(({ backup }) => backup)?.volid,
      })),
    ),
    original(
      addToHa(100, 'stopped'),
      byOperation('set_ha_state', 100, { state: 'started' }),
      byDocument(100, { ha: { state: 'started' } }),
    ),
    original([start, operate(100, 'status/suspend')], byOperation('resume', 100)),
    original(
      [snapshot(), disconnect(100), start],
      byDocument(100, { nics: [{ key: 'net0', link_down: false }] }),
      rollBack,
    ),
    original(
      [disconnect(100), operate(100, 'config', { onboot: 1 })],
      byDocument(100, { nics: [{ key: 'net0', link_down: false }] }),
    ),
    original([start, snapshot({ vmstate: 1 }), keepOff(100)], rollBack),
    original([operate(100, 'config', { onboot: 1 }), snapshot(), keepOff(100)], rollBack),
    {
      ...original(
        [start, (site) => site.guest(100).config.set('hostpci0', '0000:01:00.0')],
        byRollingUpdate('sim-n01', 'other_copy_active', messagePattern(guardMessages.secondCopy)),
      ),
      site: { ...oneVm, nodes: 3 },
    },
    {
      site: { addressing: 'everyNode' },
      stage: [
        manage(102),
        freezeLastNode,
        ({ actualState }) => {
          for (const vmid of [102, 105]) moveConfiguration(actualState, vmid, 'sim-n01');
        },
        wait(minuteMs),
      ],
      hazard: [isolate(2), powerOn(2), wait(3 * minuteMs)],
      code: 'node_responds',
      paths: [
        byOperation('start_moved', 105, { from: lostNode }),
        // It has no command for root, because its later calls depend on checks.
        { ...unfreeze, previews: { check: unfreeze.previews.check ?? assert.fail() } },
      ],
    },
  ],
  stopGuest: [
    {
      ...ownGuest,
      stage: snapshot(),
      paths: [
        ...['shutdown', 'stop', 'suspend'].map((verb) => byOperation(verb, 100)),
        byOperation('add_to_ha', 100, { state: 'disabled' }),
        byDocument(100, { ha: { state: 'stopped' } }),
        byDrain(100, 'own_guest', messagePattern(preflightMessages.ownGuest)),
        rollBack,
      ],
    },
    {
      ...ownGuest,
      stage: addToHa(100, 'started'),
      paths: [byOperation('set_ha_state', 100, { state: 'stopped' })],
    },
  ],
  restartGuest: [
    {
      site: { nodes: 1, guests: 2, storage: 'local-zfs' },
      hazard: ({ actualState: { volumes } }) => {
        for (const volume of volumes.listByGuest(100)) if (volume.content === 'images') volumes.free(volume);
      },
      code: 'disk_missing',
      paths: [byOperation('backup', 100, { storage: 'pbs', mode: 'stop' })],
    },
  ],
  takeNodeAway: [
    {
      hazard: [powerOff(2), wait(30_000)],
      code: 'risk_not_accepted',
      paths: ['reboot_node', 'shut_down_node'].map((verb) =>
        byOperation(verb, { node: 'sim-n02' }, { accept_risks: [] }),
      ),
    },
  ],
  bootNode: [
    {
      ...original(
        operate(100, 'config', { onboot: 1 }),
        byOperation('reboot_node', { node: 'sim-n01' }),
        byRollingUpdate('sim-n01', 'other_copy_active', messagePattern(guardMessages.startsAtBoot)),
      ),
      site: { ...oneVm, nodes: 3 },
    },
    {
      site: { guests: 2, storage: 'local-zfs' },
      stage: [saveGuests, powerOff(1), wait(minuteMs)],
      hazard: recoverTo({ ...inPlace, source_node: 'sim-n02' }),
      code: 'other_copy_active',
      paths: [byOperation('wake_node', { node: 'sim-n02' })],
    },
  ],
  returnNode: [
    {
      site: onlyCopy.site,
      stage: [addToHa(101, 'started'), powerOff(2), wait(3 * minuteMs), prefer(target.target)],
      hazard: disableJob,
      code: 'replica_may_be_newer',
      paths: [byOperation('wake_node', { node: target.target }), byMaintenance(target.target, 'disable')],
    },
  ],
  switchMaintenance: [
    {
      ...onlyCopy,
      site: { ...onlyCopy.site, release: '9.3' },
      stage: [addToHa(101, 'started'), wait(minuteMs)],
      paths: [byOperation('enter_maintenance', { node: 'sim-n02' })],
    },
    {
      ...onlyCopy,
      site: { ...onlyCopy.site, release: '9.3' },
      stage: [
        disableJob,
        addToHa(101, 'started'),
        enterMaintenance(2),
        wait(minuteMs),
        prefer(target.target),
      ],
      paths: [byOperation('leave_maintenance', { node: target.target })],
    },
  ],
  removeSnapshot: [
    {
      site: oneVm,
      stage: snapshot(),
      hazard: (site) =>
        site.request('POST', requestsPath, {
          action: 'rollback',
          cluster: 'sim',
          vmid: 100,
          node: 'sim-n01',
          kind: 'qemu',
          snapshot: 'before',
        }),
      code: 'snapshot_in_use',
      paths: [byOperation('delete_snapshot', 100, { name: 'before' })],
    },
  ],
  removeDisk: [
    {
      site: { spec: { storages: [local, localZfs, nfs, backupServer] } },
      hazard: (site) => site.guest(101).config.set('scsi5', site.guest(100).config.get('scsi0') ?? ''),
      code: 'disk_shared',
      paths: [byOperation('move_disk', 100, { disk: 'scsi0', storage: 'local-zfs' })],
    },
  ],
  scheduleBackups: [
    {
      site: { nodes: 1, guests: 2, spec: { hasBackupJob: false, pools: { team: '' } } },
      stage: [
        addJob('list', { vmid: '101' }),
        addJob('off', { vmid: '100', enabled: 0 }),
        addJob('pool', { pool: 'team' }),
      ],
      hazard: addJob('short', { vmid: '100', 'prune-backups': 'keep-last=2' }),
      code: 'shared_retention',
      paths: [
        byOperation('add_to_backup_job', 100, { job: 'list' }),
        byOperation('enable_backup_job', 100, { job: 'off' }),
        byOperation('create_backup_job', 100, { storage: 'pbs', schedule: '04:00' }),
        byOperation('set_pool', 100, { pool: 'team' }),
        byDocument(100, { description: 'edited', pool: 'team' }),
      ],
    },
  ],
  createBackupJob: [
    {
      site: { nodes: 1, guests: 1, spec: { hasBackupJob: false } },
      hazard: backUp,
      code: 'retention_needs_approval',
      paths: [
        byOperation('create_backup_job', 100, {
          storage: 'nas',
          schedule: '04:00',
          retention: 'keep-last=9',
        }),
      ],
    },
  ],
  changeRetention: [
    {
      site: { nodes: 1, guests: 1, spec: { hasBackupJob: false } },
      stage: addJob('list', { vmid: '100', storage: 'nas' }),
      hazard: backUp,
      code: 'retention_needs_approval',
      paths: [byOperation('set_retention', { node: 'sim-n01' }, { job: 'list', retention: 'keep-last=9' })],
    },
  ],
  createReplica: [
    {
      ...onlyCopy,
      site: { ...onlyCopy.site, replications: [] },
      code: 'replica_exists',
      paths: [byOperation('replicate', 101, target)],
    },
  ],
  removeReplica: [
    {
      ...onlyCopy,
      paths: ['remove_replication', 'repair_replication'].map((verb) => byOperation(verb, 101, target)),
    },
  ],
  overwriteReplica: [
    {
      ...onlyCopy,
      paths: [
        byOperation('sync_replication', 101, target),
        byOperation('schedule_replication', 101, { ...target, schedule: '*/5' }),
      ],
    },
    ...[disableJob, []].map((jobState) => ({
      ...onlyCopy,
      site: { ...onlyCopy.site, spec: { shutdownPolicy: 'migrate' as const } },
      stage: [jobState, addToHa(101, 'started')],
      paths: [
        ...['migrate', 'migrate_with_ha', 'relocate_with_ha'].map((verb) => byOperation(verb, 101, target)),
        byOperation(
          'create_ha_rule',
          { name: 'home' },
          { type: 'node-affinity', resources: ['vm:101'], nodes: [{ name: target.target }] },
        ),
        byReplicaDrain,
        byMaintenance('sim-n02', 'enable'),
        ...['reboot_node', 'shut_down_node'].map((verb) => byOperation(verb, { node: 'sim-n02' })),
      ],
    })),
    {
      ...onlyCopy,
      stage: [disableJob, addToHa(101, 'started'), setFailback(0), prefer(target.target)],
      paths: [
        byOperation('enable_replication', 101, target),
        byOperation('change_ha_resource', 101, { failback: true }),
        byDocument(101, { ha: { failback: true } }),
      ],
    },
    {
      ...onlyCopy,
      stage: [disableJob, addToHa(101, 'stopped'), prefer(target.target)],
      paths: [byOperation('start', 101), byOperation('set_ha_state', 101, { state: 'started' })],
    },
    {
      ...onlyCopy,
      stage: [
        disableJob,
        addToHa(101, 'started'),
        (site) =>
          site.operatorApi.write('POST', '/cluster/ha/status/disarm-ha', { 'resource-mode': 'freeze' }),
        wait(minuteMs),
        prefer(target.target),
      ],
      paths: [byOperation('arm_ha', {})],
    },
    {
      ...onlyCopy,
      stage: [
        disableJob,
        addToHa(101, 'started'),
        enterMaintenance(2),
        wait(minuteMs),
        prefer(target.target),
      ],
      paths: [byMaintenance(target.target, 'disable')],
    },
    {
      ...onlyCopy,
      site: { ...onlyCopy.site, nodes: 2, replications: [{ guest: 101, target: 'sim-n01' }] },
      stage: [addToHa(101, 'started'), enterMaintenance(1), wait(5 * minuteMs)],
      hazard: (site) => putDisk(site.actualState, 101, 'local-zfs', { node: 'sim-n02' }),
      paths: [byMaintenance('sim-n02', 'disable')],
    },
    {
      ...onlyCopy,
      site: { ...onlyCopy.site, guests: 5, replications: [101, 104].map((guest) => ({ guest, ...target })) },
      stage: [
        disableJob,
        addToHa(101, 'started'),
        addToHa(104, 'started'),
        addRule({ type: 'resource-affinity', affinity: 'positive', resources: 'vm:101,vm:104' }),
      ],
      paths: ['migrate', 'migrate_with_ha'].map((verb) => byOperation(verb, 104, target)),
    },
    {
      ...onlyCopy,
      stage: [disableJob, addToHa(101, 'started'), prefer('sim-n02:2,sim-n03:1')],
      paths: [
        byReplicaDrain,
        byRollingUpdate('sim-n02', 'approval_required', messagePattern(replicationStepMessages.mayBeOnly)),
      ],
    },
    {
      ...onlyCopy,
      site: { ...onlyCopy.site, release: '8.4' },
      stage: [
        disableJob,
        (site) =>
          site.operatorApi.write('POST', '/cluster/ha/groups', { group: 'new', nodes: target.target }),
      ],
      paths: [byOperation('add_to_ha', 101, { group: 'new' })],
    },
  ],
};

describe('every path to an effect', () => {
  for (const [effect, rows] of Object.entries(table))
    for (const [index, row] of rows.entries())
      it(`gets the same answer for ${effect}, case ${index + 1}`, () =>
        withSite(row, async (site) => {
          const differences: string[] = [];
          async function expect(expected: string | null, kind: 'previews' | 'executions'): Promise<void> {
            for (const path of row.paths)
              for (const [name, attempt] of Object.entries(path[kind] ?? {})) {
                const { code, message } = await attempt(site);
                if (code !== expected)
                  differences.push(`${path.title}, ${name}: ${code} instead of ${expected} (${message})`);
              }
          }
          await expect(null, 'previews');
          await perform(site, row.hazard);
          for (const endpoint of site.endpoints)
            endpoint.write = async (_method, path) => differences.push(`wrote to ${path}`);
          await expect(row.code, 'previews');
          await expect(row.code, 'executions');
          assert.deepEqual(differences, []);
        }));

  it('includes every operation that has effects', () => {
    const tried = Object.values(table).flatMap((rows) =>
      rows.flatMap(({ paths }) => paths.map(({ title }) => title)),
    );
    assert.deepEqual(
      operationNames.filter((name) => operations[name].effects !== noEffects && !tried.includes(name)),
      // They only interrupt a guest. `storageServers.slow.test.ts` has their warning.
      ['reboot', 'reset'],
    );
  });

  it('wakes the node of an original once the user confirms that it stays off', () => {
    const row = table.bootNode[1] ?? assert.fail();
    return withSite(row, async (site) => {
      await perform(site, row.hazard);
      const wake = checkStep({ verb: 'wake_node', node: 'sim-n02', options: { copies_stay_off: true } });
      assert.equal((await wake(site)).code, null);
    });
  });

  for (const [unsafe, safe] of [
    ['sim-n01', 'sim-n03'],
    ['sim-n03', 'sim-n01'],
  ] as const)
    it(`drains to ${safe} if the replica on ${unsafe} is the only copy of a disk`, () => {
      const replications = [unsafe, safe].map((node) => ({ guest: 101, target: node }));
      return withSite({ site: { ...onlyCopy.site, replications } }, async (site) => {
        putDisk(site.actualState, 101, 'local-zfs', { node: unsafe });
        const { steps } = await site.request<DrainPlan>('GET', '/operate/clusters/sim/nodes/sim-n02/drain');
        assert.equal(steps[0]?.target, safe);
      });
    });

  it('offers a command for root only if that would not be refused', () =>
    withSite({ ...ownGuest, stage: revoke('VM.PowerMgmt') }, async (site) => {
      const stop = checkStep({ verb: 'stop', vmid: 100 });
      assert.match((await stop(site)).message ?? '', /--as-root/);
      await perform(site, ownGuest.hazard);
      const { code, message } = await stop(site);
      assert.deepEqual([code, message?.includes('--as-root')], ['token_lacks_privilege', false]);
    }));

  it('refuses an HA group on a cluster with rules', () =>
    withSite({ site: oneVm }, async (site) => {
      const { code } = await checkStep({ verb: 'add_to_ha', vmid: 100, options: { group: 'old' } })(site);
      assert.equal(code, reasonCodes.unsupported);
    }));

  it('names a missing privilege in the plan and in the result, and refuses unless that risk is accepted', () =>
    withSite(
      {
        site: { ...oneVm, spec: { pools: { team: '' } } },
        prepare: [
          (site) => Object.assign(site.config.clusters[0] ?? {}, { onlyMyGuests: true }),
          revoke('Sys.Audit'),
        ],
      },
      async (site) => {
        const diffs = [{ op: 'update', kind: 'qemu', payload: { vmid: 100, node: 'sim-n01', pool: 'team' } }];
        const plan = await site.request<PlanReply>('POST', '/intent/plan', { cluster: 'sim', diffs });
        assert.ok(plan.permitted && plan.verdicts[0]?.findings.some(({ code }) => code === 'not_checked'));
        for (const accepted of [[], ['unchecked']]) {
          const path = byOperation('set_pool', 100, { pool: 'team', accept_risks: accepted });
          const answer = await path.executions?.run?.(site);
          assert.equal(answer?.code, accepted.length === 0 ? 'risk_not_accepted' : null);
          assert.match(answer?.message ?? '', /Sys\.Audit on \//);
        }
      },
    ));

  it('names the cluster of the other copy only in the plan of a caller who may view it', () => {
    const key = 'key-that-is-limited-to-sim-0123456789';
    const row = original([]);
    const addKey: Step = ({ config }) =>
      config.apiKeys?.push({ key, roles: ['viewer'], permissions: ['intent_update_vm'], clusters: ['sim'] });
    return withSite({ ...row, prepare: [addSpare, addKey] }, async (site) => {
      await perform(site, row.hazard);
      const plan = (apiKey?: string) => byDocument(100, { onboot: true }, apiKey).previews.plan?.(site);
      const limited = await plan(key);
      assert.match((await plan())?.message ?? '', /spare/);
      assert.deepEqual([limited?.code, limited?.message?.includes('spare')], [row.code, false]);
    });
  });
});
