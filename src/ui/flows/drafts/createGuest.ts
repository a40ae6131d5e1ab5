import { plainText } from '../../../base/text.ts';
import type { GuestKind } from '../../../contract/intent/guestPayload.ts';
import type { PageBlock } from '../../../contract/page.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../../domain/fleet/fleetModel.ts';
import { operationLabels } from '../../../domain/text/operationLabels.ts';
import { asFleetConnection } from '../../asFleetConnection.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { creationMessages as messages } from '../../drafts/creationMessages.ts';
import { creationForm, creationSettings, type SettingPrompt } from '../../drafts/creationSettings.ts';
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
import type { PlanForm } from '../../plans/planPage.ts';
import { knownRecordId } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { type ClusterAccess, checkClusterAccess } from '../operations/clusterAccess.ts';
import { pickClusterId } from '../pickCluster.ts';
import { Draft, withDrafts } from './draft.ts';
import { pickSource } from './pickSource.ts';
import { fetchWithProgress, promptForValue } from './prompts.ts';
import { applyReviewedDraft } from './reviewDrafts.ts';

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
  const prompt = kind === 'qemu' ? messages.selectVmSource() : messages.selectContainerSource();
  const source = await pickSource(context, target, { kind, prompt });
  const name =
    source &&
    (await promptForValue(context, { title: target.title, prompt: messages.namePrompt() }, parseName));
  if (source == null || name == null) return;
  const template =
    source.type === 'template'
      ? await fetchWithProgress(context, access, messages.choosingNode({ cluster }), (client, key) =>
          client.guestSettings(key, source.vmid),
        )
      : null;
  const node = model.node(knownRecordId(model, argument) ?? '')?.name;
  const guest = { ...defaultsFor(source), kind, source, template, name: name.value, node };
  await new CreationForm(context, target, commandTitle, guest).open();
}

/** The settings of a new guest on its plan page. Every change creates a new plan. */
class CreationForm implements PlanForm {
  readonly applyLabel: string;
  readonly #context: FlowContext;
  readonly #target: Target;
  readonly #draft: Draft;
  #guest: NewGuest;
  /** The guest that the draft describes. */
  #placed: PlacedGuest | null = null;

  constructor(context: FlowContext, target: Target, commandTitle: string, guest: NewGuest) {
    this.applyLabel = commandTitle;
    this.#context = context;
    this.#target = target;
    this.#guest = guest;
    this.#draft = new Draft(context, target.entry, commandTitle, this);
  }

  open(): Promise<void> {
    return withDrafts([this.#draft], async () => {
      await this.plan();
      await this.#draft.showPlan();
    });
  }

  blocks(): PageBlock[] {
    return this.#placed === null ? [] : creationForm(this.#placed);
  }

  async change(label: string): Promise<void> {
    const setting = this.#placed && creationSettings(this.#placed).find((item) => item.label === label);
    const patch = setting && (await promptForPatch(this.#context, this.#target.title, label, setting.change));
    if (patch == null) return;
    this.#guest = { ...this.#guest, ...patch };
    await this.plan();
  }

  plan(): Promise<void> {
    return withDrafts([this.#draft], async () => {
      const guest = this.#guest;
      // The placement is requested for every plan, so that the suggested VMID is most likely still free.
      const placed = await this.#place();
      if (guest !== this.#guest) return;
      this.#placed = placed;
      await this.#draft.plan([creationEntry(placed)], guest.password);
    });
  }

  async apply(): Promise<void> {
    const placed = this.#placed;
    // The plan does not contain the user's last change yet.
    if (placed?.guest !== this.#guest) return this.plan();
    const guest = formatGuestLabel({ ...placed.guest, vmid: placed.vmid });
    await withDrafts([this.#draft], () =>
      applyReviewedDraft(this.#draft, () => this.#promptToStart(guest, placed)),
    );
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
