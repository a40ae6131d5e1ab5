import type { Disposable } from '../../base/lifecycle.ts';
import { joinSentences, plainText, toSentence } from '../../base/text.ts';
import { toFleetError } from '../../client/clientError.ts';
import { routes } from '../../contract/fleet/routes.ts';
import type { LoadTimeframe } from '../../contract/model/loadTimeframe.ts';
import type { NodeDetail, NodePartData, NodePartName } from '../../contract/model/nodeDetail.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import { requestErrorText } from '../pages/dataNotices.ts';
import type { PageServices } from '../pages/pageController.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { nodePageMessages as messages } from './nodePageMessages.ts';
import { type NodeTab, pollConfigByTab } from './nodeTabs.ts';

/** Polls the parts of a node's details that the visible tab of the node page needs. */

/** The last data of a part. It is kept when a later read fails. */
export interface PartResult<T> {
  readonly data: T | null;
  readonly readAtMs: number | null;
  /** The error of the last read. If both this and `data` are `null`, the part is still loading. */
  readonly errorText: string | null;
  readonly omittedRows: number;
}

/** Returns the result of a part. */
export type GetPartResult = <Name extends NodePartName>(name: Name) => PartResult<NodePartData<Name>>;

type PartResults = Partial<Record<NodePartName, PartResult<unknown>>>;

const loading: PartResult<never> = { data: null, readAtMs: null, errorText: null, omittedRows: 0 };
const retryMs = 15_000;

/** Polls the parts of a node's details that the visible tab needs. */
export class NodeReader implements Disposable {
  readonly #services: PageServices;
  readonly #nodeId: string;
  readonly #poller: PagePoller<PartResults>;
  #results: PartResults = {};
  #tab: NodeTab | null = null;
  #timeframe: LoadTimeframe = 'hour';

  constructor(services: PageServices, nodeId: string, onChange: () => void) {
    this.#services = services;
    this.#nodeId = nodeId;
    this.#poller = new PagePoller({
      clock: services.clock,
      read: () => this.#read(),
      intervalMs: (latest) =>
        Object.values(latest ?? {}).some(({ errorText }) => errorText !== null)
          ? retryMs
          : (this.#pollConfig?.intervalMs ?? retryMs),
      onChange: () => {
        this.#results = { ...this.#results, ...this.#poller.value };
        onChange();
      },
    });
  }

  // The cast is safe because a result is stored under the name of its part.
  readonly partResult: GetPartResult = (name) =>
    (this.#results[name] ?? loading) as PartResult<NodePartData<typeof name>>;

  get timeframe(): LoadTimeframe {
    return this.#timeframe;
  }

  setTimeframe(timeframe: LoadTimeframe): void {
    this.#timeframe = timeframe;
    this.#results = { ...this.#results, load: loading };
    this.refresh();
  }

  /** @param tab `null` while the page is hidden. */
  setVisibleTab(tab: NodeTab | null): void {
    if (tab === this.#tab) return;
    this.#tab = tab;
    this.#poller.setVisible(false);
    this.#poller.setVisible(this.#pollConfig !== undefined);
  }

  refresh(): void {
    this.#poller.refreshIfVisible();
  }

  dispose(): void {
    this.#poller.dispose();
  }

  get #pollConfig(): (typeof pollConfigByTab)[NodeTab] {
    return this.#tab === null ? undefined : pollConfigByTab[this.#tab];
  }

  /** Never rejects. If the request fails, the error is stored in `errorText` of each requested part. */
  async #read(): Promise<PartResults> {
    const { model, clock } = this.#services;
    const parts = this.#pollConfig?.parts ?? [];
    const entry = model.entryOf(this.#nodeId);
    const node = model.node(this.#nodeId);
    if (entry === undefined || node === undefined) return {};
    const query = { parts: parts.join(), timeframe: this.#timeframe };
    const reply = await asFleetConnection(entry.connection)
      .read(routes.nodeDetail, { params: { cluster: entry.record.key, node: node.name }, query })
      .catch((error: unknown) => requestErrorText(toFleetError(error), entry.connection));
    const toPartResult = (name: NodePartName): PartResult<unknown> => {
      const previous = this.#results[name] ?? loading;
      if (typeof reply === 'string')
        return { ...previous, errorText: joinSentences(messages[`${name}Failed`](), reply) };
      const part = reply[name];
      return part?.data == null || part.error !== null
        ? {
            ...previous,
            errorText: errorTextOf(name, part, model.isOffline(entry.id, node.name)),
          }
        : { data: part.data, readAtMs: clock.now(), errorText: null, omittedRows: part.omittedRows };
    };
    return Object.fromEntries(parts.map((name) => [name, toPartResult(name)]));
  }
}

function errorTextOf(name: NodePartName, part: NodeDetail[NodePartName], isOffline: boolean): string {
  if (part?.error == null) return messages.notReported();
  if (part.missingPrivilege !== null)
    return messages.missingPrivilege({ privilege: plainText(part.missingPrivilege, 40) });
  if (isOffline && part.error.code === 'nodeUnreachable') return messages.offline();
  return joinSentences(messages[`${name}Failed`](), toSentence(plainText(part.error.message)));
}
