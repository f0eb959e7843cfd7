// What the schema, the agent and the plugin share of a usage report. Pure.

/** The most levels of prefixes that one usage report has. */
export const maxUsageDepth = 8;

/** The bytes of the live keys and of the old revisions together, by which prefixes are sorted. */
export const storedBytesOf = (keys: { readonly liveBytes: number; readonly oldBytes: number }): number =>
  keys.liveBytes + keys.oldBytes;
