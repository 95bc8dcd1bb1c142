// RMSNorm and LayerNorm: y = (x - mean) scale (weight + offset) + bias, where scale = 1 / sqrt(mean((x - mean)²) + eps), and
// RMSNorm takes the mean of x as 0.
//
// Order of summation: every mean over a row is a sum(). The gradients of the weight and the bias are chains over the rows.
#pragma once

#include "expansion.h"
#include "kernels.h"

namespace waggle {
namespace {

struct Moments {
  float mean, scale;

  INLINE Floats normalized(Floats x) const { return (x - mean) * scale; }
};

template <class T = float>
INLINE T* row_of(const Tensor& x, long row) {
  return x.elements<T>(row / x.size[1], row % x.size[1]);
}

Moments moments_of(const float* x, const Norm& a) {
  long n = a.x.size[2];
  float mean = a.centered ? sum(n, [&](Lanes lanes) INLINE_LAMBDA { return lanes.of(x); }) / n : 0;
  float squares = sum(n, [&](Lanes lanes) INLINE_LAMBDA {
    Floats deviation = lanes.of(x) - mean;
    return deviation * deviation;
  });
  return {mean, 1 / __builtin_sqrtf(squares / n + a.eps)};
}

// vector + offset in float32, or null if the vector is empty.
float* widened(const Tensor& vector, float offset, Scratch& scratch) {
  float* out = vector.empty() ? nullptr : scratch.floats(vector.size[0]);
  if (out == nullptr) return nullptr;
  for_lanes(vector.size[0], [&](Lanes lanes) INLINE_LAMBDA { lanes.set(out, load_columns(vector, lanes) + offset); });
  return out;
}

template <class T>
void norm(const Norm& a, Thread thread) {
  const float *weight = widened(a.weight, a.offset, thread.scratch), *bias = widened(a.bias, 0, thread.scratch);
  if (thread.scratch.failed()) return;
  long rows = a.x.size[0] * a.x.size[1];
  for (long r = thread.first(rows), end = thread.end(rows); r < end; r++) {
    T* out = row_of<T>(a.out, r);
    const float* x = row_of(a.x, r);
    Moments moments = moments_of(x, a);
    for_lanes(a.x.size[2], [&](Lanes lanes) INLINE_LAMBDA {
      Floats y = moments.normalized(lanes.of(x)) * lanes.of(weight);
      lanes.set(out, bias == nullptr ? y : y + lanes.of(bias));
    });
  }
}

// With h = (x - mean) scale and dh = dout (weight + offset): dx = (dh - mean(dh) - h mean(dh h)) scale. RMSNorm has no mean(dh).
template <class T>
void norm_input_gradient(const NormGradient& g, Thread thread) {
  const Norm& a = g.norm;
  const float* weight = widened(a.weight, a.offset, thread.scratch);
  if (thread.scratch.failed()) return;
  long rows = a.x.size[0] * a.x.size[1], n = a.x.size[2];
  for (long r = thread.first(rows), end = thread.end(rows); r < end; r++) {
    float *dx = row_of(a.out, r), *x = row_of(a.x, r);
    const T* dout = row_of<T>(g.dout, r);
    Moments moments = moments_of(x, a);
    reinterpret_cast<Moments*>(g.statistics)[r] = moments;
    auto dh = [&](Lanes lanes) INLINE_LAMBDA { return lanes.of(dout) * lanes.of(weight); };
    float shift = a.centered ? sum(n, dh) / n : 0;
    float along = sum(n, [&](Lanes lanes) INLINE_LAMBDA { return dh(lanes) * moments.normalized(lanes.of(x)); }) / n;
    for_lanes(n, [&](Lanes lanes) INLINE_LAMBDA {
      lanes.set(dx, (dh(lanes) - shift - moments.normalized(lanes.of(x)) * along) * moments.scale);
    });
  }
}

// Threads divide the columns, in whole cache lines.
template <class T>
void norm_weight_gradients(const NormGradient& g, Thread thread) {
  const Tensor& inputs = g.norm.x;
  long n = inputs.size[2], first = thread.first(pieces(n, 16)) * 16, count = min(n, thread.end(pieces(n, 16)) * 16) - first;
  for (long r = 0; r < inputs.size[0] * inputs.size[1]; r++) {
    const float* x = row_of(inputs, r);
    const T* dout = row_of<T>(g.dout, r);
    float *dweight = g.dweight.floats(), *dbias = g.dbias.floats();
    Moments moments = reinterpret_cast<const Moments*>(g.statistics)[r];
    for_lanes(count, [&](Lanes own) INLINE_LAMBDA {
      Lanes lanes = {first + own.first, own.count};
      if (dweight != nullptr) lanes.set(dweight, fma(lanes.of(dout), moments.normalized(lanes.of(x)), lanes.of(dweight)));
      if (dbias != nullptr) lanes.set(dbias, lanes.of(dbias) + lanes.of(dout));
    });
  }
}

}  // namespace
}  // namespace waggle
