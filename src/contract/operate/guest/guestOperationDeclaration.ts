import type { OperationCommandId } from '../../commandIds.ts';
import type { Permission } from '../../intent/permissions.ts';
import type { OptionDeclarations, OptionsOf } from '../optionDeclarations.ts';

/** Types for declaring an operation on a guest. */

/** The guest properties that a Proxmox API call depends on. */
export interface CallTarget {
  readonly node: string;
  readonly kind: 'qemu' | 'lxc';
  readonly vmid: number;
  /** `running`, `stopped`, …; `null` when not reported. */
  readonly status: string | null;
}

/** Path template of a call. `{guest}` and `{node}` are the guest's and node's paths; other placeholders are options, or come from the operation's live checks. */
export type GuestCallPath = `{${'guest' | 'node'}}/${string}` | `/cluster/${string}` | '/pools';

/** The Proxmox API call that performs an operation. */
export interface GuestCall<Declarations, Parameter extends string> {
  /** Defaults to POST. */
  readonly method?: 'PUT';
  /** Whether the call is a DELETE request. */
  readonly isDelete?: true;
  /** The path may differ between VMs and containers. */
  readonly path: GuestCallPath | Readonly<Record<CallTarget['kind'], GuestCallPath>>;
  /** Allowed parameters. A call with any other parameter is rejected before it is sent. */
  readonly parameters?: readonly Parameter[];
  /** Returns the parameters that can be derived from the options and the guest. */
  buildParams?(
    options: OptionsOf<Declarations>,
    guest: CallTarget,
  ): Readonly<Partial<Record<Parameter, string | number>>>;
  /**
   * Types of the tasks that the call starts; empty for synchronous calls. A request forwarded to HA has its own task
   * type.
   */
  readonly taskTypes: readonly string[];
}

/**
 * Declares an operation on a guest: its labels, options, preconditions and Proxmox API call. Request schemas, forms,
 * menus, buttons and the allowlist of Proxmox calls are derived from it. Checks that need the live cluster are in
 * `aggregator/changes/operations`.
 */
export interface GuestOperationDeclaration<
  Declarations extends OptionDeclarations = OptionDeclarations,
  Parameter extends string = string,
> {
  /** Title of the button, such as "Shut Down". */
  readonly title: string;
  /** The Command Palette title, such as "Shut Down Guest". Needed if `title` is only a verb. */
  readonly commandTitle?: string;
  /** Start of the progress notification, which is followed by the guest, such as "Shutting down". */
  readonly progressTitle: string;
  readonly icon: string;
  readonly command: OperationCommandId;
  /** Position in a guest's context menu or one of its submenus. `null` if the operation is not in the menu. */
  readonly menu: `${'top' | 'power' | 'snapshots' | 'manage'}@${number}` | null;

  readonly options: Declarations;
  /** Returns the initial values of the form. */
  defaultOptions?(guest: { readonly name: string | null }, now: Date): Partial<OptionsOf<Declarations>>;
  /** Why the operation cannot apply to several guests. If set, the user picks one guest from the selection. */
  readonly singleGuestReason?: string;

  /** Run states in which the operation is allowed. Defaults to all. */
  readonly allowedStates?: readonly string[];
  /**
   * Run states in which the operation is not allowed. Use this to allow it in all other states, including unknown
   * ones.
   */
  readonly excludedStates?: readonly string[];
  readonly supportsTemplates?: true;
  /** Why containers do not support the operation. */
  readonly containerUnsupportedReason?: string;
  /** Guest locks that the operation ignores. */
  readonly ignoredLocks?: 'any' | 'suspended';
  /**
   * `never`: works without quorum. `ifManaged`: needs quorum only for a guest that HA manages. By default, quorum is
   * always needed.
   */
  readonly needsQuorum?: 'never' | 'ifManaged';
  /**
   * Proxmox forwards the operation to HA for an HA guest, so it fails while HA is frozen or the guest is in the error
   * state.
   */
  readonly isForwardedToHa?: true;
  /** The permission that the caller needs. Default: {@link guestPermission}. */
  readonly permission?: Permission;
  /** The token needs one of these Proxmox privileges on the guest. */
  readonly privileges: readonly string[];
  /** The path on which it needs them instead of the guest's. */
  readonly privilegePath?: string;
  /** The privilege that it needs on the storage that the operation concerns. Default: `Datastore.AllocateSpace`. */
  readonly storagePrivilege?: string;
  /** Another path on which those privileges are sufficient. */
  readonly otherPrivilegePath?: string;
  /** Whether several guests are processed in descending VMID order, because dependencies usually have lower VMIDs. */
  readonly runsInReverseOrder?: true;

  /** Warning about the impact on the guest's users; `null` when there is none, in which case no confirmation is shown. */
  readonly warning: string | null;
  /** Whether the confirmation always appears, with the notes of the step's check, which say what will change. */
  readonly confirmsWithNotes?: true;
  /** Returns the success message, such as "Started." */
  successMessage(options: OptionsOf<Declarations>): string;
  /** Returns the message for a guest that is already in the desired state. Defaults to naming that state. */
  noOpMessage?(options: OptionsOf<Declarations>): string;

  readonly call: GuestCall<Declarations, Parameter>;
  /** Whether the task can safely be canceled. */
  readonly isCancellable?: true;
  /** The lock that Proxmox sets during the operation and leaves behind if it is interrupted. */
  readonly lock?: string;
}

/** The key permission that guest operations require by default. */
export const guestPermission = 'operate_guests';

/** Declares a guest operation and infers the types of its options. */
export function declareGuestOperation<
  const Declarations extends OptionDeclarations,
  const Parameter extends string = never,
>(
  declaration: GuestOperationDeclaration<Declarations, Parameter>,
): GuestOperationDeclaration<Declarations, Parameter> {
  return declaration;
}
