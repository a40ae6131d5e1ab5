import type * as z from 'zod';
import type { MessageFormat } from '../../base/messageCatalog.ts';
import { plainText } from '../../base/text.ts';
import { intentOps } from '../../contract/intent/diff.ts';
import { exclusionOf } from '../../contract/intent/options/excludedOptions.ts';
import { exclusionMessages } from '../../contract/intent/options/exclusionMessages.ts';
import { optionOfField, optionsOfKey } from '../../contract/intent/options/guestOptions.ts';
import type { SourcePath } from '../../contract/source/sourceTree.ts';
import { valueAt } from '../../contract/source/sourceTree.ts';
import { intentEditorMessages } from './intentEditorMessages.ts';

/** Converts Zod validation issues into readable problems for an intent document. */

/** A schema violation with its message and location. */
export interface SchemaProblem {
  readonly code: string;
  readonly message: string;
  readonly path: SourcePath;
  /** Whether the problem is with the key or with its value. */
  readonly at: 'key' | 'value';
}

/** Returns the schema violations of a document. For each path, only the last and most specific issue is kept. */
export function schemaProblems(error: z.ZodError, value: unknown): SchemaProblem[] {
  const byPath = new Map<string, SchemaProblem>();
  for (const problem of error.issues.flatMap((issue) => problemsOf(issue, [], value))) {
    const path = JSON.stringify(problem.path);
    // Zod also applies the length limits of a list to a text, and those of a text to a list.
    const isLimit = problem.code === 'too_big' || problem.code === 'too_small';
    if (!isLimit || byPath.get(path)?.code !== 'invalid_type') byPath.set(path, problem);
  }
  return [...byPath.values()];
}

function problemsOf(issue: z.core.$ZodIssue, parentPath: SourcePath, value: unknown): SchemaProblem[] {
  const path = [...parentPath, ...issue.path.map((step) => (typeof step === 'symbol' ? String(step) : step))];
  const field = fieldName(path);
  const toProblems = (message: string, code: string = issue.code): SchemaProblem[] => [
    { code, message, path, at: 'value' },
  ];
  if (valueAt(value, path) === 'default' && isOption(field))
    return toProblems(intentEditorMessages.useReset({ field }));
  if (field === 'template' && valueAt(value, path) === true)
    return toProblems(intentEditorMessages.useMakeTemplate());
  const quoted = quotedValueError(issue, valueAt(value, path));
  if (quoted !== null) return toProblems(quoted({ field }));
  switch (issue.code) {
    case 'unrecognized_keys':
      return issue.keys.map((key) => ({
        code: 'unknown_key',
        message: unknownKeyText(key, valueAt(value, path)),
        path: [...path, key],
        at: 'key',
      }));
    case 'invalid_type':
      if (valueAt(value, path) === undefined)
        return toProblems(intentEditorMessages.missing({ field }), 'missing');
      if (valueAt(value, path) === null) return toProblems(intentEditorMessages.emptyValue({ field }));
      return toProblems(
        typeErrors[issue.expected]?.({ field }) ??
          intentEditorMessages.expectedType({ field, type: issue.expected }),
      );
    case 'invalid_value':
      if (valueAt(value, path) === undefined)
        return toProblems(intentEditorMessages.missing({ field }), 'missing');
      return toProblems(
        intentEditorMessages.invalidChoice({ field, values: formatAlternatives(issue.values) }),
      );
    case 'invalid_union': {
      // A guest's `op` selects its schema variant, so report the problem there. Other unions are reported as a whole.
      if ('discriminator' in issue && issue.discriminator === 'op') {
        const opPath = path.at(-1) === 'op' ? path : [...path, 'op'];
        const missing = valueAt(value, opPath) === undefined;
        const format = missing ? intentEditorMessages.missingChoice : intentEditorMessages.invalidChoice;
        return [
          {
            code: missing ? 'missing' : 'invalid_value',
            message: format({ field: 'op', values: formatAlternatives(intentOps) }),
            path: opPath,
            at: 'value',
          },
        ];
      }
      if (valueAt(value, path) === null) return toProblems(intentEditorMessages.emptyValue({ field }));
      const nested = issue.errors.find((issues) => issues.some(({ code }) => code !== 'invalid_type'));
      return nested === undefined
        ? toProblems(intentEditorMessages.invalid({ field }))
        : nested.flatMap((inner) => problemsOf(inner, path, value));
    }
    case 'too_small':
      return toProblems(limitErrors[limitKind(issue.origin)].min({ field, limit: String(issue.minimum) }));
    case 'too_big': {
      const message = limitErrors[limitKind(issue.origin)].max({ field, limit: String(issue.maximum) });
      const hint = unitHint(path.at(-1), valueAt(value, path));
      return toProblems(hint === null ? message : `${message} ${hint}`);
    }
    default:
      return toProblems(intentEditorMessages.invalidWithReason({ field, reason: issue.message }));
  }
}

/** Returns the message for a number or a boolean that was written as a string. */
function quotedValueError(issue: z.core.$ZodIssue, value: unknown): MessageFormat<'field'> | null {
  if (typeof value !== 'string') return null;
  const expected =
    issue.code === 'invalid_value'
      ? typeof issue.values.find((choice) => String(choice) === value)
      : issue.code === 'invalid_type' && issue.expected;
  if (expected === 'number' && /^-?\d+(?:\.\d+)?$/.test(value)) return intentEditorMessages.quotedNumber;
  return expected === 'boolean' && /^(?:true|false)$/.test(value) ? intentEditorMessages.quotedBoolean : null;
}

const typeErrors: Readonly<Record<string, MessageFormat<'field'>>> = {
  string: intentEditorMessages.expectedString,
  number: intentEditorMessages.expectedNumber,
  int: intentEditorMessages.expectedInteger,
  boolean: intentEditorMessages.expectedBoolean,
  array: intentEditorMessages.expectedList,
  object: intentEditorMessages.expectedMapping,
  record: intentEditorMessages.expectedMapping,
};

const limitErrors = {
  number: { min: intentEditorMessages.tooSmall, max: intentEditorMessages.tooBig },
  string: { min: intentEditorMessages.tooFewCharacters, max: intentEditorMessages.tooManyCharacters },
  list: { min: intentEditorMessages.tooFewEntries, max: intentEditorMessages.tooManyEntries },
} as const;

function limitKind(origin: string): keyof typeof limitErrors {
  if (origin === 'number' || origin === 'int') return 'number';
  return origin === 'string' ? 'string' : 'list';
}

/** Suggests the value in the field's unit if a size appears to be given in bytes; otherwise returns `null`. */
function unitHint(field: string | number | undefined, value: unknown): string | null {
  const [bytes, unit] =
    field === 'memory_mib' || field === 'swap'
      ? [1024 ** 2, 'MiB']
      : field === 'disk_gb' || field === 'size_gib'
        ? [1024 ** 3, 'GiB']
        : [0, ''];
  return typeof value === 'number' && bytes > 0 && value >= bytes && value % bytes === 0
    ? intentEditorMessages.looksLikeBytes({ unit, value: value / bytes })
    : null;
}

function isOption(field: string): boolean {
  return (optionOfField('qemu', field) ?? optionOfField('lxc', field)) !== undefined;
}

function unknownKeyText(key: string, parent: unknown): string {
  const name = plainText(key, 60);
  if (/passw/i.test(key) && key !== 'password_secret') return intentEditorMessages.passwordKey({ key: name });
  const op = typeof parent === 'object' && parent !== null && 'op' in parent ? parent.op : undefined;
  const features = key === 'features' ? JSON.stringify(valueAt(parent, [key]) ?? '').match(/\w+/g) : null;
  const rootFeature = features?.find((word) => exclusionOf(`features.${word}`) !== undefined);
  if (rootFeature !== undefined) return unknownKeyText(rootFeature, parent);
  const isFeature = exclusionOf(`features.${key}`) !== undefined;
  const exclusion = isFeature ? 'rootOnly' : exclusionOf(key);
  if (/^lxc(?:\.|$)/.test(key)) return intentEditorMessages.rawContainerKey({ key: name });
  if (exclusion === 'rootOnly') {
    const program = isFeature || valueAt(parent, ['kind']) === 'lxc' ? 'pct' : 'qm';
    return intentEditorMessages.rootOnlyKey({
      key: name,
      command: `${program} set VMID --${isFeature ? `features ${name}=` : `${name} `}VALUE`,
    });
  }
  if (exclusion !== undefined && exclusion !== 'template' && op !== undefined && op !== 'delete')
    return intentEditorMessages.excludedKey({ key: name, reason: exclusionMessages[exclusion]() });
  const fields = new Set(
    [...optionsOfKey('qemu', key), ...optionsOfKey('lxc', key)].map(({ field }) => field),
  );
  if (op !== undefined && op !== 'delete' && fields.size > 0)
    return intentEditorMessages.proxmoxKey({ key: name, fields: formatAlternatives([...fields]) });
  return typeof op === 'string'
    ? intentEditorMessages.unknownKeyForOperation({ key: name, op: plainText(op, 20) })
    : intentEditorMessages.unknownKey({ key: name });
}

/** Returns the subject of a message: the field's path within its guest entry, the entry itself, or the document. */
function fieldName(path: SourcePath): string {
  const inner = path[0] === 'guests' && typeof path[1] === 'number' ? path.slice(2) : path;
  if (inner.length > 0) return inner.join('.');
  return path.length > 0 ? intentEditorMessages.theGuest() : intentEditorMessages.theDocument();
}

function formatAlternatives(values: readonly unknown[]): string {
  const names = values.map(String);
  const last = names.pop() ?? '';
  return names.length === 0 ? last : intentEditorMessages.alternatives({ values: names.join(', '), last });
}
