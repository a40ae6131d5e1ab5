export type Row = Record<string, unknown>;

/** A refusal in the form of an answer. */
export class Refusal extends Error {
  readonly status: number;
  readonly body: unknown;

  constructor(status: number, body: unknown) {
    super(JSON.stringify(body));
    this.status = status;
    this.body = body;
  }
}

/** What rules may look at. */
export interface TableView {
  readonly release: string;
  /** NetBox's setting `ENFORCE_GLOBAL_UNIQUE`. */
  readonly enforcesGlobalUnique: boolean;
  all(path: string): Row[];
  get(path: string, id: unknown): Row | undefined;
}
