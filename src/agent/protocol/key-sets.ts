// The encryption keys of a history, as fingerprints.

/** From `time` on, the segments are encrypted for these keys. The segments do not tell, because age hides its recipients. */
export interface KeyChange {
  readonly clusterID: string;
  readonly time: number;
  readonly keys: KeySet;
}

/** The recipients of age, each as 8 hexadecimal digits. Short enough for the name of an object. */
export type KeySet = readonly string[];
