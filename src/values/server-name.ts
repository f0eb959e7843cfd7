// Names in certificates: DNS names and IP addresses.

const inURL = (address: string): string => `http://[${address}]`;

/** False if the name is a malformed IPv6 address. True for every other name. */
export const hasValidAddress = (name: string): boolean => !name.includes(':') || URL.canParse(inURL(name));

/** Normalizes an IPv6 address, so that equal addresses have equal text. Other names stay as they are. */
export const canonicalName = (name: string): string =>
  name.includes(':') ? new URL(inURL(name)).hostname.slice(1, -1) : name;

export const isAddress = (name: string): boolean => name.includes(':') || /^\d+(\.\d+){3}$/.test(name);
