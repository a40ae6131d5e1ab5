import type { PageType } from '../host/pageTypes.ts';
import type { PageController, PageServices } from '../pages/pageController.ts';
import type { FlowContext } from './flowContext.ts';

/** Creates the controller of one type of page. Returns `null` if the key is invalid. */
export type PageFactory = (
  pageKey: string,
  services: PageServices,
  context: FlowContext,
) => PageController | null;

/** Calls a page's factory with the services that every page gets. */
export function buildPage(
  factory: PageFactory,
  context: FlowContext,
  type: PageType,
  pageKey: string,
): PageController | null {
  const { model, clock, host } = context;
  const services: PageServices = {
    model,
    clock,
    run: host.runCommand,
    copy: host.copy,
    onDidFinishRun: context.runFinished.event,
    drains: context.drains,
    shareSelection: (selectedIds) =>
      context.selections.add({ selectedIds, isPageActive: () => host.activePageKey(type) === page?.pageKey }),
  };
  const page = factory(pageKey, services, context);
  return page;
}
