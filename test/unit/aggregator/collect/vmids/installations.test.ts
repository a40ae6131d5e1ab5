import assert from 'node:assert/strict';
import { observeVmids } from '../../../../../src/aggregator/collect/vmids/observeVmids.ts';
import { emptyLedger } from '../../../../../src/aggregator/collect/vmids/vmidLedger.ts';

describe('a host that was not watched for a while', () => {
  const seenSeconds = 1_800_000_000;
  const nowSeconds = seenSeconds + 30 * 86_400;
  const tasks = { events: [], unnamedClones: [], examined: [] };
  const guests = new Map([[100, null]]);

  interface Host {
    readonly id?: string;
    readonly subject?: string;
    readonly hasNewCa?: boolean;
    readonly hasOldLogs?: boolean;
  }
  function seemsReinstalled(before: Host, after: Host): boolean {
    const look = (ledger: typeof emptyLedger, atSeconds: number, host: Host) =>
      observeVmids(ledger, {
        tasks,
        list: { atSeconds, guests, freeVmids: new Set(), installationId: host.id },
        reach: {
          atSeconds,
          startsSeconds: [host.hasOldLogs ? 1_000 : atSeconds - 600],
          caValidFromSeconds: host.hasNewCa ? atSeconds - 5 * 86_400 : 0,
          caSubject: host.subject,
        },
      });
    const ledger = look(look(emptyLedger, seenSeconds, before), nowSeconds, after);
    return ledger.events.get(100)?.some(({ type }) => type === 'reinstalled') === true;
  }

  for (const [title, before, after, expected] of [
    ['has a new ID and its old CA', { id: 'a' }, { id: 'b' }, true],
    ['has its ID and a new CA', { id: 'a', subject: 'x' }, { id: 'a', subject: 'y', hasNewCa: true }, false],
    ['has a new ID and its old logs', { id: 'a' }, { id: 'b', hasOldLogs: true }, false],
    ['has renewed its CA in an upgrade', { subject: 'x' }, { id: 'a', subject: 'x', hasNewCa: true }, false],
    ['has a CA with another subject', { subject: 'x' }, { id: 'a', subject: 'y', hasNewCa: true }, true],
  ] as const)
    it(`was ${expected ? '' : 'not '}reinstalled if it ${title}`, () => {
      assert.equal(seemsReinstalled(before, after), expected);
    });
});
