import type { GuestCall, GuestVerbDeclaration } from '../../../contract/operate/guest/guestVerb.ts';
import type { OptionsOf, VerbTakes } from '../../../contract/operate/verbOption.ts';
import { guestPath } from '../intentCluster.ts';
import { guests, type OperatedGuest } from './operatedGuest.ts';
import type { VerbCall } from './sendVerb.ts';
import type { CallContext, Verb, VerbObstacle } from './verb.ts';

/** What a call carries. */
type Carried<Parameter extends string> = Readonly<Partial<Record<Parameter, string | number>>>;

/** What the declaration of a verb leaves open, because somebody has to look at the cluster for it. */
export interface GuestConduct<Options, Parameter extends string>
  extends Partial<Omit<Verb<OperatedGuest, Options>, 'on' | 'done' | 'already' | 'taskTypes' | 'call'>> {
  /** What the call carries besides. Rejects with `HttpFailure` when it has to ask first and gets no answer. */
  more?(guest: OperatedGuest, options: Options, context: CallContext): Promise<Carried<Parameter>>;
}

/**
 * A declared verb as it is done. Where nobody says how the guest looks afterwards, the end of its task decides; where nobody says what
 * stands against it, that is what {@link misfit} finds.
 */
export function guestVerb<Takes extends VerbTakes, Parameter extends string>(
  declared: GuestVerbDeclaration<Takes, Parameter>,
  { more, ...conduct }: GuestConduct<OptionsOf<Takes>, Parameter> = {},
): Verb<OperatedGuest, OptionsOf<Takes>> {
  const { call, isCancellable = false } = declared;
  return {
    on: guests,
    done: (options) => declared.done(options),
    ...(declared.already === undefined ? {} : { already: declared.already }),
    taskTypes: call.tasks,
    isCancellable,
    wayOut: (guest) => leftLocked(declared, guest),
    isJudgedByTask: conduct.isSo === undefined,
    isSo: () => false,
    obstacle: (guest) => misfit(declared, guest),
    call: async (guest, options, context) =>
      callFor(call, guest, options, await more?.(guest, options, context)),
    ...conduct,
  };
}

/** What to do about a guest that a failed operation left locked; `null` if it did not. */
export function leftLocked({ lock }: GuestVerbDeclaration, guest: OperatedGuest): string | null {
  return lock !== undefined && guest.lock === lock
    ? 'Read the log of its task, then unlock the guest in Proxmox before you try again.'
    : null;
}

/** Why a verb makes no sense for a guest as it is; `null` when it may be tried. */
export function misfit(
  { notForContainers, isForTemplates, from, notFrom }: GuestVerbDeclaration,
  guest: OperatedGuest,
): VerbObstacle | null {
  const { kind, vmid, isTemplate, status } = guest;
  if (kind === 'lxc' && notForContainers !== undefined)
    return { code: 'not_for_containers', message: notForContainers };
  if (isTemplate && isForTemplates !== true)
    return { code: 'guest_is_template', message: `Guest ${vmid} is a template.` };
  const isFit =
    status === null || ((from?.includes(status) ?? true) && !(notFrom?.includes(status) ?? false));
  return isFit ? null : { code: 'guest_state', message: `Guest ${vmid} is ${status}.` };
}

function callFor<Takes, Parameter extends string>(
  { method, isRemoval, path, with: own }: GuestCall<Takes, Parameter>,
  guest: OperatedGuest,
  options: OptionsOf<Takes>,
  more: Carried<Parameter> | undefined,
): VerbCall {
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
