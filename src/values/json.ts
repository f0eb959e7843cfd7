// Reads text that should be JSON, but that others have written. Pure.

/** Parses JSON. Undefined if the text is absent or invalid. */
export function tryParseJSON(text: string | undefined): unknown {
  // Most annotations are absent, and an exception costs more than all other facts of a Pod.
  if (text === undefined) return undefined;
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
