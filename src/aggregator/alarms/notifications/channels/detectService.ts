import type { ChannelType } from '../../../../contract/config/notificationConfig.ts';

/** Recognizes a plain webhook that points at a service with its own channel type. */

const signatures: readonly {
  readonly type: ChannelType;
  readonly path: RegExp;
  readonly rejection?: RegExp;
}[] = [
  {
    type: 'discord',
    path: /\/api(\/v\d+)?\/webhooks\/\d+\/[^/]+(\/slack)?$/,
    rejection: /Cannot send an empty message/,
  },
  { type: 'teams', path: /\/workflows\/[^/]+\/triggers\/manual\// },
  { type: 'telegram', path: /\/bot\d+:[^/]+\/sendMessage$/i, rejection: /chat_id is empty/ },
  {
    type: 'googlechat',
    path: /\/v1\/spaces\/[^/]+\/messages$/,
    rejection: /Invalid JSON payload received\. Unknown name/,
  },
  { type: 'gotify', path: /^\/message$/, rejection: /MessageExternal|Field 'message' is required/ },
  {
    type: 'pushover',
    path: /\/1\/messages\.json$/,
    rejection: /application token (is invalid|must be supplied)/,
  },
  { type: 'pagerduty', path: /\/v2\/enqueue$/, rejection: /Event object is invalid/ },
];

/** Returns the channel type that a URL, or the body of a rejection, suggests. */
export function detectService(url: string, rejectionBody = ''): ChannelType | null {
  const { pathname } = new URL(url);
  return (
    signatures.find(({ path, rejection }) => path.test(pathname) || rejection?.test(rejectionBody))?.type ??
    null
  );
}
