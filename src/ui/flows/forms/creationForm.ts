import { plainText } from '../../../base/text.ts';
import type { GuestKind } from '../../../contract/intent/guestPayload.ts';
import type { GuestSettings, PlacementSuggestion } from '../../../contract/intent/guidedChanges.ts';
import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { asFleetConnection } from '../../asFleetConnection.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { type CreationChoices, creationFields } from '../../drafts/creationFields.ts';
import { creationMessages as messages } from '../../drafts/creationMessages.ts';
import {
  creationEntry,
  firmwareOf,
  type NewGuest,
  type PlacedGuest,
  placeGuest,
  placementRequest,
} from '../../drafts/newGuest.ts';
import { creationSummary } from '../../drafts/planSummary.ts';
import type { Form, FormPlan, PlanNotice } from '../../forms/form.ts';
import type { FormFields } from '../../forms/formFields.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { fetchFrom } from '../drafts/prompts.ts';
import { type FormLoader, type FormTarget, formTarget, readMembershipChoices } from './formTarget.ts';
import { planIntent } from './intentPlan.ts';

/** The form of Create VM and Create Container. Its subject is the cluster. */

type Choices = Omit<CreationChoices, 'templates' | 'placement'>;

/** Returns the loader of the form for a kind of guest. */
export function loadCreationForm(kind: GuestKind): FormLoader {
  return async (context, clusterId) => {
    const target = formTarget(context, clusterId);
    if (target === null) return null;
    const [sources, membership] = await Promise.all([
      fetchFrom(target.access, (client, key) => client.creationSources(key, kind)),
      readMembershipChoices(target),
    ]);
    return new CreationForm(target, { kind, clusterId, ...sources, ...membership });
  };
}

/** The form's field for each code or payload field of a finding. */
const fieldNames: Readonly<Record<string, string>> = {
  address_in_use: 'address',
  address_not_usable: 'address',
  address_inherited: 'address',
  network_invalid: 'address',
  gateway_missing: 'gateway',
  gateway_not_usable: 'gateway',
  template_vmid: 'source',
  iso: 'source',
  ostemplate: 'source',
  full_clone: 'mode',
  hostname: 'name',
  memory_mib: 'memory',
  disk_gb: 'disk',
  disks: 'disk',
  nics: 'bridge',
  bios: 'firmware',
};

function fieldOf({ code, field }: PlanFinding): string | undefined {
  const [root] = field?.split('.') ?? [];
  if (field === 'cloud_init.ssh_keys') return 'sshKey';
  return fieldNames[code] ?? fieldNames[root ?? ''] ?? root;
}

class CreationForm implements Form<NewGuest | null> {
  readonly subtitle: string;
  readonly submitLabel: string;
  readonly #target: FormTarget;
  readonly #choices: Choices;
  readonly #templates = new Map<number, GuestSettings>();
  #placement: { readonly key: string; readonly suggestion: PlacementSuggestion } | null = null;

  constructor(target: FormTarget, choices: Choices) {
    this.#target = target;
    this.#choices = choices;
    this.subtitle = target.cluster;
    this.submitLabel = choices.kind === 'qemu' ? messages.vmTitle() : messages.containerTitle();
  }

  read(fields: FormFields): NewGuest | null {
    return creationFields(fields, {
      ...this.#choices,
      templates: this.#templates,
      placement: this.#placement?.suggestion ?? null,
    });
  }

  async prepare(guest: NewGuest | null): Promise<PlacementSuggestion | null> {
    if (guest === null) return null;
    const { context, entry, access } = this.#target;
    const { source } = guest;
    if (source.type === 'template' && !this.#templates.has(source.vmid))
      this.#templates.set(
        source.vmid,
        await fetchFrom(access, (client, key) => client.guestSettings(key, source.vmid)),
      );
    const request = placementRequest(guest);
    // A new guest may have taken the suggested VMID.
    const key = JSON.stringify([request, context.model.index(entry.id).ids.guest.size]);
    if (this.#placement?.key !== key)
      this.#placement = {
        key,
        suggestion: await fetchFrom(access, (client, cluster) => client.suggestPlacement(cluster, request)),
      };
    return this.#placement.suggestion;
  }

  async plan(guest: NewGuest | null): Promise<FormPlan> {
    const suggestion = await this.prepare(guest);
    const placed = guest && suggestion && placeGuest(guest, suggestion);
    if (placed === null) throw new UserFacingError(messages.noNodes({ cluster: this.#target.cluster }));
    return planIntent(this.#target, {
      title: this.submitLabel,
      entry: creationEntry(placed),
      password: placed.guest.password,
      fieldOf,
      describe: () => ({
        blocks: creationSummary(placed),
        notices: notesOn(placed),
      }),
      reportSuccess: () => this.#offerToOpen(placed),
    });
  }

  async #offerToOpen({ guest: settings, vmid, node }: PlacedGuest): Promise<void> {
    const {
      context: { host, model },
      entry,
    } = this.#target;
    const guest = formatGuestLabel({ ...settings, vmid });
    const created = messages.created({ guest, node: plainText(node.value, 60) });
    if ((await host.notify('info', created, { open: messages.openGuest() })) === undefined) return;
    const guestId = model.guestId(entry.id, vmid);
    // A failed refresh is reported below.
    if (model.guest(guestId) === undefined)
      await asFleetConnection(entry.connection)
        .refresh()
        .catch(() => undefined);
    if (model.guest(guestId) === undefined) void host.notify('info', messages.notListedYet({ guest }));
    else await host.runCommand('proxbox.guest.open', guestId);
  }
}

function notesOn({ guest, node }: PlacedGuest): PlanNotice[] {
  const { source, sshKey, password } = guest;
  const hasRawTpm =
    source.type === 'iso' &&
    firmwareOf(guest, node.architecture) === 'uefiWithTpm' &&
    node.tpm_format !== node.disk_format;
  const notes = [
    source.type === 'ostemplate' && (sshKey ?? password) === undefined && messages.noLogin(),
    hasRawTpm && messages.rawTpm(),
  ];
  return notes.flatMap((text) => (text === false ? [] : { tone: 'neutral', text }));
}
