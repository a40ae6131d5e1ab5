import * as z from 'zod';
import { noParams, route } from '../http/routeDefinition.ts';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';

/** Why a channel has not sent an alarm, or not its latest change. */
export const deliveryReasons = [
  'cluster',
  'severity',
  'advisory',
  'evidence',
  'unreachable',
  'ownFailure',
  'acknowledged',
  'silenced',
  'partOfOther',
  'flapping',
  'rateLimit',
  'settling',
  'loading',
  'reconnecting',
  'clusterStart',
  'unconfirmed',
  'queued',
  'retrying',
  'dropped',
  'otherSender',
  'storeFailed',
] as const;
export type DeliveryReason = (typeof deliveryReasons)[number];

const alarmNameSchema = z.object({ id: z.string(), summary: z.string() });

const channelDeliverySchema = z.object({
  name: z.string(),
  type: z.string().describe('The kind of receiver.'),
  status: openEnum(['sent', 'waiting', 'notSent']).describe(
    '`waiting`: a message will follow if the alarm lasts. It can be about a change of an alarm that was already sent.',
  ),
  sentAtMs: lenientNumber.describe(
    'When the receiver last confirmed a message about the alarm, in epoch milliseconds. `null` if it has not, or if a version before 0.8.0 sent it.',
  ),
  reason: openEnum(deliveryReasons)
    .nullable()
    .describe('Why the alarm or its latest change was not sent. `null` if nothing is left to send.'),
  explanation: lenientText.describe('The reason in whole sentences.'),
  error: lenientText.describe('Why the last attempt failed. Callers with a cluster limit get `null`.'),
  partOf: alarmNameSchema
    .nullable()
    .catch(null)
    .describe('The alarm that this one belongs to, if the caller may see it.'),
});
export type ChannelDelivery = z.infer<typeof channelDeliverySchema>;

/** Routes for the notification channels. */
export const notificationRoutes = {
  delivery: route({
    method: 'GET',
    path: '/notifications/delivery',
    isPublic: false,
    scope: 'filtered',
    summary: 'Reports which channels got a current alarm, and why the others did not',
    params: noParams,
    query: z.strictObject({ alarm: z.string().min(1).max(1_000).describe('The ID of the alarm.') }),
    reply: z.object({
      alarm: alarmNameSchema.nullable().describe('`null` if no current alarm has this ID.'),
      channels: lenientRows(channelDeliverySchema).describe(
        'Empty without an alarm. A caller with a cluster limit sees only the channels that cover one of its clusters.',
      ),
    }),
  }),
  test: route({
    method: 'POST',
    path: '/notifications/test',
    isPublic: false,
    permission: 'admin',
    summary: 'Sends a test message through each configured channel',
    params: noParams,
    query: z.strictObject({}),
    reply: z.object({
      channels: z.array(
        z.object({
          name: z.string(),
          error: lenientText.describe('What failed and what to change; `null` if the message was accepted.'),
        }),
      ),
    }),
  }),
} as const;

export type ChannelTestResult = z.infer<typeof notificationRoutes.test.reply>['channels'][number];

/** The pages below `/ui/` that notifications link to. Sent messages keep their links, so the names must stay valid. */
export const linkedPages = {
  alarm: 'alarm',
  alarms: 'alarms',
  activity: 'activity',
  request: 'request',
  rollingUpdate: 'rolling-update',
} as const;
