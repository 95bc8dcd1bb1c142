// Rotary position embeddings, with the tables of rotary_angles() in layers.py: the first half of the sines is negated.
#pragma once

#include "kernels.h"
#include "lanes.h"

namespace waggle {
namespace {

struct Turn {
  float cos, sin;
};

// Takes whole quarter turns from the angle, and sums both Taylor series of the rest in double precision.
Turn turn_of(double angle) {
  constexpr double ROUNDER = 0x1.8p52, HALF_PI_HIGH = 0x1.921fb5p0, HALF_PI_LOW = 1.5893254773528196e-8;
  double rounded = angle * 0.6366197723675814 + ROUNDER, quarters = rounded - ROUNDER;
  double r = angle - quarters * HALF_PI_HIGH - quarters * HALF_PI_LOW, cos = 1, sin = 1;
  UNROLL for (int k = 12; k > 0; k -= 2) {
    cos = 1 - cos * (r * r) * (1.0 / ((k - 1) * k));
    sin = 1 - sin * (r * r) * (1.0 / (k * (k + 1)));
  }
  uint64_t bits;
  memcpy(&bits, &rounded, sizeof bits);
  Turn turn = {float(cos), float(sin * r)};
  if (bits & 1) turn = {-turn.sin, turn.cos};
  return bits & 2 ? Turn{-turn.cos, -turn.sin} : turn;
}

void rotary_angles(const RotaryAngles& a, Thread thread) {
  long T = a.cos.size[0], n = a.frequencies.size[0];
  for (long t = thread.first(T), end = thread.end(T); t < end; t++) {
    float *cos = a.cos.floats(t), *sin = a.sin.floats(t);
    for (long i = 0; i < n; i++) {
      // The angle is rounded to float32, as transformers does.
      Turn turn = turn_of(float(a.positions.integer(t)) * *a.frequencies.floats(i));
      cos[i] = cos[n + i] = turn.cos * a.factor;
      sin[n + i] = turn.sin * a.factor;
      sin[i] = -sin[n + i];
    }
  }
}

// Features i and i + n of a head are a pair. Both products are rounded before they are added.
template <class T>
void rotate(const Rotation& a, Thread thread) {
  long tokens = a.x.size[0], n = a.cos.size[1] / 2, rest = a.x.size[2] - 2 * n;
  float sign = a.back ? -1 : 1;
  for (long t = thread.first(tokens), end = thread.end(tokens); t < end; t++) {
    const float *cos = a.cos.floats(t), *sin = a.sin.floats(t);
    for (long head = 0; head < a.x.size[1]; head++) {
      float* out = a.out.floats(t, head);
      const T* x = a.x.elements<T>(t, head);
      for_lanes(n, [&](Lanes lanes) INLINE_LAMBDA {
        Floats first = lanes.of(x), second = lanes.of(x + n);
        lanes.set(out, first * lanes.of(cos) + second * (lanes.of(sin) * sign));
        lanes.set(out + n, second * lanes.of(cos + n) + first * (lanes.of(sin + n) * sign));
      });
      if (a.out.data != a.x.data)
        for_lanes(rest, [&](Lanes lanes) INLINE_LAMBDA { lanes.set(out + 2 * n, lanes.of(x + 2 * n)); });
    }
  }
}

}  // namespace
}  // namespace waggle
