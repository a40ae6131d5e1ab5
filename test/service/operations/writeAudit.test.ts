import assert from 'node:assert/strict';
import { createHash, randomUUID } from 'node:crypto';
import { sendChange } from '../../../src/aggregator/changes/execution/guestCalls/sendChange.ts';
import { sendDelete } from '../../../src/aggregator/changes/workflows/operations/sendDelete.ts';
import { sendOperationCall } from '../../../src/aggregator/changes/workflows/operations/sendOperationCall.ts';
import { groupBy } from '../../../src/base/groupBy.ts';
import { allRequestActions } from '../../../src/contract/intent/approvalRequest.ts';
import { type IntentDiff, intentOps } from '../../../src/contract/intent/diff.ts';
import { findingRanks } from '../../../src/contract/operate/finding.ts';
import { type OperationStep, toWireStep } from '../../../src/contract/operate/operationRoutes.ts';
import { operationNames } from '../../../src/contract/operate/operations.ts';
import { ruleFor } from '../../../src/simulator/parameters.ts';
import { isManaged } from '../../../src/simulator/world/ha/isManaged.ts';
import { templateCatalog } from '../../../src/simulator/world/templateCatalog.ts';
import type { ReceivedWrite } from '../../../src/simulator/world/world.ts';
import { configRules } from '../../../src/simulator/writes/configRules.ts';
import { writeRoutes } from '../../../src/simulator/writes/writeRoutes.ts';
import { countDialogLines, maxDialogLines, summaryLines } from '../../../src/ui/preview/previewText.ts';
import { toPreview } from '../../../src/ui/preview/toPreview.ts';
import { countWords } from '../../support/countWords.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import { patternFile, uploadTo } from '../../support/uploads.ts';
import { FakeCluster } from '../../unit/aggregator/changes/fakeCluster.ts';
import { eventually, until } from '../harness.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';
import { type AuditedCall, auditedCalls, missingParameters } from './auditedCalls.ts';
import { ordinaryRank, readPreviews } from './previewedFindings.ts';
import {
  applyRequest,
  approvedRequest,
  approveRequest,
  type ChangeRequest,
  guestCallCases,
  runRequest,
  worldOf,
} from './proxmoxCallCases.ts';

/** The confirmation of a guest writes only to the store. */
const sendingActions = allRequestActions.filter((action) => action !== 'confirm_guest');

const sendingOperations = operationNames.filter((name) => name !== 'await_move');

const keyOf = ({ method, template }: { method: string; template: string }): string => `${method} ${template}`;

function maySend({ sends = [], requires, requiresWithHa, settingsOf }: AuditedCall, name: string): boolean {
  const isSetting = settingsOf !== undefined && ruleFor(configRules[settingsOf], name) !== undefined;
  return isSetting || sends.includes(name) || name in { ...requires, ...requiresWithHa };
}

/** Performs every kind of write through the aggregator's routes, and records what was requested and what Proxmox received. */
class WriteExerciser {
  readonly received: (ReceivedWrite & { readonly isHaGuest: boolean })[] = [];
  /** Operations, kinds of plans and request actions that were performed. */
  readonly performed = new Set<string>();
  /** The findings of the previews that preceded those changes. */
  readonly previews: Awaited<ReturnType<typeof readPreviews>> = [];
  readonly #service: IntentService;
  #nextVmid = 500;

  constructor(service: IntentService) {
    this.#service = service;
    for (const { writes, world } of service.simulator.world.clusters.values())
      writes.event((write) => {
        const guest = world.guests.get(Number(write.pathParameters.vmid));
        this.received.push({ ...write, isHaGuest: guest !== undefined && isManaged(world.store, guest) });
      });
  }

  async run(): Promise<void> {
    await Promise.all([this.#guests(), this.#haRulesAndArming()]);
    await this.#variants();
    await this.#replication();
    await this.#backupJobs();
    await this.#restores();
    await this.#protection();
    await this.#drill();
    await this.#downloads();
    await this.#upload();
    await this.#volumes();
    await this.#interruptions();
    await this.#haGroups();
    await this.#consoles();
    await this.#rollingUpdate();
    await this.#maintenance();
    await this.#nodes();
  }

  async #upload(): Promise<void> {
    const request = { cluster: 'lab', storage: 'local', node: 'pve1', filename: 'uploaded.iso' };
    const { state, message } = await uploadTo(
      this.#service.urls[0] ?? '',
      people.mira,
      patternFile(100),
      request,
    );
    assert.equal(state, 'succeeded', String(message));
  }

  async #guests(): Promise<void> {
    for (const [name, sent] of Object.entries(guestCallCases(this.#service))) {
      const vmid = this.#nextVmid++;
      await sent.prepare(vmid);
      await this.#complete(sent.changeRequest(vmid), name);
    }
  }

  /** Options and guest types that change the call. */
  async #variants(): Promise<void> {
    for (const kind of ['qemu', 'lxc'] as const) {
      const source = this.#put({ type: kind, template: true });
      const payload = {
        vmid: this.#nextVmid++,
        node: 'pve1',
        name: 'base',
        template_vmid: source,
        make_template: true,
      };
      await this.#complete(applyRequest(this.#service, { op: 'create', kind, payload }), 'make_template');
    }
    const template = this.#put({ template: true });
    const vmid = this.#put({ storage: 'local-zfs' });
    const container = this.#put({ type: 'lxc' });
    worldOf(this.#service, 'lab').guests.get(container)?.pending.set('swap', '1');
    await this.#operate('lab', [
      { operation: 'clone', vmid: template, options: { name: 'linked', linked: true } },
      {
        operation: 'backup',
        vmid,
        options: { storage: 'nas', mode: 'stop', protected: true, at_limit: 'exceed' },
      },
      { operation: 'migrate', vmid, options: { target: 'pve2' } },
      { operation: 'move_disk', vmid, options: { disk: 'scsi0', storage: 'nas', keep_original: true } },
      {
        operation: 'snapshot',
        vmid: 103,
        options: { name: 'audit', description: 'text', with_memory: true },
      },
      { operation: 'revert', vmid: container, options: { settings: ['swap'] } },
      { operation: 'grow_disk', vmid, options: { disk: 'scsi0', size: '100' } },
      { operation: 'grow_disk', vmid: container, options: { disk: 'rootfs', size: '100' } },
      { operation: 'configure', vmid, options: { nics: [{ key: 'net0', tag: 30 }] } },
      ...(['qemu', 'lxc'] as const).map(
        (type): OperationStep => ({
          operation: 'migrate',
          vmid: this.#put({ type, storage: 'local-zfs', status: 'stopped' }),
          options: { target: 'pve2', storage: 'local-zfs' },
        }),
      ),
      { operation: 'set_boot', vmid: this.#put({ onboot: true }), options: { start_at_boot: false } },
      { operation: 'set_pool', vmid, options: { pool: 'tools' } },
      { operation: 'set_pool', vmid, options: { pool: '(none)' } },
    ]);
    await this.#complete(
      applyRequest(this.#service, { op: 'delete', kind: 'qemu', payload: { vmid } }),
      'delete',
    );
  }

  async #backupJobs(): Promise<void> {
    const world = worldOf(this.#service, 'lab');
    const first = this.#put({});
    const second = this.#put({});
    const options = { job: 'audit' };
    world.backupJobs = [];
    await this.#operate('lab', [
      {
        operation: 'create_backup_job',
        vmid: first,
        options: { ...options, storage: 'nas', schedule: '02:00' },
      },
      { operation: 'add_to_backup_job', vmid: second, options },
      { operation: 'backup', vmid: first, options: { ...options, storage: 'nas' } },
      { operation: 'remove_from_backup_job', vmid: second, options },
    ]);
    world.backupJobs = world.backupJobs.map((job) => ({ ...job, isDisabled: true }));
    await this.#operate('lab', [{ operation: 'enable_backup_job', vmid: first, options }]);
    world.backupJobs = world.backupJobs.map((job) => ({ ...job, vmids: [first, second], isDisabled: true }));
    await this.#operate('lab', [
      { operation: 'enable_backup_job', vmid: first, options: { ...options, without: String(second) } },
    ]);
    const body = { change: { ...options, retention: 'keep-last=2' } };
    const request = await approvedRequest(
      this.#service,
      { action: 'set_retention', ...options },
      { route: '/intent/deletion-requests/retention', body },
    );
    await this.#complete(request, 'set retention');
    await this.#operate('lab', [
      { operation: 'set_retention', node: 'pve1', options: { ...options, retention: 'keep-last=9' } },
    ]);
    for (const node of world.nodes.values()) node.backupRemove = 0;
    const pruning = { storage: 'nas', schedule: '04:00', retention: 'keep-last=2' };
    await this.#operate('lab', [{ operation: 'create_backup_job', vmid: this.#put({}), options: pruning }]);
  }

  async #protection(): Promise<void> {
    const vmid = this.#put({});
    const options = { storage: 'nas' };
    await this.#operate('lab', [{ operation: 'backup', vmid, options }]);
    const { guests, tasks } = worldOf(this.#service, 'lab');
    guests
      .get(vmid)
      ?.config.set('smbios1', 'uuid=00000000-0000-4000-8000-000000000001')
      .set('meta', 'ctime=1');
    tasks.clear();
    await this.#operate('lab', [{ operation: 'protect_backups', vmid, options }]);
  }

  async #replication(): Promise<void> {
    const vmid = this.#put({ storage: 'local-zfs' });
    const options = { target: 'pve2' };
    await this.#operate('lab', [
      { operation: 'replicate', vmid, options },
      { operation: 'schedule_replication', vmid, options: { ...options, schedule: '*/5' } },
      ...(
        [
          'disable_replication',
          'enable_replication',
          'sync_replication',
          'repair_replication',
          'remove_replication',
        ] as const
      ).map((operation) => ({ operation, vmid, options })),
      { operation: 'replicate', vmid, options },
    ]);
    for (const action of ['repair_replication', 'remove_replication']) {
      const target = { action, vmid, node: 'pve1', kind: 'qemu' };
      await this.#complete(
        await approvedRequest(this.#service, target, { body: { ...target, ...options } }),
        action,
      );
    }
  }

  #downloads(): Promise<void> {
    const node = 'pve1';
    const storage = 'local';
    const url = 'https://images.example/a.iso';
    const checksum = createHash('sha512').update(url).digest('hex');
    return this.#operate('lab', [
      { operation: 'ensure_pool', node, options: { pool: 'empty' } },
      { operation: 'download_image', node, options: { storage, filename: 'a.qcow2', url, checksum } },
      {
        operation: 'download_iso',
        node,
        options: { storage, filename: 'a.iso', url, checksum, compression: 'gz' },
      },
      { operation: 'download_template', node, options: { storage, filename: templateCatalog[0]?.template } },
    ]);
  }

  async #volumes(): Promise<void> {
    const body = { storage: 'local', node: 'pve1', volumes: ['local:iso/a.iso'] };
    const request = await approvedRequest(
      this.#service,
      { action: 'delete_volumes', storage: 'local' },
      { route: '/intent/deletion-requests/volumes', body },
    );
    await this.#complete(request, 'delete volumes');
  }

  async #restores(): Promise<void> {
    for (const kind of ['qemu', 'lxc'] as const) {
      const backup = putBackup(worldOf(this.#service, 'lab'), this.#put({ type: kind, status: 'stopped' }));
      const options = { backup, storage: 'nas', disconnect_network: true };
      await this.#operate('lab', [{ operation: 'restore', vmid: this.#nextVmid++, node: 'pve1', options }]);
      await this.#operate('lab', [
        { operation: 'test_restore', vmid: this.#nextVmid++, node: 'pve1', options: { backup } },
      ]);
    }
  }

  async #drill(): Promise<void> {
    const steps = (['qemu', 'lxc'] as const).map((type): OperationStep => {
      const backup = putBackup(worldOf(this.#service, 'lab'), this.#put({ type, status: 'stopped' }));
      const options = { backup, drill: { start: true, order: 0, delay_seconds: 0 } };
      return { operation: 'test_restore', vmid: this.#nextVmid++, node: 'pve1', options };
    });
    await this.#complete(runRequest(this.#service, steps), 'drill');
    const action = 'delete_copies';
    const { body } = await this.#service.request('tom', 'GET', `/intent/deletion-requests?action=${action}`);
    const [{ id, name }] = body.requests as unknown as [{ id: number; name: string }];
    await this.#complete(await approveRequest(this.#service, id, { action, drill: name }), action);
  }

  /** Stops a guest during its shutdown, and cancels a backup. */
  async #interruptions(): Promise<void> {
    const hasTask = (type: string, vmid: number): boolean =>
      [...worldOf(this.#service, 'lab').tasks.all].some(
        (task) => task.type === type && task.id === `${vmid}`,
      );
    const beginSlowly = async (type: string, step: OperationStep & { vmid: number }): Promise<string> => {
      await this.#service.admin('/tasks/fault', { kind: 'slow', type, vmid: step.vmid, factor: 10_000 });
      const uuid = randomUUID();
      await this.#service.request('mira', 'POST', '/operate', {
        run_uuid: uuid,
        cluster: 'lab',
        steps: [toWireStep(step)],
      });
      await until(() => hasTask(type, step.vmid));
      return uuid;
    };
    const vmid = this.#put({});
    await beginSlowly('qmshutdown', { operation: 'shutdown', vmid });
    await this.#operate('lab', [{ operation: 'stop', vmid }]);
    const uuid = await beginSlowly('vzdump', {
      operation: 'backup',
      vmid: this.#put({}),
      options: { storage: 'nas' },
    });
    await this.#service.request('mira', 'POST', `/intent/runs/${uuid}/cancel`);
    await until(() => this.received.some(({ template }) => template.endsWith('/tasks/{upid}')));
  }

  #haGroups(): Promise<void> {
    const options = { nodes: [{ name: 'pve1' }] };
    return this.#operate('lab', [
      { operation: 'create_ha_group', name: 'audit', options: { ...options, restricted: true } },
      { operation: 'change_ha_group', name: 'audit', options },
      { operation: 'delete_ha_group', name: 'audit' },
    ]);
  }

  #haRulesAndArming(): Promise<void> {
    const { nodes, store } = worldOf(this.#service, 'prod');
    const bound = [...store.rules.values()].flatMap(({ resources }) => resources);
    const sid = [...store.resources.keys()].find((item) => !bound.includes(item));
    const options = {
      type: 'node-affinity',
      resources: [sid],
      nodes: [...nodes.keys()].map((name) => ({ name })),
    };
    return this.#operate('prod', [
      { operation: 'create_ha_rule', name: 'audit', options: { ...options, strict: true } },
      { operation: 'change_ha_rule', name: 'audit', options },
      { operation: 'delete_ha_rule', name: 'audit' },
      { operation: 'disarm_ha', options: { mode: 'freeze' } },
      { operation: 'arm_ha' },
    ]);
  }

  async #consoles(): Promise<void> {
    const prod = worldOf(this.#service, 'prod');
    const [node = ''] = prod.nodes.keys();
    putGuest(prod, { vmid: 700, node, storage: 'local', serial: true });
    putGuest(prod, { vmid: 701, node, storage: 'local', type: 'lxc' });
    for (const target of [{ vmid: 700 }, { vmid: 700, display: 'terminal' }, { vmid: 701 }, { node }]) {
      const { status, text } = await this.#service.request('mira', 'POST', '/consoles', {
        cluster: 'prod',
        ...target,
      });
      assert.equal(status, 200, text);
    }
  }

  /** Runs a rolling reboot of an empty node with Ceph. */
  async #rollingUpdate(): Promise<void> {
    const request = { cluster: 'rack', mode: 'reboot', nodes: ['rack-n02'] };
    const { body } = await this.#service.request('mira', 'POST', '/rolling-updates/preview', request);
    const start = { run_uuid: 'audit', cluster: 'rack', preview_id: body.preview_id };
    const { status, text } = await this.#service.request('mira', 'POST', '/rolling-updates', start);
    assert.equal(status, 202, text);
    await eventually(
      () => this.#service.request('mira', 'GET', '/rolling-updates/audit'),
      (run) => run.body.state === 'succeeded',
    );
  }

  async #maintenance(): Promise<void> {
    const rack = worldOf(this.#service, 'rack');
    const { vmid } = putGuest(rack, { vmid: this.#nextVmid++, node: 'rack-n01', storage: 'ceph-vm' });
    await this.#operate('rack', [{ operation: 'add_to_ha', vmid, options: { state: 'started' } }]);
    await until(() => rack.store.managerStatus?.node_status['rack-n03'] === 'online');
    for (const { packages } of rack.nodes.values())
      Object.assign(packages.byName.get('pve-manager') ?? {}, { installed: '9.3.1', candidate: '9.3.1' });
    for (const operation of ['enter_maintenance', 'leave_maintenance'] as const)
      await this.#operate('rack', [{ operation, node: 'rack-n03' }]);
  }

  async #nodes(): Promise<void> {
    const node = 'pve3';
    Object.assign(worldOf(this.#service, 'lab').nodes.get(node) ?? {}, { wakeOnLanMac: '02:00:00:00:00:03' });
    Object.assign(worldOf(this.#service, 'lab').nodes.get(node) ?? {}, { stoppedServices: ['cron'] });
    await this.#operate('lab', [{ operation: 'start_service', node, options: { service: 'cron' } }]);
    const [osd = assert.fail('no OSD')] = worldOf(this.#service, 'prod').ceph?.osds ?? [];
    osd.isStopped = true;
    await this.#operate('prod', [
      { operation: 'start_service', node: osd.node, options: { service: `osd.${osd.id}` } },
    ]);
    for (const operation of ['reboot_node', 'shut_down_node'] as const)
      await this.#operate('lab', [{ operation, node }]);
    const vmid = this.#put({ status: 'stopped' });
    await this.#operate('lab', [
      { operation: 'start_moved', vmid: this.#put({ status: 'stopped' }), options: { from: node } },
      { operation: 'add_to_ha', vmid, options: { state: 'ignored' } },
      { operation: 'unfreeze', vmid, options: { from: node, state: 'started' } },
      { operation: 'wake_node', node },
    ]);
  }

  #put(spec: Partial<Parameters<typeof putGuest>[1]>): number {
    return putGuest(worldOf(this.#service, 'lab'), { vmid: this.#nextVmid++, node: 'pve1', ...spec }).vmid;
  }

  /** Each step is a run of its own, so that its preview sees the result of the one before. */
  async #operate(cluster: string, steps: readonly OperationStep[]): Promise<void> {
    for (const step of steps)
      await this.#complete(runRequest(this.#service, [step], { cluster }), step.operation);
  }

  async #complete(changeRequest: ChangeRequest, name: string): Promise<void> {
    this.previews.push(...(await readPreviews(this.#service, changeRequest)));
    const { status, text } = await this.#service.request(
      changeRequest.person,
      'POST',
      changeRequest.route,
      changeRequest.body,
    );
    assert.ok(status < 300, `${name}: ${text}`);
    const results = await eventually(changeRequest.results, (results) => results !== null);
    for (const result of results ?? [])
      assert.match(result.status, /^(?:succeeded|delete-pending-approval)$/, `${name}: ${result.message}`);
    const {
      steps = [],
      diffs = [],
      action = 'destroy',
    } = changeRequest.body as { steps?: { verb: string }[]; diffs?: IntentDiff[]; action?: string };
    for (const { verb } of steps) this.performed.add(verb);
    for (const { op } of diffs) this.performed.add(op);
    if (changeRequest.route.endsWith('/execute')) this.performed.add(`approved ${action}`);
  }
}

describe('the write calls that Proxmox receives', () => {
  let service: IntentService;
  let exerciser: WriteExerciser;
  before(async function () {
    this.timeout(480_000);
    service = await startIntentService({ clusters: ['lab', 'prod'], hasRack: true });
    await enableWrites(service, ['lab', 'prod', 'rack']);
    exerciser = new WriteExerciser(service);
    await exerciser.run();
  });
  after(() => service.stop());

  it('are observed for every operation, every kind of plan and every action that needs approval', () => {
    assert.deepEqual(
      [...exerciser.performed].sort(),
      [...sendingOperations, ...intentOps, ...sendingActions.map((action) => `approved ${action}`)].sort(),
    );
  });

  it('follow a preview with the ranked findings of each change', () => {
    const ranks: readonly string[] = findingRanks;
    const mildestOf = (name: string) => {
      const worst: string[] = exerciser.previews.flatMap(([each, [first]]) =>
        each === name ? [first?.rank ?? 'none'] : [],
      );
      return worst.includes('none') ? 'none' : ranks.findLast((rank) => worst.includes(rank));
    };
    const names = [...exerciser.performed];
    assert.deepEqual(
      Object.fromEntries(names.map((name) => [name, mildestOf(name)])),
      Object.fromEntries(names.map((name) => [name, ordinaryRank(name)])),
    );
  });

  it('follow a preview of at most 40 words that fits a dialog', () => {
    const rows = [...groupBy(exerciser.previews, ([name]) => name)].map(([name, previews]) => {
      const sizes = previews.map(([, findings, vmid]) => {
        const review = {
          title: name,
          button: name,
          preview: toPreview(findings, { nowMs: Date.now(), vmids: vmid ? [vmid] : undefined }),
        };
        const text = summaryLines(review.preview);
        return { name, text, words: countWords(text), lines: countDialogLines(review) };
      });
      return sizes.reduce((longest, size) => (size.words > longest.words ? size : longest));
    });
    if (process.env.PROXBOX_PRINT_PREVIEWS)
      for (const { name, words, text } of rows) console.log(`${words}\t${name}\t${text.join(' | ')}`);
    assert.deepEqual(
      rows.filter(({ words, lines }) => words === 0 || words > 40 || lines > maxDialogLines),
      [],
    );
  });

  it('overwrite a guest only for the two approved restores', () => {
    assert.equal(exerciser.received.filter(({ params }) => 'force' in params).length, 2);
  });

  it('are exactly the audited routes', () => {
    assert.deepEqual([...new Set(exerciser.received.map(keyOf))].sort(), Object.keys(auditedCalls).sort());
  });

  it('never omit a parameter whose default deletes or overwrites something', () => {
    const omitted = exerciser.received.flatMap((write) =>
      missingParameters(auditedCalls[keyOf(write)] ?? {}, write.params, write.isHaGuest).map(
        (name) => `${keyOf(write)} ${name}`,
      ),
    );
    assert.deepEqual(omitted, []);
  });

  it('have only audited parameters', () => {
    const unaudited = exerciser.received.flatMap((write) =>
      Object.keys(write.params)
        .filter((name) => !maySend(auditedCalls[keyOf(write)] ?? {}, name))
        .map((name) => `${keyOf(write)} ${name}`),
    );
    assert.deepEqual(unaudited, []);
  });
});

describe('the audit of write calls', () => {
  it('has a verdict on every parameter that the simulator knows for an audited route', () => {
    const unreviewed = writeRoutes.flatMap((route) => {
      const audit = auditedCalls[keyOf(route)];
      if (audit === undefined) return [];
      const omitted = [...(audit.omits ?? []), ...Object.keys(audit.acceptedDefaults ?? {})];
      return Object.keys(route.rules)
        .filter((name) => !maySend(audit, name.replace('[n]', '0')) && !omitted.includes(name))
        .map((name) => `${keyOf(route)} ${name}`);
    });
    assert.deepEqual(unreviewed, []);
  });

  it('covers every path that the senders of operations and plans let through', async () => {
    const cluster = new FakeCluster();
    const values: Readonly<Record<string, string>> = { vmid: '105', sid: 'vm:105', upid: 'UPID:pve1' };
    const auditedPaths = Object.keys(auditedCalls).map((key) => key.split(' ')[1]);
    for (const { template } of writeRoutes.filter((route) => !auditedPaths.includes(route.template))) {
      const path = template.replace(/\{(\w+)\}/g, (_all, name: string) => values[name] ?? 'name');
      await Promise.allSettled(
        [
          () => sendOperationCall(cluster, { path, params: {} }),
          () => sendDelete(cluster, path),
          () => sendChange(cluster.api, { method: 'POST', path, params: {} }),
          () => sendChange(cluster.api, { method: 'PUT', path, params: {} }),
        ].map(async (send) => send()),
      );
    }
    // Operations on VMs share their path patterns with containers, for which they are refused earlier.
    assert.deepEqual(
      [...cluster.writes.map(({ path }) => path), ...cluster.destroys],
      ['/nodes/name/lxc/105/status/suspend', '/nodes/name/lxc/105/status/resume'],
    );
  });
});
