import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { patternFile } from '../../support/uploads.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

/** These tests run alone, because other tests would pick up their files. */
export default {
  runningGuests: 0,
  define: (lab) => describe('uploading images and templates', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, pve, settings, layout } = lab;
  const [storage = ''] = settings.ctTemplate.split(':');
  const file = patternFile(4 * 1024 ** 2);
  const pathOn = (node: string) => `/nodes/${node}/storage/${storage}`;
  const ownFiles = async (node: string) =>
    (await pve.get<{ volid: string; size: number }[]>(`${pathOn(node)}/content`)).filter(({ volid }) =>
      volid.includes(`/${lab.tag}-upload.`),
    );
  afterEach(async () => {
    for (const node of [layout.nodeA, layout.nodeB])
      for (const { volid } of await ownFiles(node))
        await pve.write('DELETE', `${pathOn(node)}/content/${encodeURIComponent(volid)}`);
  });

  // At least one of the two nodes gets its file from another node.
  for (const [content, extension, node] of [
    ['vztmpl', 'tar.gz', layout.nodeA],
    ['vztmpl', 'tar.zst', layout.nodeB],
    ['iso', 'iso', layout.nodeB],
    ['import', 'raw', layout.nodeB],
  ] as const)
    it(`keeps only a complete file with the right checksum, and never overwrites it (${extension})`, async function () {
      if (!(await pve.get<{ content: string }>(`${pathOn(node)}/status`)).content.includes(content))
        lab.skip(this, `${storage} lacks the content type ${content}`);
      const target = { node, storage, filename: `${lab.tag}-upload.${extension}` };
      assert.equal((await aggregator.upload(file, target, file.sizeBytes / 2)).state, 'cancelled');
      assert.equal(
        (await aggregator.upload(file, { ...target, checksum: '0'.repeat(64) })).reason,
        'checksum_mismatch',
      );
      assert.deepEqual(await ownFiles(node), []);
      const checksum = createHash('sha512')
        .update(await file.read(0, file.sizeBytes))
        .digest('hex');
      const { state, message } = await aggregator.upload(file, { ...target, checksum });
      assert.equal(state, 'succeeded', String(message));
      await assert.rejects(aggregator.upload(patternFile(10), target), { reason: 'file_exists' });
      assert.deepEqual(
        (await ownFiles(node)).map(({ size }) => size),
        [file.sizeBytes],
      );
    });
}
