import { isIPv6 } from 'node:net';
import { MultiStringReplacer } from '../../../base/multiStringReplacer.ts';
import { redacted, redactText } from '../../../base/redact.ts';
import { type NameKind, nameKinds, Placeholders } from './placeholders.ts';
import { isGenericName, isKnownWord } from './vocabulary.ts';

/** A word includes its hyphens, so that an unknown word is replaced together with its numbers. */
const word = String.raw`[\w\u0080-\uffff]+(?:-+[\w\u0080-\uffff]+)*`;
const wordPattern = new RegExp(word, 'g');
/** Also matches longer lists of numbers, which can contain an address. */
const ipv4 = String.raw`\d{1,20}(?:\.\d+){3,}`;

/** The parts of a text. Only ASCII punctuation and white space are left between them. */
const tokenPattern = new RegExp(
  [
    String.raw`UPID:(?<upidNode>[\w.-]+)(?<upidNumbers>(?::[\da-f]{8,16}){3,4}:)`,
    String.raw`(?<serial>(?<=\b(?:serial|wwn|sku)=)[^\s,]+)`,
    String.raw`(?<uuid>[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b)`,
    String.raw`(?<bytes>[\da-f]{2}(?::[\da-f]{2}){5,}\b)`,
    `(?<ipv4>${ipv4})`,
    String.raw`(?<ipv6>(?<!\w)(?=[\da-f:]{0,35}::|(?:[\da-f]{1,4}:){7})(?:[\da-f]{1,4}|(?=::))(?:::?(?:${ipv4}|[\da-f]{1,4}\b))*(?:::)?(?<=[\da-f:])(?!\w))`,
    String.raw`(?<placementGroup>pg \d+\.[\da-f]{1,5}\b)`,
    String.raw`(?<prefix>(?=\w)[\w-]{0,100}?[a-z_-])(?<innerIpv4>${ipv4})`,
    String.raw`(?<word>${word})(?=(?<realm>@[\w.-]+)?)`,
  ].join('|'),
  'gi',
);

/** What Proxmox adds to a name: the owner of a volume, the origin of a rule, and the number of a partition. */
const affixPattern = /^((?:vm|base|subvol|basevol)-\d+-(?:state-)?|ha-group-)?(.+?)(-part\d+)?$/s;

/** The options of a logged command whose values are a user's own text. Proxmox quotes them for a shell. */
const freeTextOption =
  /(--(?:notes-template|notes|comment|description|mailto)[ =])(?:'[^']*(?:'|$)|"[^"]*(?:"|$)|\\.|[^\s'"])+/g;

/** An update logs its values unquoted, and a failed remote migration quotes the whole configuration. */
const quotedSettings = /(?<=update (?:VM|CT) \d{1,9}: ).*|(?<="conf":)"(?:[^"\\]|\\.)*"?/gs;

/** Finds digits that stand alone or in groups, as in a PIN or a card number. Dates, times, jobs and sizes are captured to be kept. */
const digitGroups = new RegExp(
  [
    String.raw`(\b\d{4}-\d\d-\d\d\b|\b\d\d:\d\d:\d\d\b|\b(?:line|port|code|status|errno) \d{1,4}\b(?![ -]\d)|:800[67]\b|\b\d{3,4}-\d\b(?![ -]\d)`,
    String.raw`\b\d{1,4}(?:\.\d+)? ?(?:%|(?:[KMGT]i?B|bytes|m?s|seconds)\b))`,
    String.raw`(?<![\w-]|\d\.|[\da-f]:)\d{1,4}(?:[ -]\d{1,4})*(?![\w-]|[.:][\da-f])`,
  ].join('|'),
  'g',
);

/** The names and VMIDs that occur in a recording. */
export interface KnownNames {
  /** The values of the fields that hold names. */
  readonly names: ReadonlyMap<NameKind, ReadonlySet<string>>;
  readonly vmids: ReadonlySet<string>;
}

/** Replaces everything in a text that is not one of Proxmox's own words, in the same way wherever it occurs. */
export class TextRedactor {
  readonly #placeholders: Placeholders;
  readonly #vmids: ReadonlySet<string>;
  readonly #users: ReadonlySet<string>;
  readonly #secrets: MultiStringReplacer;
  readonly #cache = new Map<string, string>();

  constructor({ names, vmids }: KnownNames, secrets: readonly string[]) {
    this.#vmids = vmids;
    const kinds = new Map<string, NameKind>();
    const isOwnName = (name: string): boolean =>
      /^\d+[kmgt]?$/.test(name) ? this.#hasPrivateNumber(name) : !isGenericName(name);
    for (const kind of nameKinds.toReversed())
      for (const text of names.get(kind) ?? [])
        for (const name of text.toLowerCase().match(wordPattern) ?? [])
          if (isOwnName(name)) kinds.set(name, kind);
    this.#placeholders = new Placeholders(kinds);
    this.#users = new Set(
      [...(names.get('user') ?? [])].flatMap((id) => /[\w-]+@[\w.-]+/.exec(id)?.[0] ?? []),
    );
    // Removing a password such as "proxmox" from well-known lines would reveal it.
    this.#secrets = new MultiStringReplacer(
      secrets.filter((secret) => !/^[a-z]+$/.test(secret) || !isKnownWord(secret)),
    );
  }

  /** Redacts a name, an ID, a path or a property string. */
  plain(text: string): string {
    const result = this.#cache.get(text) ?? this.#replaceTokens(text, false);
    this.#cache.set(text, result);
    return result;
  }

  /** Also removes labeled secrets, notes and private numbers, even if they consist of known words. */
  log(text: string): string {
    const withoutNotes = this.#secrets
      .replace(text, redacted)
      .replace(quotedSettings, redacted)
      .replace(freeTextOption, `$1${redacted}`);
    const withoutCodes = redactText(withoutNotes).replace(digitGroups, (digits, kept: string | undefined) =>
      kept !== undefined || !this.#couldBeCode(digits) ? digits : redacted,
    );
    return this.#replaceTokens(withoutCodes, true);
  }

  /** Keeps the numbers and commit IDs of a version. */
  version(text: string): string {
    return text.replace(/[a-z\u0080-\uffff]+/gi, (letters) =>
      /^[a-f]+$/.test(letters) || isKnownWord(letters) ? letters : this.#placeholders.word(letters),
    );
  }

  /** Replaces a whole value, unless it says that there is none. */
  opaque(text: string): string {
    return text === '' || text === 'unknown' ? text : this.#placeholders.opaque(text);
  }

  #replaceTokens(text: string, isLog: boolean): string {
    return text.replace(tokenPattern, (token, ...rest) => {
      const parts: Readonly<Record<string, string | undefined>> = rest.at(-1);
      const placeholders = this.#placeholders;
      if (parts.placementGroup) return token;
      if (parts.upidNode) return `UPID:${this.plain(parts.upidNode)}${parts.upidNumbers}`;
      if (parts.serial) return placeholders.opaque(token);
      if (parts.uuid) return placeholders.uuid(token);
      if (parts.bytes) return placeholders.bytes(token);
      if (parts.ipv4) return placeholders.ipv4(token);
      if (parts.ipv6) return isIPv6(token) ? placeholders.ipv6(token) : placeholders.opaque(token);
      if (parts.innerIpv4)
        return this.#replaceTokens(parts.prefix ?? '', isLog) + placeholders.ipv4(parts.innerIpv4);
      if (token !== 'root' && this.#users.has(token + parts.realm)) return placeholders.word(token);
      return isLog && this.#hasPrivateNumber(token) ? placeholders.word(token) : this.#replaceWord(token);
    });
  }

  /** Up to three digits are exit codes and counts. */
  #couldBeCode(digits: string): boolean {
    const groups = digits.split(/[ -]/);
    return groups.filter((group) => !this.#vmids.has(group)).join('').length > 3;
  }

  /** A number of five or more digits could identify or unlock something, even inside a word. */
  #hasPrivateNumber(text: string): boolean {
    if (/^__replicate_[\d_-]+$/.test(text)) return false;
    return (text.match(/\d{5,}/g) ?? []).some((number) => !this.#vmids.has(number));
  }

  #replaceWord(text: string): string {
    const [, prefix = '', name = text, suffix = ''] = affixPattern.exec(text) ?? [];
    const isKept = !this.#placeholders.isName(text) && !this.#placeholders.isName(name) && isKnownWord(name);
    return isKept ? text : prefix + this.#placeholders.word(name) + suffix;
  }
}
