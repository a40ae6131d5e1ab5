/** How a verb is called, and what is lost by it. */
export interface VerbWords {
  /** Command and button: "Shut Down". */
  readonly title: string;
  /** Title of the notice while it goes on: "Shutting down vm 105". */
  readonly doing: string;
  readonly icon: string;
  readonly command: `proxbox.${'guest' | 'node' | 'ha'}.${string}`;
  /** What it does to whoever uses the guest; `null` when nothing stops, and then nobody is asked. */
  readonly stops: string | null;
  /** What it is done to, where that is no guest or node. */
  readonly on?: 'HA' | 'rule' | 'group';
  /** Whether it can be called off while it is under way. */
  readonly isCancellable?: boolean;
}
