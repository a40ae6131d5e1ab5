import { allowedValues, flag, number, type Rules, required, text } from '../parameters.ts';
import { PveError, parameterError } from '../pveError.ts';
import { findReplicationJob, replicationDigest } from '../routes/replication.ts';
import { disksOf, isCloudInit } from '../world/guestDisks.ts';
import { isAtLeast } from '../world/release.ts';
import { isNamedAfter, replicatedVolids, type SimReplicationJob } from '../world/replicas.ts';
import { deleteJob, jobId, waitForScheduler } from '../world/replication.ts';
import { storageOf } from '../world/volumes.ts';
import { requirePrivileges, requireQuorum, type WriteContext, type WriteRoute } from './writeContext.ts';

const schedulePattern =
  /^(?:minutely|hourly|daily|weekly|monthly|(?:(?:mon|tue|wed|thu|fri|sat|sun|\.\.|,)+|[\d*,./]+(?:-[\d*,./]+)+|[\d*,./]+(?::[\d*,./]+){0,2})(?: (?=.)|$))+$/;

const settingRules: Rules = {
  schedule: text({
    maxLength: 128,
    format: (value) => (schedulePattern.test(value) ? null : 'invalid format - invalid calendar event'),
  }),
  rate: number(1),
  comment: text({ maxLength: 4096 }),
  disable: flag,
  'skip-freeze-fs': flag,
};

function requireEditPrivilege(context: WriteContext, id: string): void {
  requirePrivileges(
    context,
    context.view.cluster.release.haRules
      ? { path: `/vms/${Number.parseInt(id, 10)}`, privileges: ['VM.Replicate'] }
      : { path: '/storage', privileges: ['Datastore.Allocate'] },
  );
}

function requireJob(context: WriteContext): SimReplicationJob {
  const { id = '' } = context.parameters;
  requireEditPrivilege(context, id);
  requireQuorum(context);
  const job = findReplicationJob(context, id);
  if (job === undefined) throw new PveError(500, `no such job '${id}'\n`);
  return job;
}

function applySettings(job: SimReplicationJob, { params: { disable, ...params }, view }: WriteContext): void {
  if (params['skip-freeze-fs'] !== undefined && !isAtLeast(view.cluster.release, '9.3'))
    throw parameterError({
      'skip-freeze-fs':
        'property is not defined in schema and the schema does not allow additional properties',
    });
  const given = Object.entries(params).filter(([name]) => name in settingRules);
  job.settings = { ...job.settings, ...Object.fromEntries(given) };
  if (disable !== undefined) job.isDisabled = disable === '1';
}

/** Proxmox checks the guest's volumes, but neither the target's storages nor their space. */
function createJob(context: WriteContext): void {
  const { view, params } = context;
  const { cluster } = view;
  const { id = '', target = '' } = params;
  const [vmid = 0, jobNumber = 0] = id.split('-').map(Number);
  requireEditPrivilege(context, id);
  const guest = cluster.guests.get(vmid);
  if (guest === undefined) throw new PveError(500, `Guest '${vmid}' does not exist.\n`);
  if (!cluster.nodes.has(target)) throw new PveError(500, `Target '${target}' does not exist.\n`);
  const source = view.nodeOf(guest);
  if (target === source) throw new PveError(500, 'Source and target must not be identical\n');
  const other = disksOf(guest.type, guest.config).find(({ volid, options }) => {
    const storage = cluster.volumes.storage(storageOf(volid));
    return (
      options.get('replicate') !== '0' &&
      (volid.startsWith('/') || isNamedAfter(vmid, volid)) &&
      !isCloudInit(volid) &&
      !storage?.shared &&
      storage?.type !== 'zfspool'
    );
  });
  if (other !== undefined) throw new PveError(500, `missing replicate feature on volume '${other.volid}'\n`);
  if (replicatedVolids(cluster, guest).length === 0)
    throw new PveError(500, 'No replicatable volumes found\n');
  requireQuorum(context);
  if (findReplicationJob(context, id) !== undefined)
    throw new PveError(500, `replication job '${id}' already exists\n`);
  const existing = cluster.replications.find((job) => job.guest === vmid && job.target === target);
  if (existing !== undefined)
    throw new PveError(
      500,
      `replication job for guest '${vmid}' to target '${target}' already exists (${jobId(cluster, existing)})\n`,
    );
  const job = { guest: vmid, number: jobNumber, source, target, lastSync: 0, lastTry: 0, failCount: 0 };
  applySettings(job, context);
  waitForScheduler(cluster, job, view.nowMs);
  cluster.replications.push(job);
}

/** Routes that edit and start replication jobs. None starts a task. */
export const replicationJobRoutes: readonly WriteRoute[] = [
  {
    method: 'POST',
    template: '/cluster/replication',
    rules: {
      ...settingRules,
      id: required(text({ pattern: /^[1-9]\d{2,8}-\d{1,9}$/ })),
      type: required(allowedValues('local')),
      target: required(text()),
    },
    handle: createJob,
  },
  {
    method: 'PUT',
    template: '/cluster/replication/{id}',
    rules: { ...settingRules, digest: text({ maxLength: 64 }) },
    handle(context) {
      const job = requireJob(context);
      const { digest } = context.params;
      if (digest !== undefined && digest !== replicationDigest(context))
        throw new PveError(500, 'detected modified configuration - file changed by other user? Try again.\n');
      applySettings(job, context);
      waitForScheduler(context.view.cluster, job, context.view.nowMs);
    },
  },
  {
    method: 'DELETE',
    template: '/cluster/replication/{id}',
    rules: { keep: flag, force: flag },
    handle(context) {
      const { params, view } = context;
      const job = requireJob(context);
      if (params.force === '1' && params.keep === '1')
        throw parameterError({ keep: "conflicts with parameter 'force'" });
      if (params.force === '1') deleteJob(view.cluster, job);
      job.removal = params.keep === '1' ? 'local' : 'full';
      waitForScheduler(view.cluster, job, view.nowMs);
    },
  },
  {
    method: 'POST',
    template: '/nodes/{node}/replication/{id}/schedule_now',
    rules: {},
    // It also succeeds for a disabled job, and on a node that does not run the job.
    handle(context) {
      const job = requireJob(context);
      if (job.source === context.parameters.node) job.lastTry = 0;
      waitForScheduler(context.view.cluster, job, context.view.nowMs);
      return '';
    },
  },
];
