/** The outcome of one check. `warning` means that the aggregator works, but probably not as intended. */
export interface CheckResult {
  readonly state: 'ok' | 'warning' | 'failed';
  /** What was checked: `configuration`, `store`, `keys`, `NetBox`, or a cluster's name and address. */
  readonly subject: string;
  readonly message: string;
}
