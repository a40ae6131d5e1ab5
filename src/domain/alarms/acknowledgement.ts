/** Records who acknowledged an alarm, and when. */
export interface Acknowledgement {
  readonly by: string;
  /** Epoch milliseconds. */
  readonly atMs: number;
}
