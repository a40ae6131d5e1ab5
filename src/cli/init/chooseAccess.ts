import type { Store } from '../../aggregator/store/store.ts';
import { joinSentences } from '../../base/text.ts';
import { accessLevelMessages } from '../../contract/config/accessLevelMessages.ts';
import { type AccessChoice, type AccessLevel, accessLevels } from '../../contract/config/accessLevels.ts';
import { enableWritesPhrase } from '../../contract/intent/settings.ts';
import { CommandError } from '../commandLine.ts';
import { commandLineActor } from '../withStore.ts';
import { enablingPatch } from '../writesCommand.ts';
import type { InitOptions } from './initArguments.ts';
import { initMessages } from './initMessages.ts';
import { askUntilValid, askYesOrNo, type Prompter, printInfo } from './prompter.ts';
import { nextCommand } from './setupCommand.ts';

/** Asks what Proxbox may do in a new cluster. */

/** The switches that the user has turned on. */
export interface WriteChoice {
  readonly enablesWrites: boolean;
  readonly allowsSelfApproval: boolean;
}

/**
 * Returns the chosen access, or `null` for a script that chooses none.
 *
 * @param proposed the level that an empty answer selects.
 */
export async function chooseAccess(
  { access, logs, uniqueVmids }: InitOptions,
  prompter: Prompter | null,
  proposed: AccessLevel = 'watch',
): Promise<AccessChoice | null> {
  const withOffers = async (level: AccessLevel): Promise<AccessChoice> => ({
    level,
    readsLogs: logs ?? (await offerLogs(prompter)),
    ...((uniqueVmids ?? (level === 'full' && (await offerUniqueVmids(prompter)))) && {
      enforcesUniqueVmids: true,
    }),
  });
  if (access !== undefined) {
    printInfo(describeLevel(access));
    return withOffers(access);
  }
  if (prompter === null) return logs || uniqueVmids ? withOffers('watch') : null;
  printInfo(accessLevels.map(describeLevel).join('\n'));
  const level = await askUntilValid(
    async () => (await prompter.ask(initMessages.askAccess({ level: proposed }))) || proposed,
    toLevel,
  );
  return withOffers(level);
}

/**
 * Offers write access and self-approval, unless Proxbox may only watch.
 *
 * @param offersSelfApproval whether no second person could approve a request.
 */
export async function chooseWrites(
  options: InitOptions,
  access: AccessChoice | null,
  prompter: Prompter | null,
  offersSelfApproval: boolean,
): Promise<WriteChoice> {
  const given = {
    enablesWrites: options.enableWrites !== undefined,
    allowsSelfApproval: options.selfApproval === true,
  };
  if (prompter === null || access === null || access.level === 'watch') return given;
  const enablesWrites =
    given.enablesWrites ||
    (await askUntilValid(
      () => prompter.ask(initMessages.askWrites({ phrase: enableWritesPhrase })),
      isPhrase,
    ));
  if (given.allowsSelfApproval || !enablesWrites || !offersSelfApproval) return { ...given, enablesWrites };
  printInfo(initMessages.selfApprovalIntro());
  return {
    enablesWrites,
    allowsSelfApproval: await askYesOrNo(prompter, initMessages.askSelfApproval(), false),
  };
}

/** Stores the switches for a new cluster. */
export async function saveWrites(
  { settings }: Store,
  cluster: string,
  { enablesWrites, allowsSelfApproval }: WriteChoice,
): Promise<void> {
  if (!enablesWrites && !allowsSelfApproval) return;
  const patch = {
    ...(enablesWrites && enablingPatch([cluster], await settings.read())),
    ...(allowsSelfApproval && { intent_apply_authorization_self_approve_allowed: true }),
  };
  await settings.change(patch, commandLineActor());
}

/** Says whether a cluster that Proxbox may operate is writable, or how to make it so. */
export function reportWrites(
  options: InitOptions,
  access: AccessChoice | null,
  cluster: string,
  { enablesWrites }: WriteChoice,
): void {
  if (enablesWrites) printInfo(initMessages.writesEnabled({ cluster }));
  else if (access !== null && access.level !== 'watch')
    printInfo(
      initMessages.nextWrites({ command: nextCommand(options, 'writes', 'enable', '--cluster', cluster) }),
    );
}

function describeLevel(level: AccessLevel): string {
  const lines = (['', 'Limits', 'Risk'] as const).map((part) => accessLevelMessages[`${level}${part}`]());
  return lines.map((line, index) => `  ${(index === 0 ? level : '').padEnd(9)}${line}`).join('\n');
}

async function offerLogs(prompter: Prompter | null): Promise<boolean> {
  if (prompter === null) return false;
  printInfo(joinSentences(accessLevelMessages.logs(), accessLevelMessages.logsRisk()));
  return askYesOrNo(prompter, initMessages.askLogs(), true);
}

async function offerUniqueVmids(prompter: Prompter | null): Promise<boolean> {
  if (prompter === null) return false;
  printInfo(joinSentences(accessLevelMessages.uniqueVmids(), accessLevelMessages.uniqueVmidsRisk()));
  return askYesOrNo(prompter, initMessages.askUniqueVmids(), false);
}

function toLevel(answer: string): AccessLevel {
  const level = accessLevels.find((name) => name.startsWith(answer.toLowerCase()));
  if (level === undefined) throw new CommandError(initMessages.invalidAccess());
  return level;
}

function isPhrase(answer: string): boolean {
  if (answer !== enableWritesPhrase && !/^(no?)?$/i.test(answer))
    throw new CommandError(initMessages.invalidPhrase({ phrase: enableWritesPhrase }));
  return answer === enableWritesPhrase;
}
