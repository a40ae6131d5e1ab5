import assert from 'node:assert/strict';
import { templateCatalogSchema } from '../../../src/contract/intent/guidedChanges.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

/** These tests run alone, because other tests would pick up their files. */
export default {
  runningGuests: 0,
  define: (lab) => describe('downloading images and templates', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const {
    aggregator,
    pve,
    settings,
    layout: { nodeB: node },
  } = lab;
  const [storage = ''] = settings.ctTemplate.split(':');
  const path = `/nodes/${node}/storage/${storage}/content`;
  const find = async (filename: string) =>
    (await pve.get<{ volid: string }[]>(path)).find(({ volid }) => volid.endsWith(`/${filename}`));
  const ownFiles: string[] = [];
  afterEach(async () => {
    for (const filename of ownFiles.splice(0)) {
      const file = await find(filename);
      if (file !== undefined) await pve.write('DELETE', `${path}/${encodeURIComponent(file.volid)}`);
    }
  });

  for (const [operation, extension] of [
    ['download_iso', 'iso'],
    ['download_image', 'raw'],
    ['download_template', 'tar.gz'],
  ] as const)
    it(`keeps a file only with the right checksum, and never overwrites it (${operation})`, async function () {
      const url = `${settings.downloadUrl ?? lab.skip(this, 'DOWNLOAD_URL is not set', [operation])}?x=hunter22`;
      if (
        operation === 'download_image' &&
        !(await pve.get<{ content: string }>(`/nodes/${node}/storage/${storage}/status`)).content.includes(
          'import',
        )
      )
        lab.skip(this, `${storage} lacks the content type Import`, [operation]);
      const filename = `${lab.tag}.${extension}`;
      const step = (checksum?: string) => ({
        operation,
        node,
        options: { storage, filename, url, checksum },
      });
      ownFiles.push(filename);
      const { status, message } = await aggregator.attempt(step('0'.repeat(64)));
      assert.deepEqual([status, await find(filename)], ['failed', undefined]);
      const checksum = /got '(\w{64})'/.exec(message ?? '')?.[1] ?? assert.fail(String(message));
      const {
        results: [result],
      } = await aggregator.expectSuccess(step(checksum));
      assert.ok(await find(filename));
      const log = JSON.stringify(
        await aggregator.ok(
          'GET',
          `/intent/clusters/${aggregator.cluster}/tasks/${encodeURIComponent(result?.proxmox_upid ?? '')}/log`,
        ),
      );
      assert.ok(log.includes(new URL(url).host) && !log.includes('hunter22'), log);
      await aggregator.expectRejected(step());
    });

  it('downloads a template from the catalog', async function () {
    const filename = settings.catalogTemplate ?? lab.skip(this, 'CATALOG_TEMPLATE is not set');
    if ((await find(filename)) !== undefined) lab.skip(this, `${filename} exists`);
    const { templates } = parseResponse(
      templateCatalogSchema,
      await aggregator.ok('GET', `/intent/clusters/${aggregator.cluster}/nodes/${node}/template-catalog`),
    );
    assert.ok(templates.some((template) => template.filename === filename));
    ownFiles.push(filename);
    await aggregator.expectSuccess({ operation: 'download_template', node, options: { storage, filename } });
    assert.ok(await find(filename));
  });
}
