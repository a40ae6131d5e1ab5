import { plainText } from '../../../base/text.ts';
import type { FlowContext } from '../../../ui/flows/flowContext.ts';
import { hostMessages } from '../../../ui/host/hostMessages.ts';
import { UserFacingError } from '../../../ui/host/userFacingError.ts';
import { showInfo } from '../../dialogs.ts';
import { showQuickPick } from '../../quickPick.ts';
import type { Services } from '../../services.ts';
import { demoCommandMessages } from './demoCommandMessages.ts';

/** Switches to the demo user that the argument names, or prompts for one. The users' keys are generated at startup and exist only in memory. */
export async function switchIdentity(
  services: Services,
  views: FlowContext,
  argument: unknown,
): Promise<void> {
  const demo = [...services.registry.active.values()].find(({ setting }) => setting.kind === 'demo');
  const identities = (await demo?.identities()) ?? null;
  if (demo === undefined || identities === null)
    throw new UserFacingError(demoCommandMessages.identitiesUnavailable());
  const items = identities.actors.map((actor) => ({
    label: actor,
    description: actor === identities.current ? hostMessages.current() : '',
    detail: demoCommandMessages.identityDetail(),
  }));
  const chosen =
    items.find(({ label }) => label === argument) ??
    (await showQuickPick(items, {
      title: demoCommandMessages.identityTitle(),
      placeHolder: demoCommandMessages.selectIdentity({ name: plainText(demo.setting.name, 60) }),
    }));
  if (chosen === undefined || chosen.label === identities.current) return;
  identities.use(chosen.label);
  await views.poller.onIdentityChanged(demo.setting.id);
  void showInfo(
    demoCommandMessages.identitySwitched({ actor: chosen.label, name: plainText(demo.setting.name, 60) }),
  );
}
