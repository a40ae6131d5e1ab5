import { type HaStatusSnapshot, readHaStatusSnapshot } from './haStatusSnapshot.ts';
import { haStepMessages } from './haStepMessages.ts';
import type { Subject, SubjectKind } from './subject.ts';

/** The HA stack of a cluster as the subject of an operation. */
export interface HaStackSubject extends Subject, HaStatusSnapshot {}

/** The HA stack as a subject. Each cluster has exactly one. */
export const haStacks: SubjectKind<HaStackSubject> = {
  label: () => 'HA',
  async read(api) {
    const status = await readHaStatusSnapshot(api);
    const { armedState, disarmMode } = status;
    const state =
      armedState === null
        ? haStepMessages.notReported()
        : `${armedState}${disarmMode === null ? '' : ` (${disarmMode})`}`;
    return {
      ...status,
      kind: null,
      vmid: null,
      node: null,
      name: null,
      state,
      statusText:
        armedState === null ? haStepMessages.stackStatusUnknown() : haStepMessages.stackStatus({ state }),
      target: 'ha',
    };
  },
};
