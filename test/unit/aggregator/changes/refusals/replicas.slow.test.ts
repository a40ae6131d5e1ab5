import assert from 'node:assert/strict';
import type { replicaRisks } from '../../../../../src/aggregator/changes/checks/guards/replicas/replicaRisk.ts';
import type {
  newReplicaRules,
  replicaRemovalRules,
} from '../../../../../src/aggregator/changes/checks/guards/replicas/replicaRules.ts';
import { replicationStepMessages as messages } from '../../../../../src/aggregator/changes/checks/replication/replicationStepMessages.ts';
import type { ApprovalRequest } from '../../../../../src/contract/intent/approvalRequest.ts';
import {
  backupServer,
  local,
  localZfs,
  nfs,
} from '../../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { requestsPath } from '../../../../support/alarmLifecycle/freeSpace.ts';
import type { Step } from '../../../../support/alarmLifecycle/scenario.ts';
import type { Site } from '../../../../support/alarmLifecycle/site.ts';
import { editRows, operate, powerOff, wait } from '../../../../support/alarmLifecycle/steps.ts';
import { messagePattern } from '../../../../support/messagePattern.ts';
import { putDisk } from '../../../../support/putGuest.ts';
import { answerOf, checkStep } from '../../../../support/refusals/attempts.ts';
import { describeRefusals } from '../../../../support/refusals/describeRefusals.ts';
import { editWhere } from '../../../../support/refusals/storageSteps.ts';
import { failRead, revoke, showOnly } from '../../../../support/refusals/withholdings.ts';
import { byRequest, checkMaintenance } from '../../../../support/refusals/writePaths.ts';

const vmid = 101;
const source = 'sim-n02';
const target = 'sim-n03';
const attemptOf = (verb: string, options = {}) => checkStep({ verb, vmid, options: { target, ...options } });
const volumesOn = ({ actualState }: Site, node: string) =>
  actualState.volumes
    .listByGuest(vmid)
    .filter((volume) => volume.node === node && volume.storage === 'local-zfs');
const firstReplica = (site: Site) => volumesOn(site, target)[0] ?? assert.fail('no replica');
const freeVolumes =
  (node: string): Step =>
  (site) => {
    for (const volume of volumesOn(site, node)) site.actualState.volumes.free(volume);
  };
const setJob =
  (fields: object): Step =>
  (site) =>
    Object.assign(site.actualState.replications[0] ?? assert.fail(), fields);
const putOnTarget: Step = (site) => putDisk(site.actualState, vmid, 'local-zfs', { node: target });
const attachReplica =
  (user: number): Step =>
  (site) =>
    site.guest(user).config.set('scsi5', firstReplica(site).volid);
const failTargetList = failRead('storageContent', /sim-n03/);
const reportInactive = (node: string) =>
  editWhere('resources', { id: `storage/${node}/local-zfs` }, { status: 'unknown' });
const preferTarget: Step = (site) =>
  site.operatorApi.write('POST', '/cluster/ha/rules', {
    rule: 'home',
    type: 'node-affinity',
    resources: `vm:${vmid}`,
    nodes: target,
  });
const loseTarget = [powerOff(2), wait(30_000)];

const unreplicated = { guests: 3, storage: 'local-zfs' } as const;
const site = { ...unreplicated, replications: [{ guest: vmid, target }] };
const removal = { site, attempt: attemptOf('remove_replication'), code: 'approval_required' };
const enabling = {
  site,
  stage: setJob({ isDisabled: true }),
  attempt: attemptOf('enable_replication'),
  code: 'replica_may_be_newer',
};

describeRefusals<typeof replicaRisks>('removing or overwriting a replica', {
  diskDeleted: [
    {
      ...removal,
      message: messagePattern(messages.mayBeOnly),
      hazards: {
        'it has a disk that the guest has lost': putOnTarget,
        'that disk is on a storage that is reported as inactive': [putOnTarget, reportInactive(target)],
      },
      harmless: {
        'it has the memory of a deleted snapshot': (site) =>
          site.actualState.volumes.put({ ...firstReplica(site), volid: `local-zfs:vm-${vmid}-state-old` }),
        'the node of the guest still has that volume': [
          putOnTarget,
          (site) => putDisk(site.actualState, vmid, 'local-zfs'),
        ],
      },
    },
    { ...enabling, code: 'approval_required', hazards: { 'a sync would delete that disk': putOnTarget } },
    {
      ...enabling,
      attempt: attemptOf('enable_replication', { newer_data: 'overwrite' }),
      code: 'approval_required',
      hazards: { 'the user only accepts the loss of newer data': putOnTarget },
      harmless: { 'the replica only has newer data, which the user gives up': setJob({ lastSync: 0 }) },
    },
    {
      ...removal,
      attempt: attemptOf('schedule_replication', { schedule: '*/5' }),
      hazards: { 'a new schedule would delete that disk sooner': putOnTarget },
      harmless: {
        'the target of the rescheduled job is offline': loseTarget,
        'the rescheduled job stays disabled': [putOnTarget, setJob({ isDisabled: true })],
      },
    },
    {
      ...enabling,
      attempt: attemptOf('migrate'),
      code: 'approval_required',
      hazards: {
        'a migration would run the disabled job': putOnTarget,
        'a migration would run the enabled job early': [putOnTarget, setJob({ isDisabled: false })],
      },
      harmless: { 'the enabled job has nothing to delete': setJob({ isDisabled: false }) },
    },
    {
      attempt: attemptOf('sync_replication'),
      site: { ...site, spec: { storages: [local, localZfs, nfs, backupServer] } },
      stage: [
        putOnTarget,
        (site) => putDisk(site.actualState, vmid, 'local-zfs', { key: 'scsi5' }),
        operate(vmid, 'move_disk', { disk: 'scsi5', storage: 'nas', delete: 1 }),
        wait(60_000),
      ],
      code: 'approval_required',
      hazards: {
        'another disk than the moved one was deleted': putOnTarget,
        'the move was before the last sync': (site) =>
          Object.assign(site.actualState.replications[0] ?? {}, {
            lastSync: Math.floor(site.clock.now() / 1000),
          }),
      },
    },
    {
      ...enabling,
      site: { ...site, ha: 2 },
      stage: [enabling.stage, wait(60_000)],
      attempt: checkStep({
        verb: 'create_ha_rule',
        name: 'home',
        options: { type: 'node-affinity', resources: [`vm:${vmid}`], nodes: [{ name: target }] },
      }),
      code: 'approval_required',
      hazards: {
        'an HA rule would migrate the guest there': putOnTarget,
        'it would do so once the guest is started': [putOnTarget, operate(vmid, 'status/stop'), wait(60_000)],
      },
    },
    {
      site: { ...site, ha: 2, spec: { shutdownPolicy: 'migrate' } },
      stage: [enabling.stage, wait(60_000)],
      attempt: checkStep({ verb: 'reboot_node', node: source }),
      code: 'approval_required',
      hazards: { 'HA would migrate the guest when its node reboots': putOnTarget },
      harmless: {
        'that guest was shut down first': [putOnTarget, operate(vmid, 'status/stop'), wait(60_000)],
      },
    },
    {
      site: { ...site, ha: 2 },
      stage: [enabling.stage, wait(60_000)],
      attempt: checkMaintenance(source, 'enable'),
      code: 'approval_required',
      hazards: { 'HA would migrate the guest for maintenance mode': putOnTarget },
    },
    {
      site: { ...site, ha: 2 },
      stage: [enabling.stage, wait(60_000), operate(vmid, 'status/stop'), wait(60_000), preferTarget],
      attempt: checkStep({ verb: 'start', vmid }),
      code: 'approval_required',
      hazards: { 'the guest would fail back once it runs': putOnTarget },
      harmless: {
        'its failback is off': [
          putOnTarget,
          (site) => site.operatorApi.write('PUT', `/cluster/ha/resources/vm:${vmid}`, { failback: 0 }),
        ],
      },
    },
  ],
  originalUnreadable: {
    ...removal,
    message: messagePattern(messages.mayBeOnly),
    hazards: {
      'the pool of the original has failed': editRows('zfsPools', () => ({ health: 'FAULTED' })),
      'the storage of the original is inactive': reportInactive(source),
      'the original is gone': freeVolumes(source),
      'the originals cannot be listed': failRead('storageContent', /sim-n02/),
      'an unused disk is gone': [
        (site) => putDisk(site.actualState, vmid, 'local-zfs', { node: target, key: 'unused0' }),
      ],
    },
    harmless: {
      'the pool is only degraded': editRows('zfsPools', () => ({ health: 'DEGRADED' })),
      'the replica is gone too': [freeVolumes(source), freeVolumes(target)],
      'a missing disk is excluded from replication': (site) =>
        site.guest(vmid).config.set('scsi5', `local-zfs:vm-${vmid}-disk-9,replicate=0`),
    },
  },
  notSynced: [
    {
      ...removal,
      message: messagePattern(messages.mayBeNewer),
      hazards: { 'the job has not synced since a failover': setJob({ lastSync: 0 }) },
    },
    { ...enabling, hazards: { 'a sync would overwrite what a failover has left': setJob({ lastSync: 0 }) } },
  ],
  replicaUnlisted: [
    {
      ...removal,
      hazards: {
        'the replica cannot be listed': failTargetList,
        'the storage of the replica is inactive': [reportInactive(target), failTargetList],
        'Proxmox hides the volumes from the token': revoke('VM.Config.Disk', 'Datastore.Allocate'),
        'the token cannot see the other guests': showOnly(vmid),
      },
    },
    {
      ...enabling,
      message: messagePattern(messages.replicaUnlisted),
      hazards: {
        'the target of a disabled job is offline': loseTarget,
        'the storage of a disabled job is inactive': [reportInactive(target), failTargetList],
      },
    },
  ],
});

describeRefusals<typeof replicaRemovalRules>('removing a replica, even with an approval', {
  targetOffline: { ...removal, code: 'target_offline', hazards: { 'its node is offline': loseTarget } },
  attached: [
    {
      ...removal,
      code: 'volume_in_use',
      hazards: {
        'a guest on its node has attached it': attachReplica(102),
        'it is attached, and cannot be listed': [attachReplica(102), failTargetList],
      },
      harmless: { 'a guest on a third node has a volume of that name': attachReplica(100) },
    },
    {
      ...enabling,
      code: 'volume_in_use',
      hazards: { 'a sync would overwrite an attached replica': attachReplica(102) },
    },
  ],
});

const creation = { site: unreplicated, attempt: attemptOf('replicate') };

describeRefusals<typeof newReplicaRules>('creating a replication job', {
  volumesUnlisted: {
    ...creation,
    code: 'volumes_unknown',
    hazards: {
      'the target cannot be listed': failTargetList,
      'Proxmox hides its volumes from the token': revoke('VM.Config.Disk', 'Datastore.Allocate'),
    },
  },
  volumesExist: {
    ...creation,
    code: 'replica_exists',
    hazards: { 'the target has a volume of the guest': putOnTarget },
  },
});

describeRefusals('requesting the deletion of a replica', {
  attached: {
    site,
    attempt: byRequest('remove_replication', vmid, () => ({ target })).previews.request ?? assert.fail(),
    code: 'volume_in_use',
    hazards: { 'a guest on its node has attached it': attachReplica(102) },
  },
  withItsGuest: {
    site,
    async attempt(site) {
      const reply = site.send('POST', requestsPath, { cluster: 'sim', vmid, node: source, kind: 'qemu' });
      const { id } = JSON.parse((await reply).body);
      if (id !== undefined)
        await site.request('POST', `${requestsPath}/${id}/reject`, { reason: 'withdrawn' });
      return answerOf<ApprovalRequest>(reply, ({ replicas }) => ({
        code: replicas?.length ? null : 'replica_kept',
      }));
    },
    code: 'replica_kept',
    hazards: {
      'it may be newer than the guest': setJob({ lastSync: 0 }),
      'it has a disk that the guest has lost': putOnTarget,
      'its node is offline': loseTarget,
    },
  },
});
