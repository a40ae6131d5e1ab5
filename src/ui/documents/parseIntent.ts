import type * as z from 'zod';
import { type IntentDocument, intentDocumentSchema } from '../../contract/intent/intentDocument.ts';
import {
  findPasteErrors,
  parseSource,
  type SourcePath,
  type SourceRange,
  type SourceTree,
} from '../../contract/source/sourceTree.ts';
import { findContradictions } from './contradictions.ts';
import { intentEditorMessages } from './intentEditorMessages.ts';
import type { IntentLanguage } from './intentFile.ts';
import { schemaProblems } from './schemaProblems.ts';

/** Parses and validates intent documents. */

/** A problem in a document, with its location. */
export interface IntentDiagnostic {
  readonly severity: 'error' | 'warning' | 'information';
  /** A stable code. Diagnostics from a plan use the server's code. */
  readonly code: string;
  readonly message: string;
  readonly path: SourcePath;
  readonly range: SourceRange;
  /**
   * An editor with the JSON schema also reports `syntax` and `schema` problems. Only this extension reports the other
   * problems.
   */
  readonly origin: 'syntax' | 'schema' | 'semantic';
  /** A quick fix: its title and the replacement text, which keeps the range's quotes unless it is verbatim. */
  readonly fix?: { readonly title: string; readonly text: string; readonly isVerbatim?: boolean };
  /** A related location. */
  readonly related?: { readonly message: string; readonly range: SourceRange };
}

/** The result of parsing. `document` is set only if there are no errors. */
export interface ParsedIntent {
  readonly document: IntentDocument | null;
  /** The cluster key, which may be available even if the document has errors. */
  readonly cluster: string | null;
  readonly findings: readonly IntentDiagnostic[];
  readonly source: SourceTree;
}

/** Parses a document and runs all checks that do not need a server. */
export function parseIntent(text: string, language: IntentLanguage): ParsedIntent {
  const parsed = validate(parseSource(text, language));
  const artifacts = parsed.document === null ? findPasteErrors(text) : [];
  if (artifacts.length === 0) return parsed;
  const findings = artifacts.map(
    ({ range, message }): IntentDiagnostic => ({
      severity: 'error',
      code: 'syntax',
      message,
      path: [],
      range,
      origin: 'semantic',
    }),
  );
  return { ...parsed, findings };
}

function validate(source: SourceTree): ParsedIntent {
  const findings: IntentDiagnostic[] = source.errors.map(({ message, range }) => ({
    severity: 'error',
    code: 'syntax',
    message,
    path: [],
    range,
    origin: 'syntax',
  }));
  const cluster = stringAt(source.value, 'cluster');
  if (source.value === undefined || source.value === null) {
    if (findings.length === 0)
      findings.push(
        schemaDiagnostic(source, {
          code: 'empty',
          message: intentEditorMessages.emptyDocument(),
          path: [],
          at: 'value',
        }),
      );
    return { document: null, cluster, findings, source };
  }
  const parsed = intentDocumentSchema.safeParse(withoutSharedValues(source.value));
  // After a syntax error the parsed data is unreliable and would cause false schema errors.
  if (!parsed.success && findings.length === 0) findings.push(...schemaDiagnostics(parsed.error, source));
  findings.push(...duplicateVmids(source));
  for (const problem of parsed.success ? findContradictions(parsed.data) : [])
    findings.push({
      ...schemaDiagnostic(source, { ...problem, code: 'contradiction', at: 'value' }),
      origin: 'semantic',
    });
  const isValid = parsed.success && findings.every(({ severity }) => severity !== 'error');
  return { document: isValid ? parsed.data : null, cluster, findings, source };
}

/** Keys at the top that start with `x-` only hold YAML anchors. */
function withoutSharedValues(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).filter(([key]) => !key.startsWith('x-')));
}

function schemaDiagnostics(error: z.ZodError, source: SourceTree): IntentDiagnostic[] {
  return schemaProblems(error, source.value).map((problem) => schemaDiagnostic(source, problem));
}

function schemaDiagnostic(
  source: SourceTree,
  problem: { code: string; message: string; path: SourcePath; at: 'key' | 'value' },
): IntentDiagnostic {
  const { code, message, path, at } = problem;
  return {
    severity: 'error',
    code,
    message,
    path,
    range: at === 'key' ? source.keyRange(path) : source.valueRange(path),
    origin: 'schema',
  };
}

/** Reports guests that appear twice, because the result would depend on the order of their entries. */
function duplicateVmids(source: SourceTree): IntentDiagnostic[] {
  const firstIndexByVmid = new Map<number, number>();
  const findings: IntentDiagnostic[] = [];
  for (const [index, guest] of guestsOf(source.value).entries()) {
    const vmid = typeof guest === 'object' && guest !== null && 'vmid' in guest ? guest.vmid : undefined;
    if (typeof vmid !== 'number') continue;
    const earlier = firstIndexByVmid.get(vmid);
    if (earlier === undefined) {
      firstIndexByVmid.set(vmid, index);
      continue;
    }
    const path = ['guests', index, 'vmid'];
    findings.push({
      severity: 'error',
      code: 'vmid_repeated',
      message: intentEditorMessages.duplicateVmid({ vmid }),
      path,
      range: source.valueRange(path),
      origin: 'semantic',
      related: {
        message: intentEditorMessages.firstEntry(),
        range: source.valueRange(['guests', earlier, 'vmid']),
      },
    });
  }
  return findings;
}

function guestsOf(value: unknown): readonly unknown[] {
  if (typeof value !== 'object' || value === null || !('guests' in value)) return [];
  return Array.isArray(value.guests) ? value.guests : [];
}

function stringAt(value: unknown, key: string): string | null {
  if (typeof value !== 'object' || value === null) return null;
  const found = (value as Readonly<Record<string, unknown>>)[key];
  return typeof found === 'string' && found !== '' ? found : null;
}
