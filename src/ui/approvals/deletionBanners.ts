import { plainText } from '../../base/text.ts';
import type { DeletionRequest } from '../../contract/intent/deletionRequest.ts';
import type { Banner } from '../../contract/panels.ts';
import { wordsOf } from '../changes/requestWords.ts';
import type { ComparisonReading } from './deletionComparison.ts';

/** What is certain after a request that did not succeed. */
function failedWords({ outcome }: DeletionRequest, done: string): string {
  return outcome === 'partly_done'
    ? `The guest was ${done} in part.`
    : `Whether the guest was ${done} is not known.`;
}

/** @param failure why the newest reading of the server failed. */
export function deletionBanners(
  request: DeletionRequest,
  comparison: ComparisonReading,
  failure: string | null,
): Banner[] {
  return [
    ...(failure === null
      ? []
      : [
          banner(
            'unknown',
            'warning',
            'The server could not be read; this is the last known state.',
            failure,
            'It is tried again.',
          ),
        ]),
    ...endBanners(request),
    ...(['succeeded', 'rejected'].includes(request.state) ? [] : changeBanners(comparison)),
  ];
}

function banner(tone: Banner['tone'], icon: string, what: string, why: string | null, next: string): Banner {
  return { id: what, tone, icon, what, why, next, buttons: [], sinceMs: null };
}

/** How it ended or what holds it up, where that is not as it should be. */
function endBanners(request: DeletionRequest): Banner[] {
  const { state, error, warning } = request;
  const { done } = wordsOf(request);
  if (state === 'approved' && error !== null)
    return [
      banner(
        'warn',
        'warning',
        `Not ${done} yet. The approval stands.`,
        plainText(error, 300),
        request.executed_at === null
          ? 'Execute it once nothing blocks it.'
          : 'The server continues by itself once this is resolved.',
      ),
    ];
  if (state === 'failed')
    return [
      banner(
        'fail',
        'error',
        failedWords(request, done),
        error === null ? null : plainText(error, 300),
        'Look at the guest in Proxmox before you ask again.',
      ),
    ];
  if (state !== 'succeeded' || warning === null) return [];
  const why = plainText(warning, 300);
  return [banner('warn', 'warning', `The guest was ${done}, with warnings.`, why, 'Open the task log.')];
}

/** Whether the guest is still the one whose deletion was asked for. */
function changeBanners(reading: ComparisonReading): Banner[] {
  if (reading.kind !== 'read') return [];
  const { live, changes, material, message } = reading.comparison;
  switch (live) {
    case 'replaced':
      return [
        banner(
          'fail',
          'error',
          'Another guest has this VMID now.',
          message === null ? null : plainText(message, 300),
          'Reject the request.',
        ),
      ];
    case 'changed':
      return [
        banner(
          'warn',
          'git-compare',
          'Differs from the request.',
          changes
            .slice(0, 3)
            .map(
              ({ key, when_asked: asked, now }) =>
                `${plainText(key, 40)} was ${show(asked)}, is ${show(now)}`,
            )
            .join('; '),
          material === false
            ? 'Compare before you decide.'
            : 'Reject the request and ask again: only what was requested can be approved.',
        ),
      ];
    case 'gone':
      return [banner('warn', 'question', 'The guest no longer exists.', null, 'Reject the request.')];
    default:
      return [];
  }
}

function show(value: string | null): string {
  return value === null ? 'not set' : plainText(value, 60);
}
