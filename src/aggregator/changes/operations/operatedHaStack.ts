import { type HaStatusSnapshot, readHaStatusSnapshot } from './haStatusSnapshot.ts';
import type { Subject, SubjectKind } from './subject.ts';

/** HA of a whole cluster at this moment. */
export interface OperatedHaStack extends Subject, HaStatusSnapshot {}

/** HA of the cluster: there is one. */
export const haStacks: SubjectKind<OperatedHaStack> = {
  permission: 'manage_ha',
  label: () => 'HA',
  async read(api) {
    const sight = await readHaStatusSnapshot(api);
    const { arming, disarmMode } = sight;
    const state =
      arming === null ? 'not reported' : `${arming}${disarmMode === null ? '' : ` (${disarmMode})`}`;
    return {
      ...sight,
      kind: null,
      vmid: null,
      node: null,
      name: null,
      state,
      standing: `HA is ${state}.`,
      target: 'ha',
    };
  },
};
