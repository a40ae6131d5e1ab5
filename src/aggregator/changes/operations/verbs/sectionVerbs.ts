import { haSectionName } from '../../../../contract/operate/haVerbs.ts';
import type { PveParams } from '../../../../pve/pveClient.ts';
import type { OperatedSection } from '../operatedHaSection.ts';
import type { SubjectKind } from '../subject.ts';
import type { SentOperation, Verb, VerbObstacle } from '../verb.ts';
import { hasComment } from './haComment.ts';

/** The content of the file when somebody decided. */
export interface Seen {
  readonly digest?: string | null | undefined;
}

interface Commented {
  readonly comment?: string | null | undefined;
}

/** What differs between groups and rules. */
export interface SectionWords<Entry, Options extends Seen> {
  readonly word: 'group' | 'rule';
  readonly on: SubjectKind<OperatedSection<Entry>>;
  readonly path: string;
  readonly notOffered: string;
  /** Compares everything but the comment. */
  isSame(entry: Entry, options: Options): boolean;
  /** Everything that it is to have. `entry`: what it has now, which has to be taken away by name. */
  params(options: Options, entry: Entry | null): PveParams;
  /** Why it cannot be as wanted. */
  misfit(section: OperatedSection<Entry>, options: Options): VerbObstacle | null;
  /** Why it cannot be deleted. */
  keeps(section: OperatedSection<Entry>): VerbObstacle | null;
}

export interface SectionVerbs<Entry, Options> {
  readonly create: Verb<OperatedSection<Entry>, Options>;
  readonly change: Verb<OperatedSection<Entry>, Options>;
  readonly remove: Verb<OperatedSection<Entry>, Seen>;
}

/** Creating, changing and deleting sections of one of HA's files. */
export function sectionVerbs<Entry extends Commented, Options extends Seen & Commented>(
  words: SectionWords<Entry, Options>,
): SectionVerbs<Entry, Options> {
  const { word, on, path } = words;
  type Section = OperatedSection<Entry>;
  const closed = ({ name, isOffered }: Section): VerbObstacle | null => {
    if (!isOffered) return { code: 'not_offered', message: words.notOffered };
    return haSectionName.safeParse(name).success
      ? null
      : {
          code: 'name_invalid',
          message: `${name} is no name of a ${word}: it begins with a letter and has letters, digits, dash and underscore.`,
        };
  };
  // What was foreseen rests on the whole file, so a change of any section counts.
  const overtaken = ({ digest }: Section, seen: Seen): VerbObstacle | null =>
    seen.digest == null || seen.digest === digest
      ? null
      : {
          code: 'changed_since',
          message: `Somebody has changed the HA ${word}s since you looked at them. Look again, then decide.`,
        };
  const isWritten = ({ entry }: Section, options: Options, sent: SentOperation | null): boolean =>
    entry !== null && words.isSame(entry, options) && hasComment(entry.comment, options.comment ?? '', sent);
  const isGone = ({ entry, isOffered }: Section): boolean => isOffered && entry === null;
  const common = {
    on,
    taskTypes: [],
    isIdempotent: true,
    isSo: (section: Section, options: Options, _api: unknown, sent: SentOperation | null) =>
      isWritten(section, options, sent),
    isNoted: isWritten,
  };
  const itemPath = (name: string): string => `${path}/${encodeURIComponent(name)}`;
  return {
    create: {
      ...common,
      done: () => 'Created.',
      already: () => 'It is there already, and just so.',
      obstacle: (section, options) =>
        closed(section) ??
        (section.entry === null
          ? null
          : {
              code: 'name_taken',
              message: `There is a ${word} ${section.name} already. Choose another name.`,
            }) ??
        overtaken(section, options) ??
        words.misfit(section, options),
      call: ({ name }, options) => ({ path, params: { [word]: name, ...words.params(options, null) } }),
    },
    change: {
      ...common,
      done: () => 'Changed.',
      already: () => 'It is so already.',
      obstacle: (section, options) =>
        closed(section) ??
        (section.entry === null
          ? { code: 'section_missing', message: `There is no ${word} ${section.name} any more.` }
          : null) ??
        overtaken(section, options) ??
        words.misfit(section, options),
      call: ({ name, entry, digest }, options) => ({
        method: 'PUT',
        path: itemPath(name),
        // With it Proxmox refuses the change when somebody is faster.
        params: { ...words.params(options, entry), ...(digest === null ? {} : { digest }) },
      }),
    },
    remove: {
      on,
      taskTypes: [],
      done: () => 'Deleted.',
      already: () => `There is no such ${word}.`,
      isIdempotent: true,
      isSo: isGone,
      isNoted: isGone,
      obstacle: (section, seen) => closed(section) ?? overtaken(section, seen) ?? words.keeps(section),
      call: ({ name }) => ({ removes: itemPath(name) }),
    },
  };
}
