import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { orphanedEntryResult } from '../../../src/aggregator/changes/execution/runs/orphanedAuditEntries.ts';
import { TaskRunner } from '../../../src/aggregator/changes/execution/tasks/taskRunner.ts';
import type { IntentActor } from '../../../src/aggregator/changes/facts/intentActor.ts';
import { UploadService } from '../../../src/aggregator/changes/workflows/uploads/uploadService.ts';
import { systemClock } from '../../../src/base/clock.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { withTarget } from '../../../src/cli/serverConnection.ts';
import { ClientError, fleetError } from '../../../src/client/clientError.ts';
import { LocalFileError } from '../../../src/client/localFile.ts';
import { openLocalFile } from '../../../src/client/openLocalFile.ts';
import { uploadFile } from '../../../src/client/uploadFile.ts';
import type { RouteCaller } from '../../../src/contract/http/routeCall.ts';
import { maxUploadPartBytes, type UploadRequest } from '../../../src/contract/operate/uploads.ts';
import { fileVolume } from '../../../src/simulator/writes/imageFiles.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import { openFlows } from '../../support/flows/flowHarness.ts';
import { runCommand } from '../../support/runCommand.ts';
import { patternFile, uploadTo, withHalfwayAction } from '../../support/uploads.ts';
import { eventually } from '../harness.ts';
import {
  enableWrites,
  type IntentService,
  type IntentServiceOptions,
  people,
  startIntentService,
} from '../intentHarness.ts';

const file = patternFile(3_000_000);
const target = { cluster: 'lab', storage: 'local', node: 'pve2', filename: 'test.iso' };

describe('uploads', () => {
  let service: IntentService;
  let folder: string;
  const world = () => service.simulator.world.cluster('lab').world;
  const store = () => service.opened[0]?.writeServices?.store ?? assert.fail();
  const sizeOf = (name = 'test.iso') => world().volumes.find('pve2', `local:iso/${name}`)?.sizeBytes;
  const putFile = (filename: string) =>
    world().volumes.add(
      fileVolume({ storage: 'local', shared: false }, 'pve2', { content: 'iso', filename, sizeBytes: 7 }, 0),
    );
  const upload = (source = file, changes: Partial<UploadRequest> = {}, process = 0) =>
    uploadTo(service.urls[process] ?? '', people.mira, source, { ...target, ...changes });
  const begin = async (changes: Partial<UploadRequest> = {}) =>
    (await service.request('mira', 'POST', '/uploads', { ...target, size_bytes: 1_000, ...changes })).body;
  const sendPart = async (id: unknown, offset: number, length: number, key: string = people.mira) =>
    (
      await service.opened[0]?.app.inject({
        method: 'PUT',
        url: `/uploads/${id}?offset=${offset}`,
        headers: { 'x-proxbox-api-key': key },
        body: Buffer.alloc(length),
      })
    )?.statusCode;
  const sha256 = async () =>
    createHash('sha256')
      .update(await file.read(0, file.sizeBytes))
      .digest('hex');

  async function start(options: IntentServiceOptions = {}): Promise<void> {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-upload-'));
    service = await startIntentService(options);
    await enableWrites(service);
  }
  afterEach(async () => {
    await service.stop();
    rmSync(folder, { recursive: true });
  });

  it("stores a file on another node with the setup's token, and journals it", async () => {
    await start({ access: 'operate' });
    const { state, upid } = await upload(file, { checksum: (await sha256()).toUpperCase() });
    assert.deepEqual([state, sizeOf()], ['succeeded', file.sizeBytes]);
    assert.match(upid ?? '', /^UPID:pve1:/);
    const { text } = await service.request('mira', 'GET', '/audit?action=upload');
    for (const part of ['mira', 'succeeded', 'local:iso/test.iso', await sha256()])
      assert.ok(text.includes(part), text);
  });

  it('refuses a token without the privilege before the transfer', async () => {
    await start({ access: 'watch' });
    assert.equal((await begin()).reason, 'privilege_missing');
  });

  it('refuses an unsuitable name or storage before the transfer', async () => {
    await start();
    for (const filename of ['a b.iso', '../a.iso', '.a.iso', 'a".iso', 'a.iso\n', 'a.txt', 'a.QCOW2'])
      await assert.rejects(upload(file, { filename }), { status: 422 }, filename);
    assert.equal((await begin({ storage: 'local-zfs' })).reason, 'storage_unavailable');
    assert.equal((await begin({ node: undefined })).reason, 'node_required');
    putFile('TEST.iso');
    assert.equal((await begin()).reason, 'file_exists');
  });

  it("checks the space of the storage and of the receiving node's system disk", async () => {
    await start();
    assert.equal((await begin({ size_bytes: 2 ** 50 })).reason, 'storage_full');
    const { rootBytes, usedRootBytes } = world().nodes.get('pve1') ?? assert.fail();
    const size_bytes = Math.floor(0.6 * (rootBytes - usedRootBytes));
    // A storage on the system disk reports the same free space.
    const systemBytes = Math.floor(0.95 * (rootBytes - usedRootBytes));
    const local = world().volumes.storage('local') ?? assert.fail();
    local.totalBytesByNode = new Map([
      ['pve1', (local.usedBytes.get('pve1') ?? 0) + (local.reservedBytes ?? 0) + systemBytes],
    ]);
    assert.equal((await begin({ node: 'pve1', size_bytes })).reason, 'system_disk_full', 'two copies');
    assert.equal((await begin({ storage: 'nas', size_bytes })).state, 'receiving');
    assert.equal((await begin({ storage: 'nas', size_bytes, filename: 'b.iso' })).reason, 'system_disk_full');
  });

  it('keeps a file that appears during the upload', async () => {
    await start();
    const { reason } = await upload(withHalfwayAction(file, () => putFile('test.iso')));
    assert.deepEqual([reason, sizeOf()], ['file_exists', 7]);
  });

  it('stores nothing if the last check cannot list the files', async () => {
    await start();
    const fault = () => service.admin('/fault', { kind: '500', path: '/nodes/pve2/storage/local/content' });
    assert.deepEqual([(await upload(withHalfwayAction(file, fault))).state, sizeOf()], ['failed', undefined]);
  });

  it('stores nothing after writes were turned off', async () => {
    await start();
    const turnOff = () =>
      service.request('mira', 'PATCH', '/intent/settings', {
        endpoints: [{ cluster: 'lab', allow_writes: false }],
      });
    assert.deepEqual(
      [(await upload(withHalfwayAction(file, turnOff))).state, sizeOf()],
      ['failed', undefined],
    );
    await assert.rejects(upload(), { status: 403 });
  });

  it('reserves the name on all aggregators until the upload is canceled', async () => {
    await start({ processes: 2 });
    const { upload_id } = await begin();
    await assert.rejects(upload(file, { filename: 'Test.iso' }, 1), { reason: 'upload_in_progress' });
    const [entry = assert.fail()] = await store().audit.listOpenBefore(Date.now() + 60_000);
    assert.equal(await orphanedEntryResult(entry, store()), null);
    await service.request('mira', 'DELETE', `/uploads/${upload_id}`);
    assert.equal((await upload(file, {}, 1)).state, 'succeeded');
  });

  it('names the file of a canceled upload in the history, and does not call it a failure', async () => {
    await start();
    await service.request('mira', 'DELETE', `/uploads/${(await begin()).upload_id}`);
    const { events } = JSON.parse((await service.request('mira', 'GET', '/fleet/history?kind=action')).text);
    assert.partialDeepStrictEqual(
      events.find(({ detail }: { detail: string }) => detail === 'upload'),
      { result: 'skipped', settings: [{ after: 'local:iso/test.iso' }] },
    );
  });

  it("reports the failure of Proxmox's task", async () => {
    await start();
    Object.assign(world().volumes.storage('local') ?? {}, { content: 'import' });
    const { state, message } = await upload(file, { filename: 'a.qcow2' });
    assert.equal(state, 'failed');
    assert.match(message ?? '', /not in qcow2 format/);
  });

  it("finds the task if Proxmox's reply is lost", async () => {
    await start();
    await service.admin('/fault', { kind: 'lostReply' });
    assert.equal((await upload()).state, 'succeeded');
  });

  it('repeats a part whose reply was lost, without storing it twice', async () => {
    await start();
    const request = { ...target, checksum: await sha256() };
    const { state } = await withTarget({ url: service.urls[0] ?? '', key: people.mira }, ({ call }) => {
      let count = 0;
      const lossy: RouteCaller = async (route, options) => {
        const reply = await call(route, options);
        if (++count === 4) throw new ClientError(fleetError('connectionReset', 'lost'));
        return reply;
      };
      const clock = {
        ...systemClock,
        setTimeout: (callback: () => void) => systemClock.setTimeout(callback, 5),
      };
      return uploadFile(lossy, file, request, {
        clock,
        onProgress: () => undefined,
        isCanceled: () => false,
      });
    });
    assert.equal(state, 'succeeded');
  });

  it('accepts only fitting parts of its owner, regardless of the rate limit', async () => {
    await start({ config: { rateLimitPerMinute: 3 } });
    const { upload_id: id } = await begin();
    assert.equal(await sendPart(id, 0, 10, people.tom), 404);
    assert.equal(await sendPart(id, 1, 10), 409);
    assert.equal(await sendPart(id, 0, 1_001), 409);
    assert.equal(await sendPart(id, 0, maxUploadPartBytes + 1), 413);
    assert.equal(await sendPart(id, 0, 10), 200);
  });

  it('ends an upload whose sender has vanished, or whose key was revoked', async () => {
    await start();
    const { intent } = service.opened[0]?.changes ?? assert.fail();
    const clock = new FakeClock();
    const uploads = new UploadService({
      journal: store().audit,
      leases: store().leases,
      settings: intent.settings,
      taskRunner: new TaskRunner({ clock, pollMs: 1_000, timeoutMs: 1_000, isClaimed: async () => false }),
      clock,
      logger: nullLogger,
    });
    const valid: IntentActor = {
      actor: 'mira',
      keyId: 'key',
      keyIssuer: null,
      keyIssuers: [],
      has: () => true,
      refresh: async () => valid,
    };
    for (const [actor, waitMs, expected] of [
      [valid, 90_000, 'stalled'],
      [{ ...valid, refresh: async () => null }, 5_000, 'key_revoked'],
    ] as const) {
      const session = await uploads.start(intent.resolveCluster(target), actor, {
        ...target,
        size_bytes: 10,
      });
      await clock.advance(waitMs);
      await eventually(
        () => session.status(),
        ({ reason }) => reason === expected,
      );
    }
  });

  it('asks for another name if the normalized one exists', async () => {
    await start();
    putFile('my_disc.iso');
    const flows = await openFlows(service, 'aggregator');
    flows.context.host.pickUpload = async () => ({ ...file, name: 'my disc.iso' });
    await flows
      .run(
        'storage.upload',
        'storage:main.lab/local@pve2',
        'upload',
        'test.iso',
        'checksum',
        `${await sha256()}  my disc.iso`,
      )
      .finally(() => flows.dispose());
    assert.deepEqual([sizeOf('my_disc.iso'), sizeOf()], [7, file.sizeBytes]);
  });

  it('exits with 0 only if proxbox has stored the file', async () => {
    await start();
    const source = path.join(folder, 'test.iso');
    const environment = { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.mira };
    const run = async (...args: string[]) =>
      (
        await runCommand(
          ['upload', source, 'local', '--node', 'pve2', '--yes', ...args],
          environment,
          runOperatorCommandLine,
        )
      ).code;
    assert.equal(await run(), exitCodes.failed);
    writeFileSync(source, await file.read(0, file.sizeBytes));
    assert.equal(await run('--checksum', '0'.repeat(32)), exitCodes.incomplete);
    assert.equal(await run('--checksum', await sha256()), exitCodes.ok);
    assert.equal(await run(), exitCodes.failed);
  });

  it('cancels the upload of a file that changes', async () => {
    await start();
    const source = path.join(folder, 'test.iso');
    writeFileSync(source, await file.read(0, file.sizeBytes));
    const growing = withHalfwayAction(await openLocalFile(source), () => appendFileSync(source, 'more'));
    await assert.rejects(upload(growing), LocalFileError);
    assert.equal((await begin()).state, 'receiving');
  });
});
