// The Jest transform: removes types with Node's own stripper, keeping every line where it was.
import { createHash } from 'node:crypto';
import { stripTypeScriptTypes } from 'node:module';

export default {
  process: (source) => ({ code: stripTypeScriptTypes(source, { mode: 'strip' }) }),
  getCacheKey: (source, path) => createHash('sha256').update([process.version, path, source].join('\0')).digest('hex'),
};
