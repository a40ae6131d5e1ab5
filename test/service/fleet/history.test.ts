import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { documentToDiffs, intentDocumentSchema } from '../../../src/contract/intent/intentDocument.ts';
import { pollingEventName } from '../../../src/contract/model/fleetEvent.ts';
import { type History, type HistoryEntry, historySchema } from '../../../src/contract/model/history.ts';
import { writeSettingMessages } from '../../../src/ui/history/writeSettingMessages.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { runCommand } from '../../support/runCommand.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';

describe('GET /fleet/history', () => {
  let service: IntentService;
  const lab = () => service.simulator.world.cluster('lab').world;
  const vm = 150;
  const container = 251;

  const read = async (query: string, process = 0): Promise<History> => {
    const reply = await service.request('tom', 'GET', `/fleet/history?${query}`, undefined, process);
    assert.equal(reply.status, 200, reply.text);
    return parseResponse(historySchema, reply.body);
  };
  /** Polls both aggregators until an entry matches. The test timeout ends it otherwise. */
  const waitFor = async (
    vmid: number,
    isMatch: (entry: HistoryEntry) => boolean,
  ): Promise<HistoryEntry[]> => {
    for (;;) {
      await read(`vmid=${vmid}`, 1);
      const matches = (await read(`vmid=${vmid}`)).events.filter(isMatch);
      if (matches.length > 0) return matches;
      await sleep(250);
    }
  };
  const changes = (key: string) => (entry: HistoryEntry) =>
    entry.settings?.some((row) => row.key === key) === true;
  /** Changes a guest as another user of Proxmox would. */
  const edit = (vmid: number, key: string, value: string, user: string | null): void => {
    lab().guests.get(vmid)?.config.set(key, value);
    if (user !== null)
      lab().tasks.writeLog({ node: 'pve1', user }, `update VM ${vmid}: -${key} ${value}`, Date.now());
  };

  before(async () => {
    service = await startIntentService({ processes: 2 });
    await enableWrites(service);
    const store = service.opened[0]?.history.store ?? assert.fail();
    for (const vmid of [vm, container])
      while ((await store.baseline('lab', vmid)) === null) await read(`vmid=${vmid}`);
  });
  after(() => service.stop());

  it('names the user of a change in Proxmox once, with both values, and no user for a container', async () => {
    const before = [vm, container].map((vmid) => lab().guests.get(vmid)?.config.get('memory'));
    edit(vm, 'memory', '3072', 'dba@pve');
    edit(container, 'memory', '768', null);
    const entries = [
      ...(await waitFor(vm, changes('memory'))),
      ...(await waitFor(container, changes('memory'))),
    ];
    assert.deepEqual(
      entries.map(({ user, actor, settings, result }) => [user, actor, settings, result]),
      [
        ['dba@pve', undefined, [{ key: 'memory', before: before[0], after: '3072' }], 'succeeded'],
        [null, undefined, [{ key: 'memory', before: before[1], after: '768' }], 'succeeded'],
      ],
    );
    assert.deepEqual((await read('person=dba@pve')).events, entries.slice(0, 1));
    assert.ok(!(await service.request('tom', 'GET', '/fleet/events')).text.includes('dba@pve'));
  });

  it('lists a change through an aggregator once, under its user, and stores no secret', async () => {
    const diffs = [
      { op: 'update', kind: 'qemu', payload: { vmid: vm, cores: 3 } },
      { op: 'update', kind: 'lxc', payload: { vmid: container, cores: 3 } },
    ];
    await service.request('mira', 'POST', '/intent/apply?cluster=lab', { run_uuid: randomUUID(), diffs });
    edit(vm, 'args', '-object secret,id=key,data=hunter2x --password hunter2x', 'root@pam');
    edit(container, 'description', 'password=hunter2x', null);
    await waitFor(vm, changes('args'));
    await waitFor(container, changes('description'));
    const { events } = await read('');
    assert.deepEqual(
      events
        .filter(changes('cores'))
        .map(({ vmid, actor, user }) => [vmid, actor, user?.split('!')[0]])
        .sort(),
      [vm, container].map((vmid) => [vmid, 'mira', 'root@pam']).sort(),
    );
    const stored = await service.opened[0]?.history.store.baseline('lab', vm);
    const csv = await fetch(`${service.urls[0]}/fleet/history/export?format=csv`, {
      headers: { 'x-proxbox-api-key': people.tom },
    }).then((reply) => reply.text());
    assert.match(csv, /,"mira",/);
    assert.doesNotMatch(JSON.stringify([events, stored, csv]), /hunter2x/);
  });

  it('credits the tag of a deletion request to the requester, and not to the token', async () => {
    const node = lab().store.guestNodes.get(vm);
    const request = { cluster: 'lab', vmid: vm, kind: 'qemu', node, action: 'destroy', reason: 'Unused' };
    await service.request('mira', 'POST', '/intent/deletion-requests', request);
    edit(vm, 'sockets', '2', 'dba@pve');
    await waitFor(vm, changes('sockets'));
    assert.deepEqual(
      (await read(`vmid=${vm}`)).events.filter(changes('tags')).map(({ actor }) => actor),
      ['mira'],
    );
  });

  it('lists an operation as its task, under the user who ran it', async () => {
    const steps = [{ verb: 'snapshot', vmid: 103, options: { name: 'history' } }];
    await service.request('mira', 'POST', '/operate', { run_uuid: randomUUID(), cluster: 'lab', steps });
    await service.opened[0]?.waitForRuns();
    const task = [...lab().tasks.all].findLast(({ type }) => type === 'qmsnapshot') ?? assert.fail();
    const { upid, type, node, user, starttime, status = null } = task;
    const times = { startMs: starttime * 1000, endMs: starttime * 1000 };
    await service.opened[0]?.history.store.saveTasks('lab', [
      { upid, type, node, user, status, vmid: 103, ...times },
    ]);
    const { events } = await read('vmid=103&person=mira');
    assert.deepEqual(
      events.map(({ kind, detail }) => [kind, detail]),
      [['task', 'qmsnapshot']],
    );
  });

  it('finds failed tasks from before the recording, and pages through equal times without a gap', async () => {
    const atMs = Date.now() - 3 * 86_400_000;
    for (let count = 0; count < 5; count += 1)
      lab().tasks.finish(lab().tasks.start('pve2', 'vzdump', '101', atMs), atMs, 'job errors');
    const query = `failed=true&vmid=101&until=${atMs}`;
    const all = await read(query);
    assert.deepEqual([all.events.length, all.gaps], [5, []]);
    const paged: HistoryEntry[] = [];
    for (let next: string | null = ''; next !== null; ) {
      const page: History = await read(`${query}&limit=2${next && `&before=${next}`}`);
      paged.push(...page.events);
      next = page.next;
    }
    assert.deepEqual(paged, all.events);
  });

  it('prints the creation of a clone, the values of other actions, and the gap before the recording', async () => {
    const template =
      [...lab().guests.values()].find((guest) => guest.template && guest.type === 'qemu') ?? assert.fail();
    const node = lab().store.guestNodes.get(template.vmid);
    const guest = {
      op: 'ensure',
      kind: 'qemu',
      vmid: 7100,
      name: 'copy',
      node,
      template_vmid: template.vmid,
      ha: { state: 'started' },
    };
    const diffs = documentToDiffs(
      intentDocumentSchema.parse({ version: 1, cluster: 'lab', guests: [guest] }),
    );
    const run = await service.request('mira', 'POST', '/intent/apply?cluster=lab', {
      run_uuid: randomUUID(),
      diffs,
    });
    assert.equal(run.body.overall, 'succeeded', run.text);
    const update = await service.request('mira', 'POST', '/intent/apply?cluster=lab', {
      run_uuid: randomUUID(),
      diffs: [{ op: 'update', kind: 'qemu', payload: { vmid: 7100, cores: 3, allow_pending: true } }],
    });
    assert.equal(update.body.overall, 'succeeded', update.text);
    const environment = { PROXBOX_API_KEY: people.tom };
    // The names come from the guest list, which has the clone after the next poll.
    const { code, stdout, stderr } = await eventually(
      () => runCommand(['history', '--url', service.urls[0] ?? ''], environment, runOperatorCommandLine),
      (output) => output.stdout.includes('7100 (copy)'),
    );
    assert.match(stdout, /mira.*7100 \(copy\).*Create +Succeeded/);
    assert.match(stdout, /mira.*7100.*Add to HA: state set to started/);
    assert.ok(stdout.includes(`${writeSettingMessages.clusterWriteAccess({ cluster: 'lab' })} off → on`));
    assert.doesNotMatch(stdout, /allow_writes|netbox_to_proxmox/);
    assert.match(stdout, /cores . → 3 +Saved as pending/);
    assert.match(stderr, /records begin/);
    assert.equal(code, 0);
  });

  it('reports a pause in any range, but exits with 5 only for a range that the user names', async () => {
    const history = async (...flags: string[]) => {
      const { code, stdout } = await runCommand(
        ['history', '--json', '--url', service.urls[0] ?? '', ...flags],
        { PROXBOX_API_KEY: people.tom },
        runOperatorCommandLine,
      );
      return { code, gaps: JSON.parse(stdout).gaps.length };
    };
    assert.deepEqual(await history(), { code: 0, gaps: 0 });
    assert.deepEqual(await history('--to', '2020-01-01'), { code: 5, gaps: 1 });
    const atMs = Date.now();
    const change = {
      kind: pollingEventName,
      subject: pollingEventName,
      node: null,
      vmid: null,
      name: null,
      detail: null,
      isSilent: false,
      afterMs: atMs - 3_600_000,
    } as const;
    await service.opened[0]?.history.store.apply('lab', [
      { ...change, state: 'paused', atMs },
      { ...change, state: 'read', atMs: atMs + 1 },
    ]);
    assert.deepEqual(await history(), { code: 0, gaps: 1 });
    assert.deepEqual(await history('--from', '2020-01-01'), { code: 5, gaps: 2 });
  });

  it('rejects invalid filters and unknown clusters', async () => {
    for (const query of ['vmid=1,x', 'kind=other', 'before=1', 'person=', 'failed=yes'])
      assert.equal((await service.request('tom', 'GET', `/fleet/history?${query}`)).status, 422, query);
    assert.equal((await service.request('tom', 'GET', '/fleet/history?cluster=nowhere')).status, 404);
  });
});
