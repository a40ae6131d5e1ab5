import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { applyRetention } from '../../../../src/aggregator/changes/checks/guards/backups/applyRetention.ts';
import { groupBy } from '../../../../src/base/groupBy.ts';
import { pveApi } from '../../../../src/pve/api/pveApi.ts';

/** A reply of Proxmox VE 9.2 in UTC, about a directory or a storage on Backup Server 4.2. */
interface Reply {
  readonly path: string;
  readonly params: { readonly 'prune-backups'?: string };
  readonly body: { readonly data: unknown };
  /** The next backup with the previewed retention. */
  readonly run?: { readonly ctime: number; readonly removed: string[] };
}

const replies = readFileSync(
  new URL('../../../support/fixtures/retentionReplies.jsonl', import.meta.url),
  'utf8',
)
  .trim()
  .split('\n')
  .map((line): Reply => JSON.parse(line));
const previews = replies.filter(({ path }) => path.endsWith('/prunebackups'));
const idsOf = (rows: readonly { readonly volid: string }[]) => rows.map(({ volid }) => volid).sort();

function prunableIn({ body }: Reply) {
  const { rows, dropped } = pveApi.prunePreview.parse(body.data) ?? assert.fail();
  assert.equal(dropped, 0);
  return rows
    .filter(({ mark }) => mark === 'keep' || mark === 'remove')
    .map((row) => ({ ...row, ctime: row.ctime ?? assert.fail(), vmid: row.vmid ?? assert.fail() }));
}

describe('recorded replies about retention', () => {
  it('have the marks that the forecast computes', () => {
    assert.equal(previews.length, 11);
    for (const reply of previews)
      for (const group of groupBy(prunableIn(reply), ({ type, vmid }) => `${type}/${vmid}`).values())
        assert.deepEqual(
          idsOf(applyRetention(group, reply.params['prune-backups'] ?? '', 'UTC')),
          idsOf(group.filter(({ mark }) => mark === 'keep')),
        );
  });

  it('show that a run keeps what the forecast keeps', () => {
    const runs = previews.flatMap((reply) => (reply.run ? { reply, ...reply.run } : []));
    assert.equal(runs.length, 6);
    for (const { reply, ctime, removed } of runs) {
      const all = [...prunableIn(reply), { volid: 'new', ctime }];
      const kept = applyRetention(all, reply.params['prune-backups'] ?? '', 'UTC');
      assert.deepEqual(idsOf(all.filter((row) => !kept.includes(row))), removed);
    }
  });

  it('show a firewall as off unless it was enabled', () => {
    const options = replies.filter(({ path }) => path === pveApi.firewallOptions.template);
    assert.deepEqual(
      options.map(({ body }) => pveApi.firewallOptions.parse(body.data)?.isEnabled),
      [false, true, false],
    );
  });
});
