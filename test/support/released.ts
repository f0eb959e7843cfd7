// Test data of version 0.1.0, from commit c4d69d13. They never change: if a test with them fails, users of that version would fail too.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const releasedPath = (name: string): string => join(import.meta.dirname, '../fixtures/0.1.0', name);

export const releasedText = (name: string): string => readFileSync(releasedPath(name), 'utf8');
