/** The keys in which `quorate import` records its progress begin with this. */
export const IMPORT_KEY_PREFIX = 'quorate-import:';
