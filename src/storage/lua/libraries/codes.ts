/** The codes of characters, for parsers. Comparing them is several times as fast as comparing strings. */
export const QUOTE = 34;
export const DOLLAR = 36;
export const PERCENT = 37;
export const LEFT_PARENTHESIS = 40;
export const RIGHT_PARENTHESIS = 41;
export const STAR = 42;
export const PLUS = 43;
export const COMMA = 44;
export const MINUS = 45;
export const DOT = 46;
export const DIGIT_0 = 48;
export const COLON = 58;
export const QUESTION_MARK = 63;
export const LEFT_BRACKET = 91;
export const BACKSLASH = 92;
export const RIGHT_BRACKET = 93;
export const CARET = 94;
export const LETTER_B = 98;
export const LETTER_F = 102;
export const LEFT_BRACE = 123;

/** 0 after the end. V8 leaves its fast code for a position out of range. */
export function codeAt(text: string, at: number): number {
  return at < text.length ? text.charCodeAt(at) : 0;
}

export function isDigit(code: number): boolean {
  return code >= DIGIT_0 && code <= DIGIT_0 + 9;
}
