import type { core } from 'zod';
import { configFileMessages as messages } from '../../contract/config/configFileMessages.ts';

/**
 * Explains a violation of the configuration schema, for rules that have no custom error message. Never quotes a value.
 */
export function explainConfigIssue(issue: core.$ZodRawIssue): string {
  switch (issue.code) {
    case 'invalid_type':
      return explainType(issue.expected, issue.input);
    case 'too_small':
      return limits[limitKind(issue.origin)].min({ limit: String(issue.minimum) });
    case 'too_big':
      return limits[limitKind(issue.origin)].max({ limit: String(issue.maximum) });
    case 'invalid_value':
      return messages.expectedChoice({ values: issue.values.join(', ') });
    case 'invalid_union':
      return 'options' in issue && Array.isArray(issue.options)
        ? messages.expectedChoice({ values: issue.options.join(', ') })
        : messages.invalidValue();
    case 'invalid_format':
      return issue.format === 'url' ? messages.expectedUrl() : messages.invalidValue();
    default:
      return messages.invalidValue();
  }
}

function explainType(expected: string, value: unknown): string {
  if (value === undefined) return messages.required();
  if (value === null) return messages.missingValue();
  const text = typeof value === 'string' ? value.trim() : '';
  switch (expected) {
    case 'int':
      return messages.expectedInteger();
    case 'number':
      return /^-?\d+(?:\.\d+)?$/.test(text) ? messages.quotedNumber() : messages.expectedNumber();
    case 'boolean':
      return /^(?:true|false)$/i.test(text) ? messages.quotedBoolean() : messages.expectedBoolean();
    case 'string':
      return typeof value === 'object' ? messages.expectedText() : messages.unquotedText();
    case 'array':
      return messages.expectedList();
    default:
      return messages.expectedMapping();
  }
}

const limits = {
  number: { min: messages.tooSmall, max: messages.tooBig },
  string: { min: messages.tooShort, max: messages.tooLong },
  list: { min: messages.tooFewEntries, max: messages.tooManyEntries },
} as const;

function limitKind(origin: string): keyof typeof limits {
  if (origin === 'number' || origin === 'int') return 'number';
  return origin === 'string' ? 'string' : 'list';
}
