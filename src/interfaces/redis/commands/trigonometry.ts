/**
 * Sine, cosine and arcsine. Members store results that depend on them, and `Math.sin` may differ between versions of Node.js. The
 * polynomials are those of Sun's fdlibm.
 */
const HALF_PI = 1.570796326794896558;
const HALF_PI_REST = 6.12323399573676603587e-17;
/** The first 33 bits of pi / 2, and what is missing. */
const HALF_PI_HIGH = 1.57079632673412561417;
const HALF_PI_LOW = 6.07710050650619224932e-11;

/** The value of a polynomial whose coefficients are given from the lowest power on. */
function polynomial(x: number, coefficients: readonly number[]): number {
  return coefficients.reduceRight((sum, coefficient) => sum * x + coefficient, 0);
}

const SINE = [
  -1.66666666666666324348e-1, 8.33333333332248946124e-3, -1.98412698298579493134e-4, 2.75573137070700676789e-6,
  -2.50507602534068634195e-8, 1.58969099521155010221e-10,
];
const COSINE = [
  4.16666666666666019037e-2, -1.38888888888741095749e-3, 2.48015872894767294178e-5, -2.75573143513906633035e-7,
  2.0875723212981748279e-9, -1.13596475577881948265e-11,
];
const ARCSINE_ABOVE = [
  1.66666666666666657415e-1, -3.25565818622400915405e-1, 2.01212532134862925881e-1, -4.00555345006794114027e-2,
  7.91534994289814532176e-4, 3.4793310759602116757e-5,
];
const ARCSINE_BELOW = [1, -2.40339491173441421878, 2.02094576023350569471, -6.8828397160545329303e-1, 7.70381505559019352791e-2];

/** @param x between -2 pi and 2 pi */
export function sine(x: number): number {
  return shiftedSine(x, 0);
}

/** @param x between -2 pi and 2 pi */
export function cosine(x: number): number {
  return shiftedSine(x, 1);
}

/** sin(x + quarters * pi / 2) */
function shiftedSine(x: number, quarters: number): number {
  const nearest = Math.round(x / HALF_PI);
  const rest = x - nearest * HALF_PI_HIGH - nearest * HALF_PI_LOW;
  const square = rest * rest;
  const quadrant = (nearest + quarters) & 3;
  const half = square / 2;
  const value =
    quadrant % 2 === 0
      ? rest + rest * square * polynomial(square, SINE)
      : 1 - half + (1 - (1 - half) - half + square * square * polynomial(square, COSINE));
  return quadrant < 2 ? value : -value;
}

/** @param x between 0 and 1 */
export function arcsine(x: number): number {
  const isSmall = x < 0.5;
  const square = isSmall ? x * x : (1 - x) / 2;
  const factor = (square * polynomial(square, ARCSINE_ABOVE)) / polynomial(square, ARCSINE_BELOW);
  if (isSmall) return x + x * factor;
  const root = Math.sqrt(square);
  return HALF_PI - (2 * (root + root * factor) - HALF_PI_REST);
}
