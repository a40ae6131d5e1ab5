import { kindFacts, type NetBoxKind } from '../../netbox/kinds.ts';
import { kindsOfTypes } from '../../netbox/nestedObjects.ts';
import { isRecord } from '../../netbox/present.ts';
import { type NetBoxClient, NetBoxRefusal } from './netboxClient.ts';

type Values = Readonly<Record<string, unknown>>;

/**
 * Defaults of the custom fields that people made required. NetBox takes them only for a new object that brings no custom field at
 * all, and refuses one that brings ours.
 */
export class RequiredDefaults {
  readonly #client: NetBoxClient;
  #fields: Promise<readonly Values[]> | null = null;

  constructor(client: NetBoxClient) {
    this.#client = client;
  }

  /** By name; none where the token may not see custom fields. NetBox is asked once. */
  async of(kind: NetBoxKind): Promise<Values> {
    this.#fields ??= this.#read();
    const own = (await this.#fields).filter(
      ({ object_types: types }) => Array.isArray(types) && types.some((type) => kindsOfTypes[type] === kind),
    );
    return Object.fromEntries(own.map((field) => [field.name, field.default]));
  }

  async #read(): Promise<readonly Values[]> {
    try {
      const rows = await this.#client.list(kindFacts.customField.path, [
        ['fields', 'id,name,object_types,required,default'],
      ]);
      return rows.filter(isRecord).filter((field) => field.required === true && field.default != null);
    } catch (error) {
      if (error instanceof NetBoxRefusal) return [];
      throw error;
    }
  }
}
