// The types of the specs that validation accepts or refuses in tests.

/** A spec as a user writes it. */
export type RawSpec = Readonly<Record<string, unknown>>;

export interface RefusedSpec {
  readonly title: string;
  readonly spec: RawSpec;
  /** All of them, each a whole sentence. Empty: refused by the type alone, which only the API server sees. */
  readonly messages: readonly string[];
}
