import { joinSentences, plainText } from '../../../base/text.ts';
import type { GuestKind } from '../../../contract/intent/guestPayload.ts';
import type { CreationSource } from '../../../contract/intent/guidedChanges.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../../domain/fleet/fleetModel.ts';
import { operationLabels } from '../../../domain/text/operationLabels.ts';
import { asFleetConnection } from '../../asFleetConnection.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { creationMessages as messages } from '../../drafts/creationMessages.ts';
import {
  creationSettings,
  creationSummary,
  describeSource,
  type SettingPrompt,
} from '../../drafts/creationSettings.ts';
import { draftMessages } from '../../drafts/draftMessages.ts';
import {
  creationEntry,
  defaultsFor,
  type NewGuest,
  type PlacedGuest,
  placeGuest,
  placementRequest,
} from '../../drafts/newGuest.ts';
import { parseName } from '../../drafts/settingInputs.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { escapeIcons } from '../../text/markdown.ts';
import { knownRecordId } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { type ClusterAccess, checkClusterAccess } from '../operations/clusterAccess.ts';
import { pickClusterId } from '../pickCluster.ts';
import { Draft, withDrafts } from './draft.ts';
import { fetchWithProgress, promptForValue } from './prompts.ts';
import { reviewDrafts } from './reviewDrafts.ts';

/** The Create VM and Create Container commands. They prompt for a source and a name, then show an editable plan. */

/** The cluster that a guest is created on. */
interface Target {
  readonly entry: ClusterEntry;
  readonly access: ClusterAccess;
  /** The display name of the cluster. */
  readonly cluster: string;
  /** The title of the prompts. */
  readonly title: string;
}

/** @param argument a cluster, or the node to create the guest on */
export async function createGuest(context: FlowContext, kind: GuestKind, argument: unknown): Promise<void> {
  const { model } = context;
  if (model.clusters().length === 0) throw new UserFacingError(messages.noClusters());
  const entry = model.clusterEntry((await pickClusterId(context, argument, messages.selectCluster())) ?? '');
  if (entry === undefined) return;
  const commandTitle = kind === 'qemu' ? messages.vmTitle() : messages.containerTitle();
  const access = await checkClusterAccess(
    context,
    entry.id,
    commandTitle,
    kind === 'qemu' ? 'intent_create_vm' : 'intent_create_lxc',
  );
  if (access === null) return;
  const cluster = plainText(clusterDisplayName(model, entry), 60);
  const target = {
    entry,
    access,
    cluster,
    title: messages.titleOnCluster({ title: commandTitle, cluster }),
  };
  const source = await pickSource(context, target, kind);
  const name =
    source &&
    (await promptForValue(context, { title: target.title, prompt: messages.namePrompt() }, parseName));
  if (source === undefined || name == null) return;
  const template =
    source.type === 'template'
      ? await fetchWithProgress(context, access, messages.choosingNode({ cluster }), (client, key) =>
          client.guestSettings(key, source.vmid),
        )
      : null;
  const node = model.node(knownRecordId(model, argument) ?? '')?.name;
  const guest = { ...defaultsFor(source), kind, source, template, name: name.value, node };
  await new CreationFlow(context, target, commandTitle, guest).run(false);
}

async function pickSource(
  context: FlowContext,
  { access, cluster, title }: Target,
  kind: GuestKind,
): Promise<CreationSource | undefined> {
  const { sources, problems } = await fetchWithProgress(
    context,
    access,
    messages.listingSources({ cluster }),
    (client, key) => client.creationSources(key, kind),
  );
  const incompleteNote =
    problems.length === 0 ? null : messages.listIncomplete({ reason: plainText(problems[0] ?? '') });
  if (sources.length === 0)
    throw new UserFacingError(
      joinSentences(
        (kind === 'qemu' ? messages.noVmSources : messages.noContainerSources)({ cluster }),
        incompleteNote,
      ),
    );
  const items = sources.map((source) => {
    const { name, location } = describeSource(source);
    return { label: escapeIcons(name), description: escapeIcons(location), source };
  });
  const prompt = kind === 'qemu' ? messages.selectVmSource() : messages.selectContainerSource();
  const placeHolder = incompleteNote === null ? prompt : `${prompt}. ${incompleteNote}`;
  return (await context.host.pick(items, { title, placeHolder, matchOnDescription: true }))?.source;
}

/**
 * Alternates between the plan and the settings until the user applies, saves or cancels. The plan page can resume the
 * flow.
 */
class CreationFlow {
  readonly #context: FlowContext;
  readonly #target: Target;
  readonly #draft: Draft;
  #guest: NewGuest;

  constructor(context: FlowContext, target: Target, commandTitle: string, guest: NewGuest) {
    this.#context = context;
    this.#target = target;
    this.#guest = guest;
    this.#draft = new Draft(context, target.entry, commandTitle, [
      { name: 'revise', label: draftMessages.changeSettings(), run: () => this.run(true) },
    ]);
  }

  run(startsWithSettings: boolean): Promise<void> {
    return withDrafts([this.#draft], async () => {
      for (let shouldShowSettings = startsWithSettings; ; shouldShowSettings = true) {
        if (shouldShowSettings && !(await this.#changeSettings())) return;
        // Request the placement again just before planning, so that the suggested VMID is most likely still free.
        const placed = await this.#place();
        await Promise.all([
          this.#draft.plan([creationEntry(placed)], placed.guest.password),
          this.#draft.showPlan(),
        ]);
        const guest = formatGuestLabel({ ...placed.guest, vmid: placed.vmid });
        const result = await reviewDrafts(this.#context, [this.#draft], {
          question: messages.question({ guest, cluster: this.#target.cluster }),
          summary: creationSummary(placed),
          applyButton: this.#draft.title,
          reviseButton: draftMessages.changeSettings(),
          reportSuccess: () => this.#promptToStart(guest, placed),
        });
        if (result !== 'revise') return;
      }
    });
  }

  async #place(): Promise<PlacedGuest> {
    const { access, cluster } = this.#target;
    const suggestion = await fetchWithProgress(
      this.#context,
      access,
      messages.choosingNode({ cluster }),
      (client, key) => client.suggestPlacement(key, placementRequest(this.#guest)),
    );
    const placed = placeGuest(this.#guest, suggestion);
    if (placed === null) throw new UserFacingError(messages.noNodes({ cluster }));
    return placed;
  }

  /** Shows the list of settings until the user continues. Resolves to `false` if the user cancels. */
  async #changeSettings(): Promise<boolean> {
    const { title } = this.#target;
    for (;;) {
      const settings = creationSettings(await this.#place());
      const chosen = await this.#context.host.pick(
        [
          { label: `$(check) ${messages.reviewPlan()}`, change: null },
          ...settings.map(({ label, value, change }) => ({ label, description: escapeIcons(value), change })),
        ],
        { title, placeHolder: messages.selectSetting() },
      );
      if (chosen === undefined || chosen.change === null) return chosen !== undefined;
      this.#guest = {
        ...this.#guest,
        ...(await promptForPatch(this.#context, title, chosen.label, chosen.change)),
      };
    }
  }

  async #promptToStart(guest: string, { vmid, node }: PlacedGuest): Promise<void> {
    const { entry } = this.#target;
    const { model } = this.#context;
    const choice = await this.#context.host.notify(
      'info',
      messages.created({ guest, node: plainText(node.value, 60) }),
      { start: messages.start(), open: messages.openGuest() },
    );
    if (choice === undefined) return;
    const guestId = model.guestId(entry.id, vmid);
    // A failed refresh is reported below.
    if (model.guest(guestId) === undefined)
      await asFleetConnection(entry.connection)
        .refresh()
        .catch(() => undefined);
    if (model.guest(guestId) === undefined)
      return void this.#context.host.notify('info', messages.notListedYet({ guest }));
    const command = choice === 'start' ? operationLabels.start.command : 'proxbox.guest.open';
    await this.#context.host.runCommand(command, guestId);
  }
}

async function promptForPatch(
  context: FlowContext,
  title: string,
  label: string,
  change: SettingPrompt,
): Promise<Partial<NewGuest> | undefined> {
  if ('choices' in change)
    return (await context.host.pick(change.choices, { title, placeHolder: label }))?.patch;
  const { prompt, initial: value, isSecret: password = false, parse } = change;
  return (await promptForValue(context, { title, prompt, value, password }, parse))?.value;
}
