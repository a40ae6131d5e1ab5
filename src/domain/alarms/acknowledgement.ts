/** That somebody has taken notice of an alarm. */
export interface Acknowledgement {
  readonly by: string;
  /** Epoch milliseconds. */
  readonly atMs: number;
}
