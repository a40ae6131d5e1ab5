import assert from 'node:assert/strict';
import { guardMessages } from '../../../../../src/aggregator/changes/guards/guardMessages.ts';
import { preflightMessages } from '../../../../../src/aggregator/changes/preflight/preflightMessages.ts';
import { replicationStepMessages } from '../../../../../src/aggregator/changes/replication/replicationStepMessages.ts';
import type { Effect } from '../../../../../src/contract/operate/effects.ts';
import { noEffects } from '../../../../../src/contract/operate/effects.ts';
import { operationNames, operations } from '../../../../../src/contract/operate/operations.ts';
import {
  backupServer,
  local,
  localZfs,
  nfs,
} from '../../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { requestsPath } from '../../../../support/alarmLifecycle/freeSpace.ts';
import { perform, type Step } from '../../../../support/alarmLifecycle/scenario.ts';
import type { Site } from '../../../../support/alarmLifecycle/site.ts';
import { minuteMs, operate, powerOff, wait } from '../../../../support/alarmLifecycle/steps.ts';
import { messagePattern } from '../../../../support/messagePattern.ts';
import { putDisk } from '../../../../support/putGuest.ts';
import { withSite } from '../../../../support/refusals/describeRefusals.ts';
import { hostAggregatorIn } from '../../../../support/refusals/otherWork.ts';
import {
  addSpare,
  disconnect,
  keepOff,
  onCopy,
  recoverAndReturn,
} from '../../../../support/refusals/recoveredGuests.ts';
import type { RefusalScenario } from '../../../../support/refusals/scenario.ts';
import { administer } from '../../../../support/refusals/storageSteps.ts';
import {
  byDocument,
  byDrain,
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

const table: Record<Effect['kind'], readonly Row[]> = {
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
  takeNodeAway: [
    {
      hazard: [powerOff(2), wait(30_000)],
      code: 'risk_not_accepted',
      paths: ['reboot_node', 'shut_down_node'].map((verb) =>
        byOperation(verb, { node: 'sim-n02' }, { accept_risks: [] }),
      ),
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
    {
      ...onlyCopy,
      stage: [disableJob, addToHa(101, 'started')],
      paths: [
        ...['enable_replication', 'migrate', 'migrate_with_ha', 'relocate_with_ha'].map((verb) =>
          byOperation(verb, 101, target),
        ),
        byOperation(
          'create_ha_rule',
          { name: 'home' },
          { type: 'node-affinity', resources: ['vm:101'], nodes: [{ name: target.target }] },
        ),
        byDrain(101, 'approval_required', messagePattern(replicationStepMessages.mayBeOnly)),
      ],
    },
    {
      ...onlyCopy,
      stage: [
        disableJob,
        addToHa(101, 'started'),
        (site) =>
          site.operatorApi.write('POST', '/cluster/ha/rules', {
            rule: 'home',
            type: 'node-affinity',
            resources: 'vm:101',
            nodes: 'sim-n02:2,sim-n03:1',
          }),
        (site) => site.refresh(),
        wait(minuteMs),
      ],
      paths: [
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
      [],
    );
  });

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
