/** `status.backup` has only the newest so many interruptions, late spans, and spans that need a newer version. */
export const listedSpans = 16;
