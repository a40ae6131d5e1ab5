import type { OptionsOf, VerbTakes } from '../verbOption.ts';

/** Guest as far as a call to Proxmox depends on it. */
export interface CalledGuest {
  readonly node: string;
  readonly kind: 'qemu' | 'lxc';
  readonly vmid: number;
  /** `running`, `stopped`, …; `null` when not reported. */
  readonly status: string | null;
}

/** Path of a call: `{guest}` and `{node}` stand for those of the guest and its node, other words for options. */
export type GuestCallPath = `{${'guest' | 'node'}}/${string}`;

/** The call to Proxmox that does it. */
export interface GuestCall<Takes, Parameter extends string> {
  /** Left out: POST. */
  readonly method?: 'PUT';
  /** Takes away what the path names. */
  readonly isRemoval?: true;
  /** Containers may have another one than virtual machines. */
  readonly path: GuestCallPath | Readonly<Record<CalledGuest['kind'], GuestCallPath>>;
  /** All that it may ever carry; anything else is refused before Proxmox gets it. */
  readonly parameters?: readonly Parameter[];
  /** What it carries, as far as that follows from the options and the guest. */
  with?(options: OptionsOf<Takes>, guest: CalledGuest): Readonly<Partial<Record<Parameter, string | number>>>;
  /** Types of the tasks that it starts; none for what Proxmox does at once. HA passes on orders in a task of its own. */
  readonly tasks: readonly string[];
}

/**
 * A verb on a guest: its names, what it takes, when it makes sense, what it means, and the call to Proxmox. Requests, forms, menus,
 * buttons and the gate to Proxmox follow from it. What has to look at the cluster first stands in the aggregator's `operate/verbs`.
 */
export interface GuestVerbDeclaration<
  Takes extends VerbTakes = VerbTakes,
  Parameter extends string = string,
> {
  /** Command and button: "Shut Down". */
  readonly title: string;
  /** Title of the notice while it goes on: "Shutting down vm 105". */
  readonly doing: string;
  readonly icon: string;
  readonly command: `proxbox.guest.${string}`;
  /** Its place in the menus of rows and pages; `null` for what is offered beside what it is about. */
  readonly menu: `${'2_operate' | '3_snapshots' | '3_upkeep'}@${number}` | null;
  /** Whether the page of a guest has a button for it. */
  readonly hasButton?: true;

  readonly takes: Takes;
  /** What forms begin with. */
  suggested?(guest: { readonly name: string | null }, now: Date): Partial<OptionsOf<Takes>>;
  /** Why it cannot be done to several at once: one of those selected is chosen then. */
  readonly oneAtATime?: string;

  /** Run states in which it makes sense. Left out: any. */
  readonly from?: readonly string[];
  /** The only run states in which it makes none, for what helps in every other, known to us or not. */
  readonly notFrom?: readonly string[];
  readonly isForTemplates?: true;
  /** Why containers do not have it. */
  readonly notForContainers?: string;
  /** Locks that do not keep it from a guest. */
  readonly despiteLock?: 'any' | 'suspended';
  /** `never`: its node does it alone; `ofHa`: only where HA has a say in it. Left out: always. */
  readonly needsQuorum?: 'never' | 'ofHa';
  /** Proxmox hands it to HA for an HA guest, so it cannot work while HA is frozen or has the guest in the error state. */
  readonly isHandedToHa?: true;
  /** The token needs one of these Proxmox privileges on the guest. */
  readonly privileges: readonly string[];
  /** Several are done from the highest number down, because what others need is mostly made first. */
  readonly isLastFirst?: true;

  /** What it does to whoever uses the guest; `null` when nothing stops, and then nobody is asked. */
  readonly stops: string | null;
  /** What was done: "Started." */
  done(options: OptionsOf<Takes>): string;
  /** What is said of a guest that is as wanted already. Left out: its state. */
  already?(options: OptionsOf<Takes>): string;

  readonly call: GuestCall<Takes, Parameter>;
  /** Whether its task can be ended in the middle without harm. */
  readonly isCancellable?: true;
  /** Lock that a guest bears meanwhile, and keeps when that breaks off. */
  readonly lock?: string;
}

/** What a key must permit for any verb on a guest. */
export const guestPermission = 'operate_guests';

/** Declares a verb: the types of its options follow from what it takes. */
export function guestVerb<const Takes extends VerbTakes, const Parameter extends string = never>(
  declaration: GuestVerbDeclaration<Takes, Parameter>,
): GuestVerbDeclaration<Takes, Parameter> {
  return declaration;
}
