import type { GuestCall, GuestOperationDeclaration } from '../../../contract/operate/guest/guestVerb.ts';
import type { OptionsOf, OptionDeclarations } from '../../../contract/operate/verbOption.ts';
import { guestPath } from '../intentCluster.ts';
import { guestStepMessages } from './guestStepMessages.ts';
import { guests, type OperatedGuest } from './operatedGuest.ts';
import type { OperationCall } from './sendVerb.ts';
import type { CallContext, Operation, StepBlocker } from './verb.ts';

/** Builds an executable guest operation from its declaration. */

/** The parameters of a call. */
type Carried<Parameter extends string> = Readonly<Partial<Record<Parameter, string | number>>>;

/** The parts of a guest operation that its declaration cannot provide, because they depend on the live cluster. */
export interface GuestConduct<Options, Parameter extends string>
  extends Partial<Omit<Operation<OperatedGuest, Options>, 'on' | 'done' | 'already' | 'taskTypes' | 'call'>> {
  /** Returns additional parameters for the call. Rejects with `HttpFailure` when a required read fails. */
  more?(guest: OperatedGuest, options: Options, context: CallContext): Promise<Carried<Parameter>>;
}

/**
 * Combines a declaration with its live checks. By default, the task's result decides success, and {@link misfit}
 * finds the blockers.
 */
export function guestOperation<Takes extends OptionDeclarations, Parameter extends string>(
  declared: GuestOperationDeclaration<Takes, Parameter>,
  { more, ...conduct }: GuestConduct<OptionsOf<Takes>, Parameter> = {},
): Operation<OperatedGuest, OptionsOf<Takes>> {
  const { call, isCancellable = false } = declared;
  return {
    on: guests,
    done: (options) => declared.done(options),
    ...(declared.already === undefined ? {} : { already: declared.already }),
    taskTypes: call.tasks,
    isCancellable,
    wayOut: (guest) => leftLocked(declared, guest),
    isVerifiedByTask: conduct.isSo === undefined,
    isSo: () => false,
    blocker: (guest) => misfit(declared, guest),
    call: async (guest, options, context) =>
      callFor(call, guest, options, await more?.(guest, options, context)),
    ...conduct,
  };
}

/** Returns recovery advice for a guest that a failed operation left locked, or `null`. */
export function leftLocked({ lock }: GuestOperationDeclaration, guest: OperatedGuest): string | null {
  return lock !== undefined && guest.lock === lock ? guestStepMessages.leftLocked() : null;
}

/** Returns why an operation does not apply to a guest's type or state, or `null` when it does. */
export function misfit(
  { notForContainers, isForTemplates, from, notFrom }: GuestOperationDeclaration,
  guest: OperatedGuest,
): StepBlocker | null {
  const { kind, vmid, isTemplate, status } = guest;
  if (kind === 'lxc' && notForContainers !== undefined)
    return { code: 'not_for_containers', message: notForContainers };
  if (isTemplate && isForTemplates !== true)
    return { code: 'guest_is_template', message: guestStepMessages.isTemplate({ vmid }) };
  const isFit =
    status === null || ((from?.includes(status) ?? true) && !(notFrom?.includes(status) ?? false));
  return isFit
    ? null
    : { code: 'guest_state', message: guestStepMessages.wrongState({ vmid, status: String(status) }) };
}

function callFor<Takes, Parameter extends string>(
  { method, isRemoval, path, with: own }: GuestCall<Takes, Parameter>,
  guest: OperatedGuest,
  options: OptionsOf<Takes>,
  more: Carried<Parameter> | undefined,
): OperationCall {
  const { node, kind, vmid } = guest;
  const given: Readonly<Record<string, unknown>> = { ...options };
  const filled = (typeof path === 'string' ? path : path[kind])
    .replace('{guest}', guestPath(node, kind, vmid))
    .replace('{node}', `/nodes/${encodeURIComponent(node)}`)
    .replace(/\{(\w+)\}/g, (_part, name: string) => encodeURIComponent(String(given[name])));
  if (isRemoval === true) return { removes: filled };
  return {
    path: filled,
    params: { ...own?.(options, guest), ...more },
    ...(method === undefined ? {} : { method }),
  };
}
