import type { OperationCommandId } from '../../commandIds.ts';
import type { Permission } from '../../intent/permissions.ts';
import {
  type OperationDeclaration,
  type PrivilegeTarget,
  privilegesOn,
  type RequiredPrivilege,
} from '../operationDeclaration.ts';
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

/** The fields that {@link declareGuestOperation} derives. */
type DerivedField = 'subject' | 'cli' | 'permission' | 'requiredPrivileges' | 'preconditions';

/** Declares an operation on a guest. Its menus and the allowlist of Proxmox calls are also derived from this. */
export interface GuestOperationDeclaration<
  Declarations extends OptionDeclarations = OptionDeclarations,
  Parameter extends string = string,
> extends Omit<OperationDeclaration<Declarations>, DerivedField> {
  /** The Command Palette title, such as "Shut Down Guest". Needed if `title` is only a verb. */
  readonly commandTitle?: string;
  readonly icon: string;
  readonly command: OperationCommandId;
  /** Position in a guest's context menu or in its More Actions. `null` if the operation is in neither. */
  readonly menu: `${'daily' | 'top' | 'snapshots' | 'manage'}@${number}` | null;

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
  /** Returns the further privileges that some options need. */
  optionPrivileges?(target: PrivilegeTarget): RequiredPrivilege[];
  /** Whether several guests are processed in descending VMID order, because dependencies usually have lower VMIDs. */
  readonly runsInReverseOrder?: true;

  /** Whether the confirmation always appears, with the notes of the step's check, which say what will change. */
  readonly confirmsWithNotes?: true;
  /** Whether the notes of the step's check are warnings, which make the confirmation appear. Those of a stop always are. */
  readonly warnsWithNotes?: true;
  /** Returns the success message, such as "Started." */
  successMessage(options: OptionsOf<Declarations>): string;
  /** Returns the message for a guest that is already in the desired state. Defaults to naming that state. */
  noOpMessage?(options: OptionsOf<Declarations>): string;

  readonly call: GuestCall<Declarations, Parameter>;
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
): GuestOperationDeclaration<Declarations, Parameter> &
  Pick<OperationDeclaration, DerivedField> & { readonly subject: 'guest' } {
  const { title, commandTitle = title, needsQuorum = 'always', isForwardedToHa, ignoredLocks } = declaration;
  const forHa = isForwardedToHa && ({ needsHa: 'ifManaged', isBlockedByHaError: true } as const);
  return {
    subject: 'guest',
    cli: { summary: commandTitle.toLowerCase() },
    permission: guestPermission,
    requiredPrivileges: (target) => guestPrivileges(declaration, target),
    preconditions: { quorum: needsQuorum, needsNode: true, ignoredLocks, ...forHa },
    ...declaration,
  };
}

function guestPrivileges(
  declaration: GuestOperationDeclaration,
  target: PrivilegeTarget,
): RequiredPrivilege[] {
  const { privileges, privilegePath, storagePrivilege, otherPrivilegePath: otherPath } = declaration;
  const { guestPath, options } = target;
  const required = [
    { privileges, path: privilegePath ?? guestPath, ...(otherPath !== undefined && { otherPath }) },
    ...(declaration.optionPrivileges?.(target) ?? []),
  ];
  if (typeof options.storage === 'string')
    required.push(
      ...privilegesOn(`/storage/${options.storage}`, storagePrivilege ?? 'Datastore.AllocateSpace'),
    );
  // For a given guest, the operation's own checks find the storage.
  else if (storagePrivilege !== undefined && guestPath === '/vms')
    required.push(...privilegesOn('/storage', storagePrivilege));
  return required;
}
