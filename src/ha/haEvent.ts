/**
 * An event of the HA simulation, with its virtual time in seconds and its source (`node1/crm`, `node1/lrm`,
 * `hardware`, …).
 */
export interface HaEvent {
  readonly t: number;
  readonly source: string;
  readonly event: string;
  readonly [field: string]: string | number;
}

/** The additional fields of an event. */
export type HaEventFields = Readonly<Record<string, string>>;
