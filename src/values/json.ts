// Reads text that should be JSON, but that others have written. Pure.

/** Undefined if the text is no JSON. */
export function tryParseJSON(text: string | undefined): unknown {
  // Most annotations are absent, and an exception costs more than all other facts of a Pod.
  if (text === undefined) return undefined;
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
