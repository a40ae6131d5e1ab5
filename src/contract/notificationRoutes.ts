import * as z from 'zod';
import { lenientText } from './lenient.ts';
import { noParams, route } from './routeDefinition.ts';

/** Routes for the notification channels. */
export const notificationRoutes = {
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
