import { redactFreeText, redactSettings } from '../../../../base/redactFreeText.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import { type IntentActor, permissionFor } from '../../facts/intentActor.ts';
import { type CheckResult, warning } from '../findings/checkResult.ts';
import { optionFindingMessages } from './optionFindingMessages.ts';
/** An entry that can be compared for its caller, and what was left out. */
export interface VisibleEntry {
  readonly diff: ParsedDiff;
  readonly findings: readonly CheckResult[];
}

/** Removes the values that the guest's page hides from this caller, because a comparison would confirm a guess at them. */
export function withoutHiddenValues(diff: ParsedDiff, actor: IntentActor): VisibleEntry {
  const payload = { ...diff.payload };
  const findings: CheckResult[] = [];
  const permission = permissionFor('update', diff.kind);
  const field = 'cloud_init.ssh_keys';
  if (payload.description !== undefined) payload.description = redactFreeText(payload.description);
  if (payload.entrypoint !== undefined) payload.entrypoint = redactSettings(payload.entrypoint);
  if (payload.expect !== undefined && !actor.has(permission))
    payload.expect = { ...payload.expect, ssh_keys: undefined };
  const namesKeys = payload.cloud_init?.ssh_keys !== undefined || payload.reset?.includes(field) === true;
  if (diff.kind === 'qemu' && namesKeys && !actor.has(permission)) {
    payload.cloud_init = { ...payload.cloud_init, ssh_keys: undefined };
    payload.reset = payload.reset?.filter((name) => name !== field);
    payload.unmanaged = [...(payload.unmanaged ?? []), field];
    findings.push(warning('not_compared', optionFindingMessages.keysNotCompared.finding(), field));
  }
  if ((payload.env !== undefined || payload.reset?.includes('env')) && !actor.has(permission)) {
    delete payload.env;
    payload.reset = payload.reset?.filter((name) => name !== 'env');
    payload.unmanaged = [...(payload.unmanaged ?? []), 'env'];
    findings.push(
      warning('not_compared', optionFindingMessages.variablesNotCompared.finding({ permission }), 'env'),
    );
  }
  return { diff: { ...diff, payload }, findings };
}
