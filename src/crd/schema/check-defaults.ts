// The defaults of a CheckPerformance. Not in its schema file, because running code never loads a schema.

/** The default write rate and duration of a performance test. */
export const defaultCheck = { writesPerSecond: 150, duration: '1m' };
