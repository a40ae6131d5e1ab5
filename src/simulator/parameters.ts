import { parameterError } from './pveError.ts';

/** Validates API parameters as Proxmox's schema check does. */

/** The validation rule for one API parameter. */
export interface Rule {
  readonly type: 'string' | 'integer' | 'number' | 'boolean';
  readonly minimum?: number;
  readonly maximum?: number;
  readonly maxLength?: number;
  readonly minLength?: number;
  readonly pattern?: RegExp;
  readonly allowedValues?: readonly string[];
  /** Returns the error message for an invalid value, or null. */
  readonly format?: (value: string, name: string) => string | null;
  readonly required?: boolean;
}

/** Rules by parameter name. A name ending in `[n]` matches numbered parameters. */
export type Rules = Readonly<Record<string, Rule>>;

export type Params = Readonly<Record<string, string>>;

/** Proxmox's error for an unknown parameter or option. */
export const unknownPropertyMessage =
  'property is not defined in schema and the schema does not allow additional properties';

/** The highest index of each numbered parameter. */
const maxIndex: Readonly<Record<string, number>> = {
  ide: 3,
  sata: 5,
  scsi: 30,
  virtio: 15,
  net: 31,
  mp: 255,
  serial: 3,
};

export const text = (options: Omit<Rule, 'type'> = {}): Rule => ({ type: 'string', ...options });
export const integer = (minimum?: number, maximum?: number): Rule => ({
  type: 'integer',
  ...(minimum === undefined ? {} : { minimum }),
  ...(maximum === undefined ? {} : { maximum }),
});
export const number = (minimum?: number, maximum?: number): Rule => ({
  ...integer(minimum, maximum),
  type: 'number',
});
export const flag: Rule = { type: 'boolean' };
export const allowedValues = (...list: readonly string[]): Rule => ({ type: 'string', allowedValues: list });
export const required = (rule: Rule): Rule => ({ ...rule, required: true });

/** The rule for a VMID. */
export const vmidRule: Rule = {
  ...integer(100, 999_999_999),
  format: (value) => (/^[1-9]\d{2,8}$/.test(value) ? null : 'value does not look like a valid VM ID'),
};

/** Returns the rule for a parameter, including numbered ones. */
export function ruleFor(rules: Rules, name: string): Rule | undefined {
  const exact = rules[name];
  if (exact !== undefined) return exact;
  const [, stem = '', index = ''] = /^([a-z]+)(0|[1-9]\d{0,2})$/.exec(name) ?? [];
  if (stem === '' || Number(index) > (maxIndex[stem] ?? 31)) return undefined;
  return rules[`${stem}[n]`];
}

/** Validates parameters like Proxmox's schema check, reporting all errors at once. */
export function checkParams(provided: Params, rules: Rules): Record<string, string> {
  const errors: Record<string, string> = {};
  const checked: Record<string, string> = {};
  for (const [name, value] of Object.entries(provided)) {
    const rule = ruleFor(rules, name);
    if (rule === undefined) {
      errors[name] = unknownPropertyMessage;
      continue;
    }
    // Words such as `on` and `true` are booleans only inside a property string.
    const message =
      rule.type === 'boolean' && !/^[01]$/.test(value)
        ? typeError('boolean', value)
        : validationError(value, rule, name);
    if (message !== null) errors[name] = message;
    else checked[name] = value;
  }
  for (const [name, rule] of Object.entries(rules)) {
    if (rule.required === true && provided[name] === undefined)
      errors[name] = 'property is missing and it is not optional';
  }
  if (Object.keys(errors).length > 0) throw parameterError(errors);
  return checked;
}

/** Validates the parameters together with the VMID from the path. */
export function checkParamsWithVmid(
  vmid: string | undefined,
  provided: Params,
  rules: Rules,
): Record<string, string> {
  if (vmid === undefined) return checkParams(provided, rules);
  const { vmid: _, ...checked } = checkParams({ ...provided, vmid }, { ...rules, vmid: vmidRule });
  return checked;
}

/** Returns `0` or `1` for any spelling of a boolean, or null for other text. */
export function flagValue(value: string): string | null {
  if (/^(?:1|on|yes|true)$/i.test(value)) return '1';
  return /^(?:0|off|no|false)$/i.test(value) ? '0' : null;
}

function typeError(type: string, value: string): string {
  return `type check ('${type}') failed - got '${value}'`;
}

/** Returns Proxmox's error message for an invalid value, or `null`. */
export function validationError(value: string, rule: Rule, name: string): string | null {
  if (rule.type === 'boolean') return flagValue(value) === null ? typeError('boolean', value) : null;
  if (rule.type === 'integer' && !/^-?\d+$/.test(value)) return typeError('integer', value);
  if (rule.type === 'number' && !/^-?\d+(?:\.\d+)?$/.test(value)) return typeError('number', value);
  const message = rule.format?.(value, name) ?? null;
  if (message !== null) return `invalid format - ${message}\n`;
  if (rule.type === 'integer' || rule.type === 'number') {
    if (rule.minimum !== undefined && Number(value) < rule.minimum)
      return `value must have a minimum value of ${rule.minimum}`;
    if (rule.maximum !== undefined && Number(value) > rule.maximum)
      return `value must have a maximum value of ${rule.maximum}`;
  }
  if (rule.maxLength !== undefined && value.length > rule.maxLength)
    return `value may only be ${rule.maxLength} characters long`;
  if (rule.minLength !== undefined && value.length < rule.minLength)
    return `value must be at least ${rule.minLength} characters long`;
  if (rule.allowedValues !== undefined && !rule.allowedValues.includes(value))
    return `value '${value}' does not have a value in the enumeration '${rule.allowedValues.join(', ')}'`;
  if (rule.pattern !== undefined && !rule.pattern.test(value))
    return 'value does not match the regex pattern';
  return null;
}
