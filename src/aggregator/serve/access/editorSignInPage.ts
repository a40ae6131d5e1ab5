import { hash } from 'node:crypto';
import type { FastifyReply } from 'fastify';
import type { StartedSession } from '../../identity/sessions.ts';
import { sessionMessages } from './sessionMessages.ts';

/**
 * The last page of an editor's sign-in. The user copies a code from it. If the editor polled for the result instead,
 * a requester could obtain an approver's session by sending them a sign-in link.
 */

const style = `
:root { color-scheme: light dark; font: 16px/1.5 system-ui, sans-serif; }
main { max-width: 44rem; margin: 15vh auto 0; padding: 0 1rem; }
code { display: block; padding: 1rem; border: 1px solid; border-radius: 6px; font-size: 0.9rem; overflow-wrap: anywhere; -webkit-user-select: all; user-select: all; }
`;

const policy = `default-src 'none'; style-src 'sha256-${hash('sha256', style, 'base64')}'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`;

/** Shows the single-use code. */
export function sendCodePage(
  reply: FastifyReply,
  { token, actor }: StartedSession,
  host: string,
): FastifyReply {
  return sendPage(reply, sessionMessages.codeTitle(), [
    element('p', sessionMessages.codeInstruction()),
    element('code', token),
    element('p', sessionMessages.codeWarning({ actor, host })),
  ]);
}

/** Shows why the sign-in was refused. */
export function sendRefusalPage(reply: FastifyReply, reason: string): FastifyReply {
  return sendPage(reply.code(403), sessionMessages.failedTitle(), [element('p', reason)]);
}

function sendPage(reply: FastifyReply, title: string, content: readonly string[]): FastifyReply {
  const html = [
    '<!doctype html><html lang="en"><meta name="viewport" content="width=device-width, initial-scale=1">',
    `${element('title', title)}<style>${style}</style>`,
    `<main>${element('h1', title)}${content.join('')}</main></html>`,
  ];
  return reply.header('content-security-policy', policy).type('text/html; charset=utf-8').send(html.join(''));
}

function element(tag: string, text: string): string {
  return `<${tag}>${text.replace(/[&<>]/g, (character) => `&#${character.charCodeAt(0)};`)}</${tag}>`;
}
