// The types of the specs that validation accepts or refuses in tests.

/** An EtcdCluster spec as a user writes it, before validation and defaults. */
export type RawSpec = Readonly<Record<string, unknown>>;

/** A test case: an EtcdCluster spec that validation must reject, with the expected messages. */
export interface RefusedSpec {
  readonly title: string;
  readonly spec: RawSpec;
  /** All of them, each a whole sentence. Empty: refused by the type alone, which only the API server sees. */
  readonly messages: readonly string[];
}
