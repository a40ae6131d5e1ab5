import assert from 'node:assert/strict';
import { systemClock } from '../../../src/base/clock.ts';
import { listenAsBackupServer } from '../../../src/simulator/backupServer/backupServerListener.ts';
import { SimBackupServer } from '../../../src/simulator/backupServer/simBackupServer.ts';
import { silenceUiMessages } from '../../../src/ui/silences/silenceUiMessages.ts';
import { suppressionRows } from '../../../src/ui/silences/suppressionRows.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { type IntentService, startIntentService } from '../intentHarness.ts';

describe('a silence of a backup server', () => {
  let listener: Awaited<ReturnType<typeof listenAsBackupServer>>;
  let service: IntentService;
  let mira: FlowHarness;
  before(async () => {
    listener = await listenAsBackupServer(new SimBackupServer('pbs', systemClock), true);
    const { url, server } = listener;
    service = await startIntentService({
      config: { backupServers: [{ name: 'pbs', url, token: server.token, fingerprint: server.fingerprint }] },
    });
    mira = await openFlows(service, 'aggregator');
  });
  after(async () => {
    mira.dispose();
    await service.stop();
    await listener.close();
  });

  const alarm = () => mira.context.model.alarms.all().find(({ id }) => id.includes('datastoreFull'));
  const rows = () => suppressionRows(mira.context.model, null, Date.now());

  it('is created from an alarm, listed once, and removed', async () => {
    service.opened[0]?.alarms.setServerAlarms('test', [
      {
        ...({
          id: 'datastoreFull backupServer:pbs main',
          kind: 'datastoreFull',
          severity: 'warning',
        } as const),
        subject: 'pbs',
        summary: 'full',
        explanation: '',
        nextStep: '',
        sinceMs: 1,
        cluster: null,
        guests: [],
        acknowledgement: null,
      },
    ]);
    await mira.until(() => alarm() !== undefined);
    await mira.run(
      'alarm.silence',
      { alarm: alarm()?.id },
      silenceUiMessages.kindScope(),
      '4',
      'disks ordered',
    );
    await mira.until(() => alarm()?.acknowledged?.silenceId !== undefined);
    assert.partialDeepStrictEqual((await service.request('tom', 'GET', '/fleet/silences')).body, {
      silences: [
        { backupServer: 'pbs', node: null, kind: 'datastoreFull', by: 'mira', comment: 'disks ordered' },
      ],
    });
    assert.equal(rows().length, 1);
    await mira.run(
      'alarm.manageSilences',
      { suppression: rows()[0]?.id },
      ({ choices }) => choices[0] ?? null,
    );
    await mira.until(() => alarm()?.acknowledged === null && rows().length === 0);
  });

  it('is rejected if it could never match', async () => {
    const reasons = [];
    for (const body of [{ backupServer: 'typo' }, { backupServer: 'pbs', kind: 'nodeLost' }])
      reasons.push((await service.request('mira', 'POST', '/fleet/silences', body)).body.reason);
    assert.deepEqual(reasons, ['unknown_backup_server', 'unknown_kind']);
  });
});
