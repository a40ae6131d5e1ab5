import { guestLabel } from '../../../../contract/guestName.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import type {
  GuestCall,
  GuestOperationDeclaration,
} from '../../../../contract/operate/guest/guestOperationDeclaration.ts';
import type { OptionDeclarations, OptionsOf } from '../../../../contract/operate/optionDeclarations.ts';
import { guestPath, nodePath } from '../../../../pve/api/paths.ts';
import { guestStepMessages } from './guestStepMessages.ts';
import { type GuestSubject, guests } from './guestSubject.ts';
import type { CallContext, Operation, StepBlocker } from './operation.ts';
import type { OperationCall } from './sendOperationCall.ts';

/** Builds an executable guest operation from its declaration. */

/** The parameters of a call. */
type CallParams<Parameter extends string> = Readonly<Partial<Record<Parameter, string | number>>>;

/** The parts of a guest operation that its declaration cannot provide, because they depend on the live cluster. */
export interface GuestOperationHooks<Options, Parameter extends string>
  extends Partial<
    Omit<
      Operation<GuestSubject, Options>,
      'subjectKind' | 'successMessage' | 'noOpMessage' | 'taskTypes' | 'call'
    >
  > {
  /** Returns additional parameters for the call. Rejects with `HttpFailure` when a required read fails. */
  extraParams?(guest: GuestSubject, options: Options, context: CallContext): Promise<CallParams<Parameter>>;
  /** Returns the values of the placeholders in the call's path that are not options. Rejects like `extraParams`. */
  pathValues?(
    guest: GuestSubject,
    options: Options,
    context: CallContext,
  ): Promise<Readonly<Record<string, string>>>;
}

/**
 * Combines a declaration with its live checks. By default, the task's result decides success, and {@link applicabilityBlocker}
 * finds the blockers.
 */
export function guestOperation<Declarations extends OptionDeclarations, Parameter extends string>(
  declaration: GuestOperationDeclaration<Declarations, Parameter>,
  { extraParams, pathValues, ...hooks }: GuestOperationHooks<OptionsOf<Declarations>, Parameter> = {},
): Operation<GuestSubject, OptionsOf<Declarations>> {
  const { call, isCancellable = false } = declaration;
  return {
    subjectKind: guests,
    successMessage: (options) => declaration.successMessage(options),
    ...(declaration.noOpMessage === undefined ? {} : { noOpMessage: declaration.noOpMessage }),
    taskTypes: call.taskTypes,
    isCancellable,
    recoveryHint: (guest) => lockRecoveryHint(declaration, guest),
    isVerifiedByTask: hooks.isInDesiredState === undefined,
    isInDesiredState: () => false,
    blocker: (guest) => applicabilityBlocker(declaration, guest),
    call: async (guest, options, context) =>
      buildCall(
        call,
        guest,
        options,
        await pathValues?.(guest, options, context),
        await extraParams?.(guest, options, context),
      ),
    ...hooks,
  };
}

/** Returns recovery advice for a guest that a failed operation left locked, or `null`. */
export function lockRecoveryHint({ lock }: GuestOperationDeclaration, guest: GuestSubject): string | null {
  return lock !== undefined && guest.lock === lock ? guestStepMessages.leftLocked() : null;
}

/** Returns why an operation does not apply to a guest's type or state, or `null` when it does. */
export function applicabilityBlocker(
  {
    containerUnsupportedReason: containerRejection,
    supportsTemplates,
    allowedStates,
    excludedStates,
  }: GuestOperationDeclaration,
  guest: GuestSubject,
): StepBlocker | null {
  const { kind, isTemplate, status } = guest;
  if (kind === 'lxc' && containerRejection !== undefined)
    return { code: reasonCodes.containerUnsupported, message: containerRejection };
  if (isTemplate && supportsTemplates !== true)
    return { code: 'guest_is_template', message: guestStepMessages.isTemplate({ guest: guestLabel(guest) }) };
  const isAllowed =
    status === null ||
    ((allowedStates?.includes(status) ?? true) && !(excludedStates?.includes(status) ?? false));
  return isAllowed
    ? null
    : {
        code: reasonCodes.invalidGuestState,
        message: guestStepMessages.wrongState({ guest: guestLabel(guest), status: String(status) }),
      };
}

function buildCall<Declarations, Parameter extends string>(
  { method, isDelete, path, buildParams }: GuestCall<Declarations, Parameter>,
  guest: GuestSubject,
  options: OptionsOf<Declarations>,
  pathValues: Readonly<Record<string, string>> | undefined,
  extraParams: CallParams<Parameter> | undefined,
): OperationCall {
  const { node, kind, vmid } = guest;
  const optionValues: Readonly<Record<string, unknown>> = { ...options, ...pathValues };
  const resolvedPath = (typeof path === 'string' ? path : path[kind])
    .replace('{guest}', guestPath(node, kind, vmid))
    .replace('{node}', nodePath(node))
    .replace(/\{(\w+)\}/g, (_part, name: string) => encodeURIComponent(String(optionValues[name])));
  if (isDelete === true) return { deletePath: resolvedPath };
  return {
    path: resolvedPath,
    params: { ...buildParams?.(options, guest), ...extraParams },
    ...(method === undefined ? {} : { method }),
  };
}
