import { isRef } from '../../../netbox/desired/desired.ts';
import type { Change, FieldChange, NetBoxPlan } from '../../../netbox/reconcile/plan.ts';
import { withDependencies } from '../../../netbox/selection.ts';

/** Writes a NetBox plan stage by stage, as the plugin's sync job requests it. */

/**
 * A plan that is written in parts. Each part uses the IDs that earlier parts created. A field that refers to an
 * object in a later part is deferred until that part. For example, a VM's primary IP is set with its IP addresses.
 */
export class StagedPlan {
  readonly #plan: NetBoxPlan;
  #remaining: readonly Change[];
  /** Changes with a field whose target does not exist yet. */
  #deferredChanges: readonly Change[] = [];
  #ids: ReadonlyMap<string, number>;

  constructor(plan: NetBoxPlan) {
    this.#plan = plan;
    this.#remaining = plan.changes;
    this.#ids = plan.ids;
  }

  /** NetBox IDs by key, including those of the objects written so far. */
  get ids(): ReadonlyMap<string, number> {
    return this.#ids;
  }

  /** Returns the next part: the selected changes and their dependencies. */
  take(isSelected: (change: Change) => boolean): NetBoxPlan {
    const selected = withDependencies(this.#remaining, isSelected);
    const taken = new Set(selected);
    this.#remaining = this.#remaining.filter((change) => !taken.has(change));
    const keys = new Set(selected.map(({ key }) => key));
    const isKnown = (field: FieldChange): boolean =>
      [field.after].flat().every((value) => !isRef(value) || this.#ids.has(value.ref) || keys.has(value.ref));
    const ready = this.#deferredChanges.filter(({ fields }) => fields.every(isKnown));
    const deferred = selected.flatMap((change): Change[] => {
      const fields = change.fields.filter((field) => field.isDeferred && !isKnown(field));
      return fields.length === 0 ? [] : [{ ...change, action: 'update', fields }];
    });
    this.#deferredChanges = [
      ...this.#deferredChanges.filter((change) => !ready.includes(change)),
      ...deferred,
    ];
    const changes = selected
      .map((change) => ({
        ...change,
        fields: change.fields.filter((field) => !field.isDeferred || isKnown(field)),
      }))
      .filter(({ action, fields }) => action !== 'update' || fields.length > 0);
    const addresses = new Set(selected.filter(({ kind }) => kind === 'ipAddress').map(({ id }) => id));
    return {
      ...this.#plan,
      changes: [...changes, ...ready],
      primaryIpsToClear: this.#plan.primaryIpsToClear.filter(({ addressId }) => addresses.has(addressId)),
      ids: this.#ids,
    };
  }

  /** Stores the IDs that NetBox assigned to the written objects. */
  updateIds(ids: ReadonlyMap<string, number>): void {
    this.#ids = ids;
  }
}
