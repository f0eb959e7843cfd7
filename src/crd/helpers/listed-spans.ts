/** How many of the newest interruptions, late spans, and spans that need a newer version `status.backup` lists. */
export const maxListedSpans = 16;
