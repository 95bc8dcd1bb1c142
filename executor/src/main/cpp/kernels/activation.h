// The activation of a feed-forward layer, f(gate) up, and its gradient. Each function is f(x) = x share(x).
#pragma once

#include "functions.h"
#include "kernels.h"

namespace waggle {
namespace {

struct Share {
  Floats value, slope;
};

INLINE Floats magnitude(Floats x) { return (Floats)((Words)x & 0x7fffffff); }

INLINE Share sigmoid(Floats x) {
  Floats e = exponential(-magnitude(x)), inverse = 1.f / (1.f + e);
  return {x < 0.f ? e * inverse : inverse, e * inverse * inverse};
}

// The normal distribution function, within 7.5e-8 before rounding (Abramowitz and Stegun, 26.2.17).
INLINE Share normal(Floats x) {
  constexpr float TERMS[] = {-1.821255978f, 1.781477937f, -0.356563782f, 0.319381530f};
  Floats density = exponential(x * x * -0.5f) * 0.398942280f;
  Floats t = 1.f / fma(magnitude(x), all(0.2316419f), all(1)), series = all(1.330274429f);
  UNROLL for (int i = 0; i < 4; i++) series = fma(series, t, all(TERMS[i]));
  Floats tail = density * (series * t);
  return {x < 0.f ? tail : 1.f - tail, density};
}

// (1 + tanh u) / 2 = sigmoid(2 u), with u = sqrt(2 / π) (x + 0.044715 x³).
INLINE Share approximately_normal(Floats x) {
  constexpr float LINEAR = 1.595769122f, CUBIC = LINEAR * 0.044715f;
  Share share = sigmoid(x * fma(x * x, all(CUBIC), all(LINEAR)));
  return {share.value, share.slope * fma(x * x, all(3 * CUBIC), all(LINEAR))};
}

INLINE Share share_of(Floats x, Function function) {
  if (function == SILU) return sigmoid(x);
  if (function == GELU) return normal(x);
  if (function == GELU_TANH) return approximately_normal(x);
  return {x > 0.f ? all(1) : Floats{}, Floats{}};
}

template <class T>
void activate(const Activation& a, Thread thread) {
  long R = a.gate.size[0];
  for (long r = thread.first(R), end = thread.end(R); r < end; r++) {
    T *out = a.out.elements<T>(r), *gate = a.gate.elements<T>(r), *up = a.up.empty() ? nullptr : a.up.elements<T>(r);
    for_lanes(a.gate.size[1], [&](Lanes lanes) INLINE_LAMBDA {
      Floats x = lanes.of(gate), y = x * share_of(x, a.function).value;
      lanes.set(out, up == nullptr ? y : y * lanes.of(up));
    });
  }
}

// It reads all inputs of a column before it writes, so each output may replace any input.
template <class T>
void activate_backward(const ActivationGradient& g, Thread thread) {
  const Activation& a = g.activation;
  long R = a.gate.size[0];
  for (long r = thread.first(R), end = thread.end(R); r < end; r++) {
    T *dgate = a.out.elements<T>(r), *gate = a.gate.elements<T>(r), *dout = g.dout.elements<T>(r);
    T *up = a.up.empty() ? nullptr : a.up.elements<T>(r), *dup = a.up.empty() ? nullptr : g.dup.elements<T>(r);
    for_lanes(a.gate.size[1], [&](Lanes lanes) INLINE_LAMBDA {
      Floats x = lanes.of(gate), dy = lanes.of(dout);
      Share share = share_of(x, a.function);
      lanes.set(dgate, (up == nullptr ? dy : dy * lanes.of(up)) * fma(x, share.slope, share.value));
      if (up != nullptr) lanes.set(dup, dy * (x * share.value));
    });
  }
}

}  // namespace
}  // namespace waggle
