import * as z from 'zod';

/**
 * The faults that can be injected into a cluster's API. `down` closes the listener, `refuse` accepts and resets,
 * `hang` never responds, `slow` responds late, and `lostReply` performs a write and then drops the connection. The
 * others return invalid responses.
 */
export const faultKinds = [
  'none',
  'down',
  'refuse',
  'hang',
  'slow',
  '500',
  '401',
  'brokenJson',
  'wrongTypes',
  'halfBody',
  'html',
  'lostReply',
] as const;

export const faultSchema = z.strictObject({
  kind: z.enum(faultKinds),
  /** Limits the fault to paths below `/api2/json` with this prefix. */
  path: z.string().startsWith('/').optional(),
  /** Delay before the response. For `slow`, the default is 5000. */
  delayMs: z.int().min(0).max(600_000).optional(),
  /** Limits the fault to this endpoint of the cluster. */
  endpoint: z.int().min(0).optional(),
});

/** An active fault. */
export type Fault = z.infer<typeof faultSchema>;
export type FaultKind = Fault['kind'];

/** The faults of one cluster: one for all endpoints, or one per endpoint. */
export class FaultRegistry {
  #forAll: Fault = { kind: 'none' };
  readonly #byEndpoint = new Map<number, Fault>();

  set(fault: Fault): void {
    if (fault.endpoint === undefined) {
      this.#forAll = fault;
      this.#byEndpoint.clear();
    } else this.#byEndpoint.set(fault.endpoint, fault);
  }

  /** Returns an endpoint's fault, regardless of its path. */
  forEndpoint(endpoint: number): Fault {
    return this.#byEndpoint.get(endpoint) ?? this.#forAll;
  }

  /** Returns the fault that applies to a request, if any. */
  findMatching(endpoint: number, path: string): Fault | null {
    const fault = this.forEndpoint(endpoint);
    if (fault.kind === 'none' || (fault.path !== undefined && !path.startsWith(fault.path))) return null;
    return fault;
  }

  /** Whether the endpoint's listener must be closed. */
  isDown(endpoint: number): boolean {
    const fault = this.forEndpoint(endpoint);
    return fault.kind === 'down' && fault.path === undefined;
  }

  get list(): { readonly forAll: Fault; readonly byEndpoint: Record<string, Fault> } {
    return { forAll: this.#forAll, byEndpoint: Object.fromEntries(this.#byEndpoint) };
  }
}
