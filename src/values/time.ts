// Converts between milliseconds since the epoch and the RFC 3339 strings of Kubernetes. Reads no clock.

/** Whole seconds, as in `metav1.Time`. */
export const rfc3339 = (milliseconds: number): string => new Date(milliseconds).toISOString().replace(/\.\d{3}Z$/, 'Z');

const dateTime = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:\d\d)$/i;

/**
 * Reads RFC 3339, also with a comma before the fraction, as `date -Ins` prints it. NaN for any other text: Kubernetes accepts more as a
 * `date-time`, and `Date.parse` would guess what that means.
 */
export const milliseconds = (time: string): number =>
  dateTime.test(time) ? Date.parse(time.replace(',', '.')) : Number.NaN;

/** Undefined if `milliseconds` reads this text. */
export const whyNoTime = (time: string): string | undefined =>
  Number.isNaN(milliseconds(time)) ? `${time.slice(0, 48)} is no time. Write it like 2026-01-31T10:14:59Z` : undefined;

/** The API server gives whole seconds. An object of the same second was possibly created before `askedAt`, so it counts as older. */
export const isMadeSince = (createdAt: number, askedAt: number): boolean => createdAt > askedAt;

/** GitOps tools and backup tools create objects in any order. For this long, an object that another one names is probably still to come. */
export const togetherMs = 300_000;

/** The clocks of people, nodes and the API server differ, and Kubernetes notes whole seconds. */
export const clockSlackMs = 10_000;

/** False if the time is unknown. */
export const isJustCreated = (creationTimestamp: string | undefined, now: number): boolean =>
  now - milliseconds(creationTimestamp ?? '') < togetherMs;

/** Go takes these names, which stand for no place. Earlier CRDs stored them. Both are regular expressions. */
export const zonesOfMachine = '^(Local|localtime|posixrules|Factory)$';
export const zoneFolders = '^(posix|right)/';

export const isZoneOfMachine = (timeZone = ''): boolean => new RegExp(zonesOfMachine).test(timeZone);

/** The name that Node knows. The clock of the operator shows UTC. */
export const knownZone = (timeZone: string): string =>
  isZoneOfMachine(timeZone) ? 'UTC' : timeZone.replace(new RegExp(zoneFolders), '');

/** By how many milliseconds the clocks of a time zone are ahead of UTC at a time. Undefined for an unknown zone. */
export function offsetsIn(timeZone: string): ((at: number) => number) | undefined {
  try {
    const format = new Intl.DateTimeFormat('en-US', {
      timeZone: knownZone(timeZone),
      year: 'numeric',
      timeZoneName: 'longOffset',
    });
    return (at) => offsetMs(format.formatToParts(at).find(({ type }) => type === 'timeZoneName')?.value ?? '');
  } catch {
    return undefined;
  }
}

/** From a name such as `GMT+05:30`, or `GMT`. */
function offsetMs(name: string): number {
  const [, sign, hours = '0', minutes = '0'] = /([+-])(\d\d):(\d\d)/.exec(name) ?? [];
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}
