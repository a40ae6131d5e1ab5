import { reasonCodes } from '../../../../../contract/intent/reasonCodes.ts';
import { haSectionName } from '../../../../../contract/operate/haSchemas.ts';
import type { PveParams } from '../../../../../pve/pveClient.ts';
import type { HaSectionSubject } from '../haSectionSubject.ts';
import { haStepMessages } from '../haStepMessages.ts';
import type { Operation, SentOperation, StepBlocker } from '../operation.ts';
import type { SubjectKind } from '../subject.ts';
import { hasComment } from './haComment.ts';

/** The shared implementation of the create, change and delete operations for HA groups and rules. */

/** The digest of the configuration that the user saw. */
export interface DigestOption {
  readonly digest?: string | null | undefined;
}

interface WithComment {
  readonly comment?: string | null | undefined;
}

/** The parts that differ between groups and rules. */
export interface SectionDefinition<Entry, Options extends DigestOption> {
  readonly sectionType: 'group' | 'rule';
  readonly subjectKind: SubjectKind<HaSectionSubject<Entry>>;
  readonly path: string;
  readonly unsupportedMessage: string;
  /** Compares everything but the comment. */
  isSame(entry: Entry, options: Options): boolean;
  /** Returns the complete parameters. `entry` is the current section, whose dropped settings must be deleted by name. */
  params(options: Options, entry: Entry | null): PveParams;
  /** Returns why the options are invalid for this cluster. */
  optionsBlocker(section: HaSectionSubject<Entry>, options: Options): StepBlocker | null;
  /** Returns why the section cannot be deleted. */
  deletionBlocker(section: HaSectionSubject<Entry>): StepBlocker | null;
}

export interface SectionOperations<Entry, Options> {
  readonly create: Operation<HaSectionSubject<Entry>, Options>;
  readonly change: Operation<HaSectionSubject<Entry>, Options>;
  readonly remove: Operation<HaSectionSubject<Entry>, DigestOption>;
}

/** Builds the create, change and delete operations for one type of HA section. */
export function sectionOperations<Entry extends WithComment, Options extends DigestOption & WithComment>(
  definition: SectionDefinition<Entry, Options>,
): SectionOperations<Entry, Options> {
  const { sectionType, subjectKind, path } = definition;
  type Section = HaSectionSubject<Entry>;
  const availabilityBlocker = ({ name, isSupported }: Section): StepBlocker | null => {
    if (!isSupported) return { code: reasonCodes.unsupported, message: definition.unsupportedMessage };
    return haSectionName.safeParse(name).success
      ? null
      : {
          code: 'name_invalid',
          message: haStepMessages.sectionNameInvalid({ name, section: sectionType }),
        };
  };
  // The user's preview was based on the whole file, so a change to any section makes it stale.
  const staleDigestBlocker = ({ digest }: Section, options: DigestOption): StepBlocker | null =>
    options.digest == null || options.digest === digest
      ? null
      : {
          code: reasonCodes.concurrentModification,
          message: haStepMessages.sectionsChanged({ section: sectionType }),
        };
  const isWritten = ({ entry }: Section, options: Options, sent: SentOperation | null): boolean =>
    entry !== null &&
    definition.isSame(entry, options) &&
    hasComment(entry.comment, options.comment ?? '', sent);
  const isDeleted = ({ entry, isSupported }: Section): boolean => isSupported && entry === null;
  const common = {
    subjectKind,
    taskTypes: [],
    isIdempotent: true,
    isInDesiredState: (section: Section, options: Options, _api: unknown, sent: SentOperation | null) =>
      isWritten(section, options, sent),
    isRecorded: isWritten,
  };
  const itemPath = (name: string): string => `${path}/${encodeURIComponent(name)}`;
  return {
    create: {
      ...common,
      successMessage: () => haStepMessages.sectionCreated(),
      noOpMessage: () => haStepMessages.sectionAlreadyCreated(),
      blocker: (section, options) =>
        availabilityBlocker(section) ??
        (section.entry === null
          ? null
          : {
              code: 'name_taken',
              message: haStepMessages.sectionNameTaken({ section: sectionType, name: section.name }),
            }) ??
        staleDigestBlocker(section, options) ??
        definition.optionsBlocker(section, options),
      call: ({ name }, options) => ({
        path,
        params: { [sectionType]: name, ...definition.params(options, null) },
      }),
    },
    change: {
      ...common,
      successMessage: () => haStepMessages.sectionChanged(),
      noOpMessage: () => haStepMessages.sectionUnchanged(),
      blocker: (section, options) =>
        availabilityBlocker(section) ??
        (section.entry === null
          ? {
              code: 'section_missing',
              message: haStepMessages.sectionMissing({ section: sectionType, name: section.name }),
            }
          : null) ??
        staleDigestBlocker(section, options) ??
        definition.optionsBlocker(section, options),
      call: ({ name, entry, digest }, options) => ({
        method: 'PUT',
        path: itemPath(name),
        // The digest makes Proxmox reject the update after a concurrent change.
        params: { ...definition.params(options, entry), ...(digest === null ? {} : { digest }) },
      }),
    },
    remove: {
      subjectKind,
      taskTypes: [],
      successMessage: () => haStepMessages.sectionDeleted(),
      noOpMessage: () => haStepMessages.sectionAlreadyDeleted({ section: sectionType }),
      isIdempotent: true,
      isInDesiredState: isDeleted,
      isRecorded: isDeleted,
      blocker: (section, options) =>
        availabilityBlocker(section) ??
        staleDigestBlocker(section, options) ??
        definition.deletionBlocker(section),
      call: ({ name }) => ({ deletePath: itemPath(name) }),
    },
  };
}
