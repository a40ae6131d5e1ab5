import { haSectionName } from '../../../../contract/operate/haVerbs.ts';
import type { PveParams } from '../../../../pve/pveClient.ts';
import { haStepMessages } from '../haStepMessages.ts';
import type { OperatedSection } from '../operatedHaSection.ts';
import type { SubjectKind } from '../subject.ts';
import type { SentOperation, Operation, StepBlocker } from '../verb.ts';
import { hasComment } from './haComment.ts';

/** The shared implementation of the create, change and delete operations for HA groups and rules. */

/** The digest of the configuration that the user saw. */
export interface Seen {
  readonly digest?: string | null | undefined;
}

interface Commented {
  readonly comment?: string | null | undefined;
}

/** The parts that differ between groups and rules. */
export interface SectionDefinition<Entry, Options extends Seen> {
  readonly sectionType: 'group' | 'rule';
  readonly on: SubjectKind<OperatedSection<Entry>>;
  readonly path: string;
  readonly notOffered: string;
  /** Compares everything but the comment. */
  isSame(entry: Entry, options: Options): boolean;
  /** Returns the complete parameters. `entry` is the current section, whose dropped settings must be deleted by name. */
  params(options: Options, entry: Entry | null): PveParams;
  /** Returns why the options are invalid for this cluster. */
  misfit(section: OperatedSection<Entry>, options: Options): StepBlocker | null;
  /** Returns why the section cannot be deleted. */
  keeps(section: OperatedSection<Entry>): StepBlocker | null;
}

export interface SectionOperations<Entry, Options> {
  readonly create: Operation<OperatedSection<Entry>, Options>;
  readonly change: Operation<OperatedSection<Entry>, Options>;
  readonly remove: Operation<OperatedSection<Entry>, Seen>;
}

/** Builds the create, change and delete operations for one type of HA section. */
export function sectionOperations<Entry extends Commented, Options extends Seen & Commented>(
  definition: SectionDefinition<Entry, Options>,
): SectionOperations<Entry, Options> {
  const { sectionType, on, path } = definition;
  type Section = OperatedSection<Entry>;
  const closed = ({ name, isOffered }: Section): StepBlocker | null => {
    if (!isOffered) return { code: 'not_offered', message: definition.notOffered };
    return haSectionName.safeParse(name).success
      ? null
      : {
          code: 'name_invalid',
          message: haStepMessages.sectionNameInvalid({ name, section: sectionType }),
        };
  };
  // The user's preview was based on the whole file, so a change to any section counts.
  const overtaken = ({ digest }: Section, seen: Seen): StepBlocker | null =>
    seen.digest == null || seen.digest === digest
      ? null
      : {
          code: 'changed_since',
          message: haStepMessages.sectionsChanged({ section: sectionType }),
        };
  const isWritten = ({ entry }: Section, options: Options, sent: SentOperation | null): boolean =>
    entry !== null && definition.isSame(entry, options) && hasComment(entry.comment, options.comment ?? '', sent);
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
      done: () => haStepMessages.sectionCreated(),
      already: () => haStepMessages.sectionAlreadyCreated(),
      blocker: (section, options) =>
        closed(section) ??
        (section.entry === null
          ? null
          : {
              code: 'name_taken',
              message: haStepMessages.sectionNameTaken({ section: sectionType, name: section.name }),
            }) ??
        overtaken(section, options) ??
        definition.misfit(section, options),
      call: ({ name }, options) => ({ path, params: { [sectionType]: name, ...definition.params(options, null) } }),
    },
    change: {
      ...common,
      done: () => haStepMessages.sectionChanged(),
      already: () => haStepMessages.sectionUnchanged(),
      blocker: (section, options) =>
        closed(section) ??
        (section.entry === null
          ? {
              code: 'section_missing',
              message: haStepMessages.sectionMissing({ section: sectionType, name: section.name }),
            }
          : null) ??
        overtaken(section, options) ??
        definition.misfit(section, options),
      call: ({ name, entry, digest }, options) => ({
        method: 'PUT',
        path: itemPath(name),
        // The digest makes Proxmox reject the update after a concurrent change.
        params: { ...definition.params(options, entry), ...(digest === null ? {} : { digest }) },
      }),
    },
    remove: {
      on,
      taskTypes: [],
      done: () => haStepMessages.sectionDeleted(),
      already: () => haStepMessages.sectionAlreadyDeleted({ section: sectionType }),
      isIdempotent: true,
      isSo: isGone,
      isNoted: isGone,
      blocker: (section, seen) => closed(section) ?? overtaken(section, seen) ?? definition.keeps(section),
      call: ({ name }) => ({ removes: itemPath(name) }),
    },
  };
}
