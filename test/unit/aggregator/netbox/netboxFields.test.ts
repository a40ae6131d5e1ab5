import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { kindDefinitions } from '../../../../src/netbox/kinds.ts';
import { netboxFields } from '../../../support/netbox/netboxFields.ts';
import { itWith, referenceData } from '../../../support/referenceData.ts';

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly maxLength?: number;
  readonly enum?: readonly unknown[];
  readonly oneOf?: readonly Schema[];
  readonly $ref?: string;
}
interface Document {
  readonly paths: Readonly<
    Record<string, Record<string, { requestBody: { content: Record<string, { schema: Schema }> } }>>
  >;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

describe("the stand-in's NetBox schema", () => {
  it('covers every synced kind', () => {
    assert.deepEqual(
      Object.keys(netboxFields)
        .filter((path) => !/\/(endpoints|regions|settings|services|journal-entries)\//.test(path))
        // Hardware discovery writes these outside the sync's plan.
        .filter((path) => !path.endsWith('/sync-state/interfaces/'))
        .sort(),
      Object.values(kindDefinitions)
        .map(({ path }) => path)
        .sort(),
    );
  });

  const file = referenceData('netbox/openapi-4.7.3.json.gz');
  itWith(file)('agrees with the OpenAPI schema of NetBox', () => {
    const { paths, components } = JSON.parse(gunzipSync(readFileSync(file)).toString()) as Document;
    for (const [path, fields] of Object.entries(netboxFields)) {
      // The recorded schema omits tenancy. The tests against a real NetBox cover it.
      if (path.startsWith('/tenancy/')) continue;
      const operation = paths[`/api${path}`]?.post ?? paths[`/api${path}{id}/`]?.patch;
      const body = operation?.requestBody.content['application/json']?.schema;
      const name = (body?.oneOf?.[0] ?? body)?.$ref?.split('/').at(-1) ?? '';
      const schema = components.schemas[name] ?? assert.fail(`${path} has no schema`);
      for (const [field, facts] of Object.entries(fields)) {
        const known = schema.properties?.[field] ?? assert.fail(`${path} has no field ${field}`);
        const target = `${path} ${field}`;
        assert.equal(schema.required?.includes(field) === true, facts.isRequired === true, target);
        if (facts.maxLength !== undefined)
          assert.equal(known.maxLength ?? known.oneOf?.[0]?.maxLength, facts.maxLength, target);
        for (const choice of facts.choices ?? [])
          assert.ok(known.enum?.includes(choice), `${target} ${choice}`);
      }
    }
  });
});
