// Converts between milliseconds since the epoch and the RFC 3339 strings of Kubernetes. Reads no clock.

/** Whole seconds, as in `metav1.Time`. */
export const rfc3339 = (milliseconds: number): string => new Date(milliseconds).toISOString().replace(/\.\d{3}Z$/, 'Z');

/** NaN for any other text. */
export const milliseconds = (time: string): number => Date.parse(time);

/** The API server gives whole seconds. An object of the same second was possibly created before `askedAt`, so it counts as older. */
export const isMadeSince = (createdAt: number, askedAt: number): boolean => createdAt > askedAt;

/** GitOps tools and backup tools create objects in any order. For this long, an object that another one names is probably still to come. */
export const togetherMs = 300_000;

/** False if the time is unknown. */
export const isJustCreated = (creationTimestamp: string | undefined, now: number): boolean =>
  now - milliseconds(creationTimestamp ?? '') < togetherMs;
