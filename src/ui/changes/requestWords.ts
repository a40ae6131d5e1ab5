import { formatAge } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import { type DeletionRequest, requestActions } from '../../contract/intent/deletionRequest.ts';
import { disksOf, disksText } from './disksText.ts';
import { haChanges, haText } from './planWords.ts';

/** How an action that needs a second person is spoken of. */
export interface RequestWords {
  /** "Deletion request 4". */
  readonly noun: string;
  /** "tom asks to delete lab/vm 103". */
  readonly verb: string;
  /** Label of the button that does it: "Destroy prod/vm 105…". */
  readonly command: string;
  /** What somebody types the name of a guest for: "to destroy it". */
  readonly deed: string;
  /** "destroying". */
  readonly doing: string;
  /** "Nothing was destroyed." */
  readonly done: string;
  /** What is true after a good end, after one with warnings, and after one in the middle. */
  readonly ends: { readonly well: string; readonly warned: string; readonly partly: string };
  /** What is lost by executing it, a sentence. */
  loss(request: DeletionRequest, serverNowMs: number): string;
}

const words: Readonly<Record<DeletionRequest['action'], RequestWords>> = {
  destroy: {
    noun: 'deletion',
    verb: 'delete',
    command: 'Destroy',
    deed: 'destroy it',
    doing: 'destroying',
    done: 'destroyed',
    ends: {
      well: 'The guest and its disks are gone.',
      warned: 'The guest is gone; something of it may be left.',
      partly: 'Disks are gone and an entry is left.',
    },
    loss({ metadata_snapshot: snapshot }) {
      const disks = snapshot === null ? [] : disksOf(snapshot);
      const ha = haChanges({ ha: snapshot?.ha ?? [] }).map((consequence) =>
        haText(consequence).replace(/\.$/, ''),
      );
      const what = disks.length === 0 ? 'Everything of it' : disksText(disks);
      return `${what}, gone for good${ha.length === 0 ? '' : `; HA: ${ha.join('; ')}`}.`;
    },
  },
  rollback: {
    noun: 'rollback',
    verb: 'roll back',
    command: 'Roll Back',
    deed: 'roll it back',
    doing: 'rolling back',
    done: 'rolled back',
    ends: {
      well: 'The guest is back at the snapshot.',
      warned: 'The guest is back at the snapshot; a later step failed.',
      partly: 'The guest is stopped and locked, with some disks rolled back and others not.',
    },
    loss({ snapshot }, serverNowMs) {
      const takenS = snapshot?.taken_at ?? null;
      const since =
        takenS === null ? 'since the snapshot' : `in the last ${formatAge(serverNowMs - takenS * 1000)}`;
      return `What was written to its disks ${since} is lost, and a running guest is switched off for it.`;
    },
  },
  unknown: {
    noun: 'other',
    verb: 'change',
    command: 'Execute Request on',
    deed: 'go on',
    doing: 'changing',
    done: 'changed',
    ends: {
      well: 'This version does not know what was asked for.',
      warned: 'This version does not know what was asked for.',
      partly: 'This version does not know what was asked for.',
    },
    loss: () => 'This version does not know what was asked for, and so not what is lost.',
  },
};

/** The words for what a request asks. */
export function wordsOf({ action }: Pick<DeletionRequest, 'action'>): RequestWords {
  return words[action];
}

/** "destroy it or roll it back": everything that needs a second person. */
export const guardedDeeds = requestActions.map((action) => words[action].deed).join(' or ');

/** "to before-upgrade", or nothing for what needs no snapshot. */
export function toSnapshot({
  snapshot,
}: {
  readonly snapshot: Pick<NonNullable<DeletionRequest['snapshot']>, 'name'> | null;
}): string {
  return snapshot === null ? '' : ` to ${plainText(snapshot.name, 40)}`;
}
