// Derives the password of an EtcdUser from the seed of its cluster. One password tells nothing about the seed, or about
// another one.
import { createHmac } from 'node:crypto';

/**
 * Derives an EtcdUser's password by HMAC-SHA256. `seed`: as its Secret has it, in base64. `uid`: of the EtcdUser.
 * `turn`: the rotation counter.
 */
export const derivePassword = (seed: string, uid: string, turn: number): string =>
  createHmac('sha256', seed)
    .update(`${uid}/${String(turn)}`)
    .digest('hex')
    .slice(0, 48);
