// Reads text that should be JSON, but that others have written. Pure.

/** Undefined if the text is no JSON. */
export function jsonIn(text: string | undefined): unknown {
  try {
    return JSON.parse(text ?? '');
  } catch {
    return undefined;
  }
}
