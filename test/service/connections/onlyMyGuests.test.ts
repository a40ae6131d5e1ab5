import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { parse } from 'yaml';
import { preflightMessages } from '../../../src/aggregator/changes/checks/feasibility/preflightMessages.ts';
import { approvalRequestMessages } from '../../../src/aggregator/changes/workflows/approvals/approvalRequestMessages.ts';
import { resolveConfig } from '../../../src/aggregator/config/config.ts';
import { parseConfig } from '../../../src/aggregator/config/parseConfig.ts';
import { checkCluster } from '../../../src/cli/check/checkCluster.ts';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { attentionRoutes } from '../../../src/contract/alarms/attentionRoutes.ts';
import { queryRoutes } from '../../../src/contract/fleet/queryRoutes.ts';
import { documentToDiffs, intentDocumentSchema } from '../../../src/contract/intent/intentDocument.ts';
import { summaryMessages } from '../../../src/domain/summary/summaryMessages.ts';
import { alarmViewMessages } from '../../../src/ui/alarms/alarmViewMessages.ts';
import { missingPrivilegeBanners } from '../../../src/ui/banners/dataBanners.ts';
import { creationMessages } from '../../../src/ui/drafts/creationMessages.ts';
import { membershipFields } from '../../../src/ui/drafts/sharedFields.ts';
import { createGuest } from '../../../src/ui/flows/drafts/createGuest.ts';
import { formTarget, readMembershipChoices } from '../../../src/ui/flows/forms/formTarget.ts';
import { reviewToken } from '../../../src/ui/flows/intent/reviewToken.ts';
import { navigationDestinations } from '../../../src/ui/flows/navigation.ts';
import { createPage } from '../../../src/ui/flows/pageKinds.ts';
import { FormFields } from '../../../src/ui/forms/formFields.ts';
import type { Host } from '../../../src/ui/host/host.ts';
import { rowMenu, submenus } from '../../../src/ui/host/menus/rowMenus.ts';
import { paletteContext } from '../../../src/ui/palette/paletteContext.ts';
import { problemListMessages } from '../../../src/ui/problems/problemListMessages.ts';
import { createFleetTree } from '../../../src/ui/tree/fleetTree.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { commandsInPalette } from '../../support/manifestMenus.ts';
import { putGuest } from '../../support/putGuest.ts';
import { runCommand } from '../../support/runCommand.ts';
import { onlyConnection, openModel } from '../../unit/ui/support.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';
import { approvedRequest, type ChangeRequest, runRequest, worldOf } from '../operations/proxmoxCallCases.ts';

const clusterId = 'cluster:main.lab';
const unmonitored = summaryMessages.onlyGuestsMonitored({ cluster: 'lab' });
const privileges = [
  'Pool.Audit',
  'VM.Allocate',
  'VM.Audit',
  'VM.Console',
  'VM.PowerMgmt',
  'VM.Snapshot',
  'VM.Config.Options',
  'VM.Config.Memory',
];

describe('a connection for only my guests', () => {
  let service: IntentService;
  let flows: FlowHarness;
  let endpoint: object;
  const clockOffsetsMs = [0];
  before(async () => {
    service = await startIntentService({
      clockOffsetsMs,
      async prepareLimitedToken(simulator) {
        const { world } = simulator.world.cluster('lab');
        world.pools.set('dev', '');
        putGuest(world, { vmid: 700, node: 'pve1', pool: 'dev' });
        putGuest(world, { vmid: 701, node: 'pve1', pool: 'dev', status: 'stopped' });
        putGuest(world, { vmid: 702, node: 'pve3', pool: 'dev' });
        putGuest(world, { vmid: 703, node: 'pve2', pool: 'dev', ha: { state: 'started' } });
        const token = { id: 'dev@pve!editor', secret: randomUUID() };
        await fetch(`${simulator.admin.url}/clusters/lab/tokens`, {
          method: 'POST',
          headers: { authorization: `Bearer ${simulator.admin.token}` },
          body: JSON.stringify({ action: 'set', ...token, permissions: [{ path: '/pool/dev', privileges }] }),
        });
        const { url, fingerprint } = simulator.clusters.find(({ name }) => name === 'lab') ?? assert.fail();
        endpoint = { url, fingerprint, token: `${token.id}=${token.secret}` };
        return `${token.id}=${token.secret}`;
      },
    });
    await enableWrites(service);
    flows = await openFlows(service, 'proxmox');
    await flows.until(() => flows.context.model.guest('guest:main.lab/700')?.status === 'running');
  });
  after(async () => {
    flows.dispose();
    await service.stop();
  });

  const alarmKinds = () => flows.context.model.alarms.forCluster(clusterId).map(({ kind }) => kind);
  const states = async () => {
    const { guests } = await flows.server.intent.call(queryRoutes.guestStates, { query: {} });
    return Object.fromEntries(guests.map(({ vmid, state }) => [vmid, state]));
  };
  async function complete({ person, route, body, results }: ChangeRequest): Promise<void> {
    const { status, text } = await service.request(person, 'POST', route, body);
    assert.ok(status < 300, text);
    for (const { outcome, message } of (await eventually(results, Boolean)) ?? [])
      assert.equal(outcome, 'done', message ?? '');
  }

  it('shows the guests without a warning, and nothing of the cluster', async () => {
    const { call } = flows.server.intent;
    assert.deepEqual(await states(), { 700: 'running', 701: 'stopped', 702: 'running', 703: 'running' });
    const [summary] = (await call(queryRoutes.summary, { query: {} })).clusters;
    assert.partialDeepStrictEqual(summary, { error: null, nodes: null });
    assert.deepEqual(alarmKinds(), []);
    const { items, notChecked } = await eventually(
      () => call(attentionRoutes.attention, { query: {} }),
      ({ isLoading }) => !isLoading,
    );
    assert.deepEqual([...items, ...notChecked], []);
    const pages = [
      createPage(flows.context, 'proxbox.overview', ''),
      createPage(flows.context, 'proxbox.guest', 'guest:main.lab/700'),
    ];
    for (const page of pages) {
      const content = JSON.stringify(page?.build(Date.now()));
      page?.dispose();
      assert.doesNotMatch(content, /"tone":"(?:warn|fail)"|quorum\b|Sys\.Audit|noBackup|node:main/i);
    }
  });

  it('starts a guest without a question, takes a snapshot and rolls back', async () => {
    assert.deepEqual(await flows.run('guest.start', 'guest:main.lab/701'), []);
    assert.equal(service.guest(701)?.status, 'running');
    await complete(runRequest(service, [{ operation: 'snapshot', vmid: 701, options: { name: 'before' } }]));
    await complete(
      await approvedRequest(service, {
        action: 'rollback',
        accept_risks: ['unchecked'],
        vmid: 701,
        kind: 'qemu',
        node: 'pve1',
        snapshot: 'before',
      }),
    );
  });

  for (const [operation, status] of [
    ['shutdown', 'stopped'],
    ['start', 'running'],
    ['reboot', 'running'],
    ['snapshot', 'running'],
    ['stop', 'stopped'],
  ] as const)
    it(`completes a ${operation} of a guest that HA manages`, async () => {
      const options = operation === 'snapshot' ? { name: 'before' } : {};
      await complete(runRequest(service, [{ operation, vmid: 703, options }]));
      assert.equal(service.guest(703)?.status, status);
    });

  it('rolls back a guest that HA manages', async () => {
    await complete(
      await approvedRequest(service, {
        action: 'rollback',
        accept_risks: ['unchecked'],
        vmid: 703,
        kind: 'qemu',
        node: 'pve2',
        snapshot: 'before',
      }),
    );
  });

  it('offers no pages or commands about nodes, storages and backups', () => {
    const types = navigationDestinations(flows.context).map(({ type }) => type);
    for (const type of ['proxbox.backups', 'proxbox.capacity', 'proxbox.updates'] as const) {
      assert.ok(!types.includes(type));
      const page = createPage(flows.context, type, '');
      const content = page?.build(Date.now());
      page?.dispose();
      assert.equal(content?.summary, '');
      assert.deepEqual(
        content?.blocks.map(({ id }) => id),
        [`notMonitored.${clusterId}`],
      );
    }
    const commands = commandsInPalette({
      'proxbox.hasConnections': true,
      'proxbox.supportsChanges': true,
      ...paletteContext(flows.context.model, Date.now()),
    });
    assert.ok(commands.includes('proxbox.guest.start'));
    assert.doesNotMatch(commands.join(), /node|whatIf|showBackups|showUpdates|capacity|createVm/i);
  });

  for (const command of ['backups', 'nodes', 'storages'])
    it(`says why proxbox ${command} lists nothing`, async () => {
      const environment = { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.mira };
      const { code, stdout, stderr } = await runCommand([command], environment, runOperatorCommandLine);
      assert.deepEqual([code, stdout.trim(), stderr.trim()], [exitCodes.unknown, '', unmonitored]);
    });

  it('names the omitted cluster in the backup report', async () => {
    let report = '';
    const host: Host = {
      ...flows.context.host,
      async saveFile({ read, formats }) {
        report = await read(formats[0]);
        return undefined;
      },
    };
    const page = createPage({ ...flows.context, host }, 'proxbox.backups', '');
    await page?.handle({ kind: 'input', name: 'html', value: '' });
    page?.dispose();
    assert.ok(report.includes(unmonitored));
  });

  it("offers nothing in the cluster's menu that needs its nodes or storages", () => {
    const tree = createFleetTree(flows.context.model, flows.context.clock);
    const contextValue = tree.row(clusterId)?.contextValue ?? '';
    tree.dispose();
    const ids = [...rowMenu, ...Object.values(submenus).flatMap(({ items }) => items)]
      .filter((item) => item.tree !== undefined && new RegExp(item.tree.pattern).test(contextValue))
      .map(({ id }) => id);
    assert.ok(ids.includes('showGuests'));
    assert.doesNotMatch(ids.join(), /create|download|whatIf|backup|update|capacity|ha\./i);
  });

  it('says what a new guest needs, instead of opening the form', async () => {
    await assert.rejects(createGuest(flows.context, 'qemu', clusterId), {
      message: creationMessages.noStorageAccess({ cluster: 'lab' }),
    });
  });

  it('gives no all-clear while another server has not responded', async () => {
    const { model } = flows.context;
    const { connections } = model;
    const page = createPage(flows.context, 'proxbox.overview', '');
    const shows = (sentence: string) => JSON.stringify(page?.build(Date.now())).includes(sentence);
    try {
      page?.setVisible?.(true);
      await flows.until(() => shows(problemListMessages.nothing()));
      assert.ok(shows(problemListMessages.notMonitored()));
      const other = openModel({ office: null });
      onlyConnection(other).setState({ kind: 'connecting', sinceMs: Date.now() });
      model.setConnections([...connections, ...other.model.connections]);
      assert.ok(shows(alarmViewMessages.incomplete()) && !shows(problemListMessages.nothing()));
    } finally {
      page?.dispose();
      model.setConnections(connections);
    }
  });

  it('enables write access without asking for privileges on the cluster', async () => {
    const entry = flows.context.model.clusterEntry(clusterId);
    assert.ok(entry);
    assert.equal(await reviewToken(flows.context, entry), 'accepted');
  });

  it('opens a console', async () => {
    const session = await flows.server.consoles.open({ cluster: 'lab', vmid: 700 });
    const bytes = await new Promise<Uint8Array>((onBytes, onEnd) => session.listen({ onBytes, onEnd }));
    session.close();
    assert.ok(bytes.length > 0);
  });

  it('exports and applies a document', async () => {
    const { intent } = flows.server;
    const document = parse(await intent.exportDocument('lab', {}));
    document.guests[0].name = 'renamed';
    const diffs = documentToDiffs(intentDocumentSchema.parse(document));
    const plan = await intent.plan('lab', diffs);
    assert.deepEqual(plan.blockers, []);
    assert.deepEqual(
      plan.verdicts.filter(({ verdict }) => verdict !== 'permitted'),
      [],
    );
    await intent.apply('lab', { runUuid: 'rename', planHash: plan.plan_hash ?? '', diffs });
    await flows.until(() => worldOf(service, 'lab').guests.get(700)?.name === 'renamed');
  });

  it('preselects the pool of a new guest', async () => {
    const choices = await readMembershipChoices(formTarget(flows.context, clusterId) ?? assert.fail());
    assert.equal(membershipFields(new FormFields({ presets: {}, edits: {} }), choices).pool, 'dev');
  });

  it('plans a new guest only in the pool', async () => {
    const plan = (settings: object) => {
      const guest = { op: 'create', kind: 'qemu', vmid: 750, name: 'new', node: 'pve1', ...settings };
      const diffs = documentToDiffs(
        intentDocumentSchema.parse({ version: 1, cluster: 'lab', guests: [guest] }),
      );
      return flows.server.intent.plan('lab', diffs);
    };
    assert.partialDeepStrictEqual((await plan({})).verdicts, [
      { verdict: 'blocked', message: preflightMessages.poolRequired({ pools: 'dev' }) },
    ]);
    assert.deepEqual(
      (await plan({ pool: 'dev', cpu_type: 'host' })).verdicts.filter(
        ({ verdict }) => verdict !== 'permitted',
      ),
      [],
    );
  });

  const checkReboot = async (vmid: number): Promise<string> =>
    (
      await service.request('mira', 'POST', '/operate/check', {
        cluster: 'lab',
        steps: [{ verb: 'reboot', vmid, options: {} }],
      })
    ).text;

  it('does not report a hidden bridge as missing', async () => {
    const text = await checkReboot(700);
    assert.match(text, /"verdict":"ready"/);
    assert.doesNotMatch(text, /vmbr0/);
  });

  for (const [settings, privilege] of [
    [{ nics: [{ bridge: 'vmbr0', tag: 20 }] }, /SDN\.Use/],
    [{ disks: [{ key: 'scsi1', storage: 'local-zfs', size_gib: 1 }] }, /Datastore\.Audit/],
  ] as const)
    it(`names the privilege that a change of ${Object.keys(settings)} needs`, async () => {
      const guests = [{ op: 'update', kind: 'qemu', vmid: 700, node: 'pve1', ...settings }];
      const diffs = documentToDiffs(intentDocumentSchema.parse({ version: 1, cluster: 'lab', guests }));
      assert.match(JSON.stringify(await flows.server.intent.plan('lab', diffs)), privilege);
    });

  it('passes the configuration check', async () => {
    const { clusters } = resolveConfig(
      parseConfig({ clusters: [{ name: 'lab', onlyMyGuests: true, endpoints: [endpoint] }] }),
      {},
    );
    const results = await checkCluster(clusters[0] ?? assert.fail(), 10_000, true);
    assert.deepEqual(
      results.map(({ state }) => state),
      ['ok', 'ok'],
    );
  });

  it('does not show a guest on an offline node as running', async () => {
    await service.admin('/nodes/pve3/power', { on: false });
    await eventually(states, (found) => found[702] === 'unknown');
  });

  it('raises an alarm when the token loses a guest', async () => {
    const world = worldOf(service, 'lab');
    Object.assign(world.guests.get(700) ?? {}, { pool: null });
    world.revision += 1;
    await flows.until(() => alarmKinds().includes('accessReduced'));
    const attention = await flows.server.intent.call(attentionRoutes.attention, { query: {} });
    assert.match(JSON.stringify(attention.notChecked), /VM\.Audit/);
    const entry = flows.context.model.clusterEntry(clusterId) ?? assert.fail();
    const advice = [
      attention.notChecked,
      missingPrivilegeBanners(entry),
      flows.context.model.alarms.forCluster(clusterId),
    ];
    assert.doesNotMatch(JSON.stringify(advice), /\/vms|PVEAuditor/);
  });

  describe('with an approved deletion', () => {
    const target = { vmid: 703, kind: 'qemu', node: 'pve2' };
    let execution: ChangeRequest;
    let id: number;
    before(async () => {
      execution = await approvedRequest(service, {
        ...target,
        action: 'destroy',
        accept_risks: ['unchecked'],
      });
      id = Number(execution.route.split('/').at(-2));
    });

    it('does not report hidden backups as absent', async () => {
      assert.equal((await flows.server.intent.compareRequest(id)).last_backup?.state, 'unknown');
    });

    it('returns to pending after two minutes, and runs after a new approval', async () => {
      const { intent } = flows.server;
      const { expires_at, approved_at } = await intent.approvalRequest(id);
      assert.equal(Math.round((expires_at ?? 0) - (approved_at ?? 0)), 120);
      clockOffsetsMs[0] = 120_000;
      const { text } = await service.request('tom', 'POST', execution.route, target);
      assert.ok(text.includes(approvalRequestMessages.approvalWindow()), text);
      assert.equal((await intent.approvalRequest(id)).state, 'pending');
      assert.equal(service.deleteRequestCount(), 0);
      await service.request('tom', 'POST', execution.route.replace('execute', 'approve'), execution.body);
      await complete(execution);
    });
  });

  describe('with most nodes offline', () => {
    it('refuses a reboot, after which the guest could not start', async () => {
      putGuest(worldOf(service, 'lab'), { vmid: 704, node: 'pve1', pool: 'dev' });
      for (const node of ['pve2', 'pve3']) await service.admin(`/nodes/${node}/power`, { on: false });
      await eventually(
        () => checkReboot(704),
        (text) => text.includes('no_quorum'),
      );
    });
  });
});
