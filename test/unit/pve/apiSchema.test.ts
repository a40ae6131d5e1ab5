import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { newestTestedRelease } from '../../../src/contract/proxmoxVersions.ts';
import { findChanges, findUnsupported, type RecordedSchema } from '../../support/apiSchema/compareSchemas.ts';
import { readRouteFacts } from '../../support/apiSchema/schemaFacts.ts';
import { usedRoutes } from '../../support/apiSchema/usedRoutes.ts';
import { readCompressedFixture } from '../../support/fixtureFiles.ts';

const route = 'GET /storage/{name}';

/** Returns the facts of a schema with one used route, in the form of the API viewer's script. */
function factsOf(method: object) {
  const tree = [{ path: '/storage', children: [{ path: '/storage/{id}', info: { GET: method, PUT: {} } }] }];
  return readRouteFacts(`const apiSchema = ${JSON.stringify(tree, null, 1)}\n;\nshow([1]);`, [route]);
}

const method = {
  description: 'Some prose.',
  permissions: { check: ['perm', '/', ['Sys.Audit']], description: 'Further prose.' },
  parameters: { properties: { content: { type: 'string', optional: 1, enum: ['images'] } } },
};

describe("the comparison with Proxmox's API schema", () => {
  it('finds every route and parameter that the product uses in the newest tested release', () => {
    const { release, routes } = readCompressedFixture<RecordedSchema>('apiSchema');
    assert.deepEqual([release, findUnsupported(usedRoutes(), routes)], [newestTestedRelease, []]);
    const manual = readFileSync(new URL('../../../docs/reference/tested.md', import.meta.url), 'utf8');
    assert.ok(/## Versions\n\n(.*)/.exec(manual)?.[1]?.includes(release));
  });

  it('lists a new value, default, privilege or field of a reply', () => {
    const content = { type: 'string', optional: 1, enum: ['images', 'vm-vol'], default: 'images' };
    const changed = factsOf({
      permissions: { ...method.permissions, check: ['perm', '/', ['Sys.Modify']] },
      parameters: { properties: { content } },
      returns: { properties: { uid: { type: 'string' } } },
    });
    assert.deepEqual(findChanges(factsOf(method), changed)[route], [
      '+ parameter content defaults to images',
      '+ parameter content may be vm-vol',
      '- privileges: ["perm","/",["Sys.Audit"]]',
      '+ privileges: ["perm","/",["Sys.Modify"]]',
      '+ reply.uid: string',
    ]);
  });

  it('keeps no prose, and ignores it except for the description of privileges', () => {
    assert.doesNotMatch(JSON.stringify(factsOf(method)), /prose/);
    assert.deepEqual(findChanges(factsOf(method), factsOf({ ...method, description: 'Other.' })), {});
    const permissions = { ...method.permissions, description: 'Other.' };
    assert.equal(findChanges(factsOf(method), factsOf({ ...method, permissions }))[route]?.length, 2);
  });

  it('names a used route or parameter that a schema lacks', () => {
    const used = new Map([
      [route, ['content', 'format']],
      ['GET /pools', []],
    ]);
    assert.deepEqual(findUnsupported(used, factsOf(method)), [`${route} format`, 'GET /pools']);
  });
});
