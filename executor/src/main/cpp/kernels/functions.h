// Elementary functions. Those of the C library and of libtorch round differently from one CPU or version to another.
#pragma once

#include "lanes.h"

namespace waggle {
namespace {

// exponential() is 0 below this, which keeps subnormal numbers, and their slowness, out of the products that follow.
constexpr float LEAST_EXPONENT = -60;

// e^x = power (1 + excess), for |x| ≤ 87.
struct SplitExponential {
  Floats power, excess;
};

// With x = n ln 2 + r for an integer n, the power is 2^n, and the excess is the Taylor series of e^r - 1.
INLINE SplitExponential split_exponential(Floats x) {
  // Adding 1.5 · 2^23 rounds to an integer, and leaves it in the low bits.
  constexpr float ROUNDER = 0x1.8p23f, LOG2_E = 1.44269504f, LN2_HIGH = 0.693359375f, LN2_LOW = -2.12194440e-4f;
  constexpr float TERMS[] = {1.f / 720, 1.f / 120, 1.f / 24, 1.f / 6, 1.f / 2, 1.f};
  Floats rounded = fma(x, all(LOG2_E), all(ROUNDER)), n = rounded - ROUNDER;
  Floats r = fma(n, all(-LN2_LOW), fma(n, all(-LN2_HIGH), x)), series = all(1.f / 5040);
  UNROLL for (int i = 0; i < 6; i++) series = fma(series, r, all(TERMS[i]));
  return {(Floats)(((Words)rounded + 127) << 23), series * r};
}

// e^x for x ≤ 87.
INLINE Floats exponential(Floats x) {
  SplitExponential e = split_exponential(larger(all(LEAST_EXPONENT), x));
  return x < LEAST_EXPONENT ? Floats{} : fma(e.excess, e.power, e.power);
}

// tanh x = m / (m + 2) with m = e^2x - 1, which keeps its precision near 0.
INLINE Floats hyperbolic_tangent(Floats x) {
  SplitExponential e = split_exponential(smaller(all(20), larger(all(-20), x + x)));
  Floats m = fma(e.excess, e.power, e.power - 1.f);
  return m / (m + 2.f);
}

NOINLINE Floats capped(Floats x, float cap) { return hyperbolic_tangent(x / cap) * cap; }

// As soft_cap() in layers.py: cap tanh(x / cap), or x itself if the cap is 0.
INLINE Floats soft_cap(Floats x, float cap) { return cap > 0 ? capped(x, cap) : x; }

// The gradient before soft_cap(), from that after it and its result y.
INLINE Floats through_soft_cap(Floats gradient, Floats y, float cap) {
  return cap > 0 ? gradient * (1.f - (y / cap) * (y / cap)) : gradient;
}

// ln x for a sum of exponentials, which is at least 1 or else NaN. With x = 2^n m, ln m = 2 atanh((m - 1) / (m + 1)).
double logarithm(double x) {
  if (!(x >= 1 && x < INFINITE)) return __builtin_nan("");
  int n = 0;
  for (; x > 1.5; n++) x /= 2;
  double t = (x - 1) / (x + 1), series = 0;
  for (int k = 19; k > 0; k -= 2) series = series * (t * t) + 1.0 / k;
  return n * 0.6931471805599453 + 2 * t * series;
}

}  // namespace
}  // namespace waggle
