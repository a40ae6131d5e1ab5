import assert from 'node:assert/strict';
import { consequenceMessages } from '../../../src/aggregator/changes/checks/consequences/consequenceMessages.ts';
import { approvedActionMessages } from '../../../src/aggregator/changes/workflows/approvals/actions/approvedActionMessages.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import {
  approvalRequestSchema,
  requestComparisonSchema,
} from '../../../src/contract/intent/approvalRequest.ts';
import { documentToDiffs, intentDocumentSchema } from '../../../src/contract/intent/intentDocument.ts';
import { planReplySchema } from '../../../src/contract/intent/plan.ts';
import { moveGuest } from '../../../src/simulator/world/model.ts';
import { seedReplicas } from '../../../src/simulator/world/replication.ts';
import { requestStateMessages } from '../../../src/ui/changes/requestStateMessages.ts';
import { openFlows } from '../../support/flows/flowHarness.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import { runCommand } from '../../support/runCommand.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';

const job = { job: '700-0', id: '700-0', target: 'px-05' };

describe('approval requests for a replicated guest', () => {
  let service: IntentService;
  beforeEach(async () => {
    service = await startIntentService({ clusters: ['lab', 'prod'] });
    await enableWrites(service, ['prod']);
  });
  afterEach(() => service.stop());

  const world = () => service.simulator.world.cluster('prod').world;

  function putReplicated(type: 'qemu' | 'lxc') {
    const guest = putGuest(world(), {
      vmid: 700,
      type,
      node: 'px-04',
      storage: 'local-zfs',
      status: 'stopped',
    });
    const nowSeconds = Math.floor(Date.now() / 1000);
    world().replications.push({
      guest: 700,
      target: job.target,
      lastSync: nowSeconds - 60,
      failCount: 0,
      isDisabled: true,
    });
    seedReplicas(world());
    guest.snapshots.set('recent', {
      takenAtSeconds: nowSeconds - 30,
      description: '',
      includesMemory: false,
      parent: null,
      config: new Map(guest.config),
    });
    return guest;
  }

  /** Requests, approves and executes an action. Returns the effects that the approver saw, and the result. */
  async function execute(fields: object, afterApproval = () => {}, options: object = {}) {
    const send = async (person: 'mira' | 'tom', route: string, body?: object) => {
      const reply = await service.request(
        person,
        body ? 'POST' : 'GET',
        `/intent/deletion-requests${route}`,
        body,
      );
      assert.ok(reply.status < 300, reply.text);
      return reply.body;
    };
    const target = { vmid: 700, node: world().store.guestNodes.get(700), ...fields };
    const { id } = parseResponse(
      approvalRequestSchema,
      await send('mira', '', { ...target, ...options, cluster: 'prod' }),
    );
    const { sideEffects } = parseResponse(requestComparisonSchema, await send('tom', `/${id}/comparison`));
    await send('tom', `/${id}/approve`, target);
    afterApproval();
    await send('tom', `/${id}/execute`, target);
    const result = await eventually(
      async () => parseResponse(approvalRequestSchema, await send('tom', `/${id}`)),
      ({ state, error }) => state === 'succeeded' || error !== null,
    );
    return { ...result, effects: sideEffects?.map(({ message }) => message).join(' ') ?? '' };
  }

  const volumesOn = (node: string) =>
    world()
      .volumes.listByGuest(700)
      .filter((volume) => volume.node === node);

  for (const kind of ['qemu', 'lxc'] as const)
    it(`name the replica of a deleted ${kind} guest, and delete it`, async () => {
      putReplicated(kind);
      const { volid } = volumesOn(job.target)[0] ?? assert.fail('no replica');
      const { effects, outcome, warning, upid } = await execute({ kind });
      assert.ok(effects.includes(volid), effects);
      assert.deepEqual([outcome, warning, volumesOn(job.target)], ['done', null, []]);
      assert.match(upid ?? '', /destroy/);
    });

  describe('with keep_replicas', () => {
    const requests = '/intent/deletion-requests';
    const guest = { vmid: 700, node: 'px-04', kind: 'lxc' };
    const entry = { ...guest, op: 'delete', reason: 'retired', keep_replicas: true };
    const post = (route: string, body: object) =>
      service.request('mira', 'POST', route, { cluster: 'prod', ...body });
    const sendDocument = (route: string, fields: object = {}) =>
      post(route, {
        ...fields,
        diffs: documentToDiffs(intentDocumentSchema.parse({ version: 1, cluster: 'prod', guests: [entry] })),
      });
    const plan = async (fields?: object) =>
      parseResponse(planReplySchema, (await sendDocument('/intent/plan', fields)).body);
    const storedChoice = async () => {
      const { body } = await service.request('tom', 'GET', `${requests}/1`);
      const { keep_replicas, replicas } = parseResponse(approvalRequestSchema, body);
      return [keep_replicas, replicas?.length];
    };
    beforeEach(() => {
      putReplicated('lxc');
    });

    it('delete the guest, but not its replica', async () => {
      const { effects, outcome } = await execute(guest, undefined, { keep_replicas: true });
      assert.ok(effects.includes(consequenceMessages.replicationJobRemoved(job)), effects);
      assert.deepEqual([outcome, world().guests.has(700), volumesOn(job.target).length], ['done', false, 1]);
    });

    it('show the choice in the preview and to the approver', async () => {
      const request = { ...guest, keep_replicas: true };
      assert.partialDeepStrictEqual((await post(`${requests}/preview`, request)).body, {
        keep_replicas: true,
      });
      await post(requests, request);
      const environment = { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.tom };
      const { stdout } = await runCommand(['approvals', '1'], environment, runOperatorCommandLine);
      assert.ok(stdout.includes(requestStateMessages.replicasKept()), stdout);
    });

    it('are refused for the removal of a job', async () => {
      const request = { ...guest, action: 'remove_replication', target: job.target, keep_replicas: true };
      assert.equal((await post(requests, request)).status, 422);
    });

    it('are planned and created from a document', async () => {
      for (const read_only of [true, false]) {
        const [verdict] = (await plan({ read_only })).verdicts;
        assert.ok(
          verdict?.findings.some(({ message }) => message === consequenceMessages.replicationJobRemoved(job)),
        );
      }
      await sendDocument('/intent/apply?cluster=prod', { cluster: undefined, run_uuid: 'keep' });
      assert.deepEqual(await storedChoice(), [true, undefined]);
      assert.partialDeepStrictEqual(await plan(), { permitted: true, verdicts: [{ no_change: true }] });
    });

    it('are not replaced by an open request that deletes the replica', async () => {
      await post(requests, guest);
      assert.partialDeepStrictEqual(await plan(), {
        permitted: false,
        verdicts: [{ reason: 'other_request_open' }],
      });
    });

    for (const [choice, stored] of Object.entries({ keep: [true, undefined], delete: [undefined, 1] }))
      it(`follow the answer in Delete Guest (${choice})`, async () => {
        const id = 'guest:main.prod/700';
        const flows = await openFlows(service, 'aggregator', 'mira', 'prod');
        try {
          await flows.until(() => flows.context.model.guest(id) !== undefined);
          await flows.run('guest.delete', id, null);
          await flows.run('guest.delete', id, choice, 'retired');
        } finally {
          flows.dispose();
        }
        assert.deepEqual(await storedChoice(), stored);
      });
  });

  it('keep the replica of a deleted guest if it may hold newer data', async () => {
    putReplicated('lxc');
    Object.assign(world().replications.at(-1) ?? {}, { lastSync: 0 });
    const { effects, outcome, warning } = await execute({ kind: 'lxc' });
    assert.ok(effects.includes(consequenceMessages.replicationJobRemoved(job)), effects);
    assert.deepEqual([outcome, warning], ['done', approvedActionMessages.replicaRemains(job)]);
    assert.equal(volumesOn(job.target).length, 1);
  });

  it('keep a replica that another guest has attached since the approval', async () => {
    putReplicated('qemu');
    const { volid } = volumesOn(job.target)[0] ?? assert.fail('no replica');
    const { outcome, warning } = await execute({ kind: 'qemu' }, () => {
      putGuest(world(), { vmid: 701, node: job.target, storage: 'local-zfs' }).config.set('scsi1', volid);
    });
    assert.deepEqual([outcome, warning?.includes(volid), volumesOn(job.target).length], ['done', true, 1]);
  });

  it('delete no guest whose replica has become the only copy since the approval', async () => {
    putReplicated('lxc');
    const loseOriginals = () => {
      for (const volume of volumesOn('px-04')) world().volumes.free(volume);
    };
    await assert.rejects(execute({ kind: 'lxc' }, loseOriginals), /replica_changed/);
    assert.equal(volumesOn(job.target).length, 1);
  });

  it('replace the removal of a job whose replica is the only copy, also on the command line', async () => {
    putReplicated('lxc');
    for (const volume of volumesOn('px-04')) world().volumes.free(volume);
    const flows = await openFlows(service, 'aggregator', 'mira', 'prod');
    try {
      await flows.until(() => flows.context.model.guest('guest:main.prod/700') !== undefined);
      await flows.run('guest.removeReplication', 'guest:main.prod/700', 'obsolete');
    } finally {
      flows.dispose();
    }
    const environment = { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.mira };
    const cli = async (line: string) =>
      JSON.parse(
        (await runCommand([...line.split(' '), '--json'], environment, runOperatorCommandLine)).stdout,
      );
    assert.equal((await cli('reject 1 --reason needed')).action, 'remove_replication');
    const { state, replicas } = await cli(
      `remove-replication 700 --cluster prod --target ${job.target} --yes`,
    );
    assert.deepEqual(
      [state, replicas[0].volumes],
      ['pending', volumesOn(job.target).map(({ volid }) => volid)],
    );
  });

  for (const [action, kind, effect, result] of [
    ['restore', 'qemu', consequenceMessages.replicaDiverges, approvedActionMessages.replicaDiverged],
    ['restore', 'lxc', consequenceMessages.replicaReplaced, consequenceMessages.replicaReplaced],
    ['rollback', 'qemu', consequenceMessages.replicaAfterRollback, consequenceMessages.replicaAfterRollback],
  ] as const)
    it(`say what a ${action} does to the replica of a ${kind} guest`, async () => {
      putReplicated(kind);
      const backup = putBackup(world(), 700, { storage: 'pbs' });
      const { effects, warning, error, outcome } = await execute({
        action,
        kind,
        ...(action === 'restore' && { backup }),
        ...(action === 'rollback' && { snapshot: 'recent' }),
      });
      assert.ok(effects.includes(effect(job)), effects);
      assert.deepEqual([outcome, error, warning], ['done', null, result(job)]);
    });

  it('warn of a snapshot that a failover has lost, and of a migration back', async () => {
    const guest = putReplicated('qemu');
    const waitForFleet = (pattern: RegExp) =>
      eventually(
        async () => {
          await service.request('mira', 'GET', '/fleet/clusters/prod/guests/700/facts');
          return (await service.request('mira', 'GET', '/fleet')).text;
        },
        (text) => pattern.test(text),
      );
    await waitForFleet(/"jobId":"700-0"[^}]*"isReported":true/);
    moveGuest(world(), guest, job.target, true);
    await waitForFleet(/"newerData":"kept"/);
    const steps = [{ verb: 'migrate', vmid: 700, options: { target: 'px-04' } }];
    assert.match(
      (await service.request('mira', 'POST', '/operate/preview', { cluster: 'prod', steps })).text,
      /newer_data_overwritten/,
    );
    const { effects, error } = await execute({ action: 'rollback', kind: 'qemu', snapshot: 'recent' });
    assert.match(effects, messagePattern(consequenceMessages.snapshotLost));
    assert.match(error ?? '', messagePattern(approvedActionMessages.snapshotNotOnReplica));
  });
});
