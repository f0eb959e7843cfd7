// The failure for a backup in a format of a newer operator. It shares the reason SnapshotTooNew with data of a newer
// etcd, so the message tells them apart.
const prefix = 'A newer operator has written';

/** The message for an object or folder that only a newer operator can read. */
export const newerFormatMessage = (name: string): string => `${prefix} ${name}. Upgrade this operator first.`;

/** Whether an agent has failed on a format of a newer operator. */
export const isNewerFormatMessage = (message: string): boolean => message.includes(prefix);
