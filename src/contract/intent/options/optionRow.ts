import type * as z from 'zod';
import type { OptionCodec, OptionValue } from './optionCodecs.ts';
import type { OptionRisk } from './optionRisks.ts';

/** What an option is in Proxmox, and how documents treat it. */
export interface OptionTraits {
  /** The valid values, with the description that editors and the manual show. */
  readonly schema: z.ZodType;
  readonly codec: OptionCodec;
  /** The key in the guest's configuration. */
  readonly key: string;
  /** Set if the option is one part of a property string. Changing it keeps the other parts. */
  readonly part?: string | undefined;
  /** Whether Proxmox also accepts this part without its name. */
  readonly isMainPart?: boolean;
  /** What Proxmox uses if the option is not set; `null` if no value has that meaning. */
  readonly default: OptionValue | null;
  /** The token needs one of these on the guest. */
  readonly privileges: readonly string[];
  /** The token also needs this one on `/`. */
  readonly rootPrivilege?: string;
  /** When a change takes effect: on a running guest, at its next start, or only for a new guest. */
  readonly applies: 'running' | 'restart' | 'creation';
  /** How a change can cut the guest off, expose it or keep it from booting. An empty list declares it harmless. */
  readonly risks: readonly OptionRisk[];
  /**
   * How the option is reset. By default, it is deleted. `setDefault` writes the default instead, and `explicit` protects a value
   * that no export holds from `complete: true`.
   */
  readonly reset?: 'setDefault' | 'explicit' | 'never';
  /** Whether a new guest gets another value than the default if its entry has none. */
  readonly isGenerated?: boolean;
  /** By default, an export has the option if it is set. */
  readonly exported?: 'always' | 'never';
  /** Whether release 0.6.0 lacked the option. Its clients reject the field, and its exports have Proxmox's name under `unmanaged`. */
  readonly isExtended?: boolean;
  /** Whether complete entries of release 0.6.0 omit the option without naming it under `unmanaged`. Omitting it is never drift. */
  readonly isImplicit?: boolean;
  /** For the first of several numbered options, the key of the last. */
  readonly lastKey?: string;
  /** Whether the option differs from the previous one only in its number. */
  readonly isRepetition?: boolean;
  /** Puts the option into the hardware form. */
  readonly formLabel?: string | undefined;
  /** Default: the advanced options. */
  readonly formSection?: 'cloudInit' | 'devices';
  /** For a device of the node, the type of its resource mapping and the part that names the mapping. */
  readonly mapping?: { readonly type: 'pci' | 'usb' | 'dir'; readonly part: string };
}

/** A row of the option table. */
export interface OptionRow extends OptionTraits {
  /** The kinds of guests that have the option, each with the traits that differ for it. */
  readonly kinds: { readonly qemu?: Partial<OptionTraits>; readonly lxc?: Partial<OptionTraits> };
}

type OptionalShape<Rows extends Record<string, OptionRow>> = {
  -readonly [Field in keyof Rows]: z.ZodOptional<Rows[Field]['schema']>;
};

/** Returns the optional fields of an object schema for these rows. */
export function shapeOf<Rows extends Record<string, OptionRow>>(rows: Rows): OptionalShape<Rows> {
  const fields = Object.entries(rows).map(([field, { schema }]) => [field, schema.optional()]);
  return Object.fromEntries(fields) as OptionalShape<Rows>;
}
