import assert from 'node:assert/strict';
import type * as z from 'zod';
import { planFindingMessages } from '../../../src/aggregator/changes/checks/documentEntries/planFindingMessages.ts';
import {
  effectMessages,
  lossMessages,
} from '../../../src/aggregator/changes/checks/findings/findingMessages.ts';
import {
  requestComparisonSchema,
  requestPreviewSchema,
} from '../../../src/contract/intent/approvalRequest.ts';
import { planReplySchema } from '../../../src/contract/intent/plan.ts';
import { drainPlanSchema } from '../../../src/contract/operate/drain.ts';
import { type Finding, findingKey } from '../../../src/contract/operate/finding.ts';
import { operationRoutes } from '../../../src/contract/operate/operationRoutes.ts';
import { restorePreviewSchema } from '../../../src/contract/operate/restore.ts';
import { rollingPreviewSchema } from '../../../src/contract/rolling/rollingPreview.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { putBackup, putDisk, putGuest } from '../../support/putGuest.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';
import { worldOf } from './proxmoxCallCases.ts';

describe('the ranked findings of a preview', () => {
  let service: IntentService;
  const world = () => worldOf(service, 'lab');
  before(async function () {
    this.timeout(60_000);
    service = await startIntentService({ clusters: ['lab'] });
    await enableWrites(service, ['lab']);
    putGuest(world(), { vmid: 701, node: 'pve1', name: 'web' });
    putGuest(world(), { vmid: 702, node: 'pve1' });
    putGuest(world(), { vmid: 703, node: 'pve1', type: 'lxc' });
    putGuest(world(), { vmid: 704, node: 'pve1', name: 'wiki', status: 'stopped' });
  });
  after(() => service.stop());

  async function read<Schema extends z.ZodType>(schema: Schema, path: string, body?: object) {
    const reply = await service.request(
      'mira',
      body ? 'POST' : 'GET',
      path,
      body && { cluster: 'lab', ...body },
    );
    assert.equal(reply.status, 200, reply.text);
    assert.doesNotMatch(reply.text, /"(?:finding|loss)":/, 'released fields gain no internal ones');
    return parseResponse(schema, reply.body);
  }

  const of = (vmid: number, findings: readonly Finding[] = []) =>
    findings.filter(({ subject }) => subject?.vmid === vmid);

  it('are equal for guests that are shut down together, apart from their subjects', async () => {
    const steps = [701, 702].map((vmid) => ({ verb: 'shutdown', vmid }));
    const { results } = await read(operationRoutes.check.reply, '/operate/check', { steps });
    const findings = results.flatMap((result) => result.ranked_findings ?? []);
    assert.equal(new Set(findings.map(findingKey)).size, 1);
    assert.deepEqual(
      findings.map(({ subject }) => subject?.vmid),
      [701, 702],
    );
  });

  it('put new SSH host keys before pending settings, and give memory a readable unit', async () => {
    putGuest(world(), { vmid: 705, node: 'pve1' }).config.set(
      'ide2',
      'nas:705/vm-705-cloudinit.qcow2,media=cdrom',
    );
    const payload = {
      vmid: 705,
      memory_mib: 6144,
      cores: 1,
      cloud_init: { dns_servers: ['10.0.0.1'] },
      allow_pending: true,
    };
    const { verdicts } = await read(planReplySchema, '/intent/plan', {
      diffs: [{ op: 'update', kind: 'qemu', payload }],
    });
    const findings = verdicts[0]?.ranked_findings ?? [];
    assert.equal(findings[0]?.code, planFindingMessages.cloudInitWillRerun.code);
    const pending = findings.filter(({ code }) => code === planFindingMessages.savedAsPending.code);
    assert.equal(new Set(pending.map(findingKey)).size, 1);
    assert.equal(new Set(pending.map(({ subject }) => subject?.setting)).size, 2);
    assert.ok(findings.some(({ params }) => params.before === '512 MiB' && params.after === '6 GiB'));
  });

  it('name the size of a deleted guest, and leave the age of its last backup to the viewer', async () => {
    putBackup(world(), 704, { hoursAgo: 0 });
    const body = { vmid: 704, node: 'pve1', kind: 'qemu' };
    const preview = await read(requestPreviewSchema, '/intent/deletion-requests/preview', body);
    const findings = of(704, preview.ranked_findings);
    assert.deepEqual([findings[0]?.rank, findings[0]?.params], ['loses_data', { size: '1 GiB' }]);
    const backup = findings.find(({ code }) => code === lossMessages.recentBackup.code);
    assert.ok(backup?.timed_value);
    assert.equal(backup.timed_value.at, preview.last_backup?.at);
  });

  it('name the guest of a deleted disk', async () => {
    const { volid } = putDisk(world(), 704, 'nas', { key: 'unused0' });
    const created = await service.request('mira', 'POST', '/intent/deletion-requests/volumes', {
      cluster: 'lab',
      storage: 'nas',
      volumes: [volid],
    });
    assert.equal(created.status, 200, created.text);
    const { ranked_findings: [loss] = [] } = await read(
      requestComparisonSchema,
      `/intent/deletion-requests/${created.body.id}/comparison`,
    );
    assert.deepEqual([loss?.rank, loss?.subject?.name], ['loses_data', 'wiki (VM 704)']);
  });

  it('count a restore as a loss only if it overwrites its guest', async () => {
    const backup = putBackup(world(), 702);
    const losesData = async (overwrite: boolean) =>
      (
        await read(restorePreviewSchema, '/operate/restore-preview', { backup, overwrite })
      ).ranked_findings?.some(({ rank }) => rank === 'loses_data');
    assert.deepEqual([await losesData(false), await losesData(true)], [false, true]);
  });

  it('count the restart of a container in a drain as an outage, but not a live migration', async () => {
    const { ranked_findings: findings } = await read(
      drainPlanSchema,
      '/operate/clusters/lab/nodes/pve1/drain',
    );
    assert.deepEqual([of(703, findings)[0]?.rank, of(701, findings)[0]?.rank], ['outage', 'information']);
  });

  it('name both restarts of a container in a rolling update', async () => {
    const preview = await read(rollingPreviewSchema, '/rolling-updates/preview', { mode: 'reboot' });
    assert.equal(of(703, preview.ranked_findings)[0]?.code, effectMessages.restartsTwice.code);
  });
});
