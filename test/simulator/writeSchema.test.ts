import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { ruleFor } from '../../src/simulator/parameters.ts';
import { configRules } from '../../src/simulator/writes/configRules.ts';
import { matchWrite } from '../../src/simulator/writes/writeRoutes.ts';
import { itWith, referenceData } from '../support/referenceData.ts';

const folder = referenceData('pve-ha/');

interface Schema {
  readonly type?: string;
  readonly enum?: readonly string[];
  readonly minimum?: number | string;
  readonly maximum?: number;
  readonly maxLength?: number;
  /** The options of a property string, or the name of a format. */
  readonly 'x-pve-format'?: string | Readonly<Record<string, Schema>>;
  readonly 'x-pve-alias'?: string;
  readonly default_key?: number;
  readonly optional?: number;
}
interface Operation {
  readonly parameters?: readonly { readonly name: string; readonly in: string; readonly schema: Schema }[];
  readonly requestBody?: {
    readonly content: Readonly<
      Record<
        string,
        {
          readonly schema: {
            readonly required?: readonly string[];
            readonly properties?: Readonly<Record<string, Schema>>;
          };
        }
      >
    >;
  };
}

/** Parameters of features that are not simulated: restoring, importing, and the target side of a migration. */
const unsupported =
  /^(?:archive|restore|import-working-storage|live-restore|migratedfrom|migration_\w+|stateuri|targetstorage|nets-host-mtu|with-conntrack-state)$/;

/** Disk geometry options, which Proxmox VE 9 no longer accepts. */
const geometry = /^(?:cyls|heads|secs|trans)$/;

/** Yields sample values for an option, each with whether Proxmox accepts it. */
function* samples({ type, enum: words, minimum, maximum }: Schema): Generator<readonly [string, boolean]> {
  if (words !== undefined) {
    for (const word of words) yield [word, true];
    yield ['nonsense', false];
  } else if (type === 'boolean') yield* [['1', true] as const, ['perhaps', false] as const];
  else if (type === 'integer' || type === 'number') {
    yield ['much', false];
    yield [String(Math.max(2, Number(minimum ?? 0))), true];
    if (minimum !== undefined) yield [String(Number(minimum) - 1), false];
    if (maximum !== undefined)
      yield* [[String(maximum), true] as const, [String(maximum + 1), false] as const];
  }
}

/** Returns the options that a property string cannot omit. */
function requiredPart(kind: string, name: string): string {
  if (name === 'net[n]') return kind === 'qemu' ? 'virtio' : 'name=eth0';
  return { agent: '1', features: '', machine: '', 'mp[n]': 'nas:8,mp=/srv', vga: '' }[name] ?? 'nas:8';
}

describe('parameters of simulated writes', () => {
  for (const release of ['8.3', '9.1']) {
    const file = new URL(`pve-api-${release}.json`, folder);
    itWith(file)(`take the options of property strings of ${release}, with the same bounds`, () => {
      const { paths } = JSON.parse(readFileSync(file, 'utf8')) as {
        paths: Record<string, Record<string, Operation>>;
      };
      const differences: string[] = [];
      let seen = 0;
      for (const kind of ['qemu', 'lxc'] as const) {
        const body = paths[`/nodes/{node}/${kind}/{vmid}/config`]?.put?.requestBody?.content;
        for (const [name, { 'x-pve-format': options }] of Object.entries(
          Object.values(body ?? {})[0]?.schema.properties ?? {},
        )) {
          const format = ruleFor(configRules[kind], name.replace('[n]', '0'))?.format;
          if (typeof options !== 'object' || format === undefined || name === 'memory') continue;
          for (const [option, schema] of Object.entries(options))
            for (const [value, isValid] of samples(schema)) {
              if (schema['x-pve-alias'] !== undefined || geometry.test(option)) continue;
              seen += 1;
              const text =
                option === 'model' || option === 'enabled'
                  ? value
                  : `${requiredPart(kind, name)},${option}=${value}`;
              const wrong = format(text, name);
              if ((wrong === null) !== isValid) differences.push(`${kind} ${name} ${text}: ${wrong}`);
            }
        }
      }
      assert.ok(seen > 400, String(seen));
      assert.deepEqual(differences, []);
    });

    itWith(file)(`match the published schema of ${release}, including the bounds`, () => {
      const { paths } = JSON.parse(readFileSync(file, 'utf8')) as {
        paths: Record<string, Record<string, Operation>>;
      };
      const differences: string[] = [];
      let seen = 0;
      for (const [path, operations] of Object.entries(paths)) {
        for (const [method, operation] of Object.entries(operations)) {
          const match = matchWrite(method.toUpperCase(), path.replaceAll(/\{(\w+)\}/g, 'x'));
          if (match === null || match.route.template !== path) continue;
          const { rules } = match.route;
          const body = Object.values(operation.requestBody?.content ?? {})[0]?.schema;
          const expected = [
            ...Object.entries(body?.properties ?? {}),
            ...(operation.parameters ?? [])
              .filter((parameter) => parameter.in === 'query')
              .map(({ name, schema }): [string, Schema] => [name, schema]),
          ];
          for (const [name, schema] of expected) {
            if (unsupported.test(name)) continue;
            seen += 1;
            const label = `${method} ${path} ${name}`;
            const rule = rules[name] ?? ruleFor(rules, name.replace('[n]', '0'));
            if (rule === undefined) {
              differences.push(`${label}: unknown`);
              continue;
            }
            if ((body?.required?.includes(name) ?? false) !== (rule.required ?? false))
              differences.push(`${label}: required`);
            if (schema.type !== rule.type) differences.push(`${label}: ${schema.type} is not ${rule.type}`);
            if (schema.minimum !== undefined && Number(schema.minimum) !== rule.minimum)
              differences.push(`${label}: minimum ${schema.minimum} is not ${rule.minimum}`);
            if (schema.maximum !== rule.maximum)
              differences.push(`${label}: maximum ${schema.maximum} is not ${rule.maximum}`);
            if (schema.maxLength !== rule.maxLength)
              differences.push(`${label}: length ${schema.maxLength} is not ${rule.maxLength}`);
            if (
              schema.enum !== undefined &&
              rule.allowedValues !== undefined &&
              schema.enum.join() !== rule.allowedValues.join()
            )
              differences.push(`${label}: ${schema.enum.join()} is not ${rule.allowedValues.join()}`);
          }
        }
      }
      assert.ok(seen > 100);
      assert.deepEqual(differences, []);
    });
  }
});
