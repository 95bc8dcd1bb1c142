// The softmax of one row of logits. Sampling and scoring share it, so they give a token the same log-probability.
//
// Order of summation: each PIECE of 512 tokens is a sum(), and the pieces are added in order, in double precision.
#pragma once

#include "functions.h"
#include "kernels.h"

namespace waggle {
namespace {

// With y = (logit - the largest) / temperature and W = sum(e^y): log p = y - log W, and the entropy is log W - sum(e^y y) / W.
struct Distribution {
  static constexpr long PIECE = 512;

  long size;    // V
  float* y;     // [V]
  float* sums;  // of e^y, for each piece
  double total = 0;
  float log_total = 0, entropy = 0;

  Distribution(Scratch& scratch, long size) : size(size), y(scratch.floats(size)), sums(scratch.floats(pieces(size, PIECE))) {}

  template <class T>
  void read(const Logits& logits, long row) {
    const T* products = logits.products.elements<T>(row);
    float *z = y, scale = logits.scale, cap = logits.cap;
    float top = largest(size, [&](Lanes lanes) INLINE_LAMBDA {
      Floats own = soft_cap(lanes.of(products) * scale, cap);
      lanes.set(z, own);
      return own;
    });
    normalize(top, 1 / logits.temperature);
  }

  // Replaces y by (y - top) factor, and computes the sums.
  void normalize(float top, float factor) {
    double moment = 0;
    total = 0;
    for (long first = 0; first < size; first += PIECE) {
      float *own = y + first, weights[PIECE];
      long count = min(PIECE, size - first);
      total += sums[first / PIECE] = sum(count, [&](Lanes lanes) INLINE_LAMBDA {
        Floats shifted = (lanes.of(own) - top) * factor, e = exponential(shifted);
        lanes.set(own, shifted);
        lanes.set(weights, e);
        return e;
      });
      // The bound keeps a logit of -∞ from giving NaN.
      moment +=
          sum(count, [&](Lanes lanes) INLINE_LAMBDA { return lanes.of(weights) * larger(all(LEAST_EXPONENT), lanes.of(own)); });
    }
    double log = logarithm(total);
    log_total = log;
    entropy = log - moment / total;
  }

  INLINE float log_probability(long token) const { return y[token] - log_total; }
};

}  // namespace
}  // namespace waggle
