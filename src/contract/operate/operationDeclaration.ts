import type { OperationCommandId } from '../commandIds.ts';
import type { Permission } from '../intent/permissions.ts';
import type { Effect } from './effects.ts';
import type { OptionDeclarations, OptionValues } from './optionDeclarations.ts';

/** The token needs one of these Proxmox privileges on this path. */
export interface RequiredPrivilege {
  readonly privileges: readonly string[];
  readonly path: string;
  /** Another path on which they are sufficient. */
  readonly otherPath?: string | undefined;
}

/** What privileges depend on. Without a guest or node, a path is the parent of all of them. */
export interface PrivilegeTarget {
  readonly guestPath: string;
  readonly nodePath: string;
  /** Empty until the options are chosen. */
  readonly options: OptionValues;
}

/** The state of the cluster and the guest that an operation needs. */
export interface Preconditions {
  /** `ifManaged`: only for an HA guest. */
  readonly quorum: 'always' | 'ifManaged' | 'never';
  /** Whether the guest's node must be online. */
  readonly needsNode?: boolean;
  /**
   * `always`: HA performs the operation. `ifManaged`: Proxmox forwards it to HA for an HA guest, unless HA is
   * disarmed in ignore mode.
   */
  readonly needsHa?: 'always' | 'ifManaged';
  readonly isBlockedByHaError?: boolean;
  /** Guest locks that the operation ignores. */
  readonly ignoredLocks?: 'any' | 'suspended' | undefined;
}

/**
 * Declares an operation. Its request schema, prompts, buttons, `proxbox` command and remedy are derived from this. Checks that
 * need the live cluster are in `aggregator/changes/workflows/operations`. The extension loads the declarations at activation, so they
 * must not import zod.
 */
export interface OperationDeclaration<Declarations extends OptionDeclarations = OptionDeclarations> {
  /** What it acts on. A step identifies a storage, a pool or a job by a node and an option. */
  readonly subject:
    | 'guest'
    | 'newGuest'
    | 'node'
    | 'storage'
    | 'pool'
    | 'job'
    | 'haResource'
    | 'group'
    | 'rule'
    | 'cluster';
  /** Title of the button, such as "Shut Down". */
  readonly title: string;
  /** Replaces `title` where the subject follows: "Wake" in "Wake Node pve3". */
  readonly shortTitle?: string;
  /** Start of the progress notification, which is followed by the subject, such as "Shutting down". */
  readonly progressTitle: string;
  /** Its command in the editor and the browser; `null` if it is only a step of a larger change. */
  readonly command: OperationCommandId | null;
  /** Its `proxbox` command, which is named like the operation by default, or the command that runs it as a step. */
  readonly cli: { readonly summary: string; readonly name?: string } | { readonly stepOf: string };

  readonly options: Declarations;
  /** Returns a validation message if options are valid individually, but not together. */
  validate?(options: OptionValues): string | null;

  /** The permission that the caller needs. */
  readonly permission: Permission;
  /** Returns what the cluster's token needs. */
  requiredPrivileges(target: PrivilegeTarget): RequiredPrivilege[];
  readonly preconditions: Preconditions;
  /** Returns what it would do that a safety rule may forbid. */
  effects(options: OptionValues): Effect[];
  /** Whether it powers a node on or off. Powering off has risks, which the caller must accept. */
  readonly nodePower?: 'on' | 'off';

  /** The disruption that it causes, for the confirmation. */
  readonly warning?: string;
  /** Returns the title of the confirmation for a node. Default: `title` and the node. */
  confirmationTitle?(node: string, options: OptionValues): string;
  /** Whether it starts without a question. */
  readonly isImmediate?: true;
  /** What it changes that the preview of consequences can report on. */
  readonly preview?: 'haConfig' | 'placement';
  /** Whether its task can safely be canceled. */
  readonly isCancellable?: true;
}

/** Declarations by the name of the operation in requests. */
export type OperationTable = Readonly<Record<string, OperationDeclaration>>;

/** Requires all of these privileges on a path. */
export function privilegesOn(path: string, ...names: readonly string[]): RequiredPrivilege[] {
  return names.map((name) => ({ privileges: [name], path }));
}
