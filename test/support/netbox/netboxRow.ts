export type Row = Record<string, unknown>;

/** An error response of the NetBox stand-in. */
export class NetBoxApiError extends Error {
  readonly status: number;
  readonly body: unknown;

  constructor(status: number, body: unknown) {
    super(JSON.stringify(body));
    this.status = status;
    this.body = body;
  }
}

/** The read-only view of the tables that validation rules use. */
export interface TableView {
  readonly release: string;
  /** Whether only the plugin's own action can link a cluster, as from its version 0.0.30. */
  readonly protectsClusterLinks: boolean;
  /** NetBox's setting `ENFORCE_GLOBAL_UNIQUE`. */
  readonly enforcesGlobalUnique: boolean;
  all(path: string): Row[];
  get(path: string, id: unknown): Row | undefined;
}
