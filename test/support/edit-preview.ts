// The screen of `kubectl etcdc plan` for an edit.
import { formatEditPreview, previewEdit } from '../../src/explain/edit.ts';

export const explainEdit = (...edit: Parameters<typeof previewEdit>): string => formatEditPreview(previewEdit(...edit));
