// The TLS modes that scenarios and benchmarks write into a spec.

/** The `spec.tls` of a test that is about http or migrates from it, on both ports. */
export const plainHTTP = { client: { mode: 'Disabled' }, peer: { mode: 'Disabled' } } as const;
