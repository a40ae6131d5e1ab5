import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import type { RecoveryChoices, RecoveryPlan } from '../../src/contract/operate/recovery.ts';
import { HttpFailure } from '../../src/http/httpFailure.ts';
import { Site } from '../support/alarmLifecycle/site.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { planFor, watchSite } from '../support/recovery/recover.ts';

/** The last reply for each host and path, from Proxmox VE 9.2.11 with Proxmox Backup Server 4.2.3. A host without replies is off. */
type Replies = Record<string, Record<string, { data?: unknown; status?: number; message?: string }>>;
type Losses = Record<'otherHost' | 'reinstalled', { atMs: number; before: Replies; after: Replies }>;

const file = new URL('../support/fixtures/realRecoveries.json.br', import.meta.url);

/** @param hosts the recorded hosts that take the place of the clusters `sim` and `spare` */
async function planAfter(
  loss: keyof Losses,
  hosts: readonly string[],
  choices: RecoveryChoices,
): Promise<RecoveryPlan> {
  const { atMs, before, after } = (JSON.parse(brotliDecompressSync(readFileSync(file)).toString()) as Losses)[
    loss
  ];
  let replies = before;
  const site = new Site({ nodes: 1, guests: 0, clock: new FakeClock(atMs) });
  site.addSpare({ nodes: 1, guests: 0 });
  for (const [index, endpoint] of [...site.endpoints, ...site.spare.endpoints].entries())
    endpoint.get = async (path) => {
      const host = replies[hosts[index] ?? ''];
      if (host === undefined) throw new HttpFailure('connectionRefused', endpoint.endpoint, 'refused');
      const {
        data,
        status,
        message = '',
      } = host[path.replace(/since=\d+/, 'since=')] ?? { status: 500, message: path };
      if (status === undefined) return structuredClone(data);
      throw new HttpFailure('httpError', endpoint.endpoint, message, { httpStatus: status });
    };
  try {
    await watchSite(site);
    replies = after;
    await site.start();
    await site.run(180_000);
    return await planFor(site, choices);
  } finally {
    await site.dispose();
  }
}

const rowsOf = ({ guests }: RecoveryPlan): string[] =>
  guests.map(
    ({ name, status, new_vmid, storage, start }) => `${name} ${status} ${new_vmid} ${storage} ${start}`,
  );

describe('the plan for a recorded loss', function () {
  this.timeout(120_000);

  it('places the guests of a lost host on another one as in the run that brought them back', async () => {
    const plan = await planAfter('otherHost', ['solo', 'site2'], {
      source: 'sim',
      target: 'spare',
      guests: [{ vmid: 301, skip_bind_mounts: true }],
    });
    assert.deepEqual(rowsOf(plan), [
      'dns ready 103 tank true',
      'web ready 310 tank true',
      'linked ready 313 local true',
      'db ready 311 null true',
      'legacy ready 302 tank true',
      'media ready 301 local true',
      'zigbee blocked null null false',
      'base ready 312 local false',
    ]);
    assert.deepEqual(
      plan.guests[1]?.findings.map(({ code }) => code),
      ['bridge_replaced', 'iso_missing'],
    );
    assert.notEqual(plan.confirmation, null);
  });

  it('still knows the guests and settings of a reinstalled host', async () => {
    const plan = await planAfter('reinstalled', ['site2'], { source: 'sim', target: 'sim' });
    assert.deepEqual(rowsOf(plan), [
      'dns ready 103 tank true',
      'web ready 310 tank true',
      'linked ready 313 local true',
      'db ready 311 null true',
      'legacy ready 302 tank true',
      'media ready 301 local true',
      'base ready 312 local false',
      'resident ready 300 local false',
    ]);
    assert.match(plan.guests[1]?.settings.join() ?? '', /home\/web/);
    assert.equal(plan.confirmation, null);
  });
});
