// Loops and sums over rows of any length. Their tails go through the same vector code as the rest, so they round alike.
#pragma once

#include "vectors.h"

namespace waggle {
namespace {

constexpr float INFINITE = __builtin_inff();

// The vector of the given bytes, followed by zeros.
NOINLINE Floats load_bytes(const void* p, long bytes) {
  Floats v = {};
  memcpy(&v, p, bytes);
  return v;
}

NOINLINE void store_first(float* p, Floats v, long count) { memcpy(p, &v, sizeof(float) * count); }

NOINLINE Floats load_first(const Bfloat16* p, long count) {
  Floats bytes = load_bytes(p, sizeof *p * count);
  return load_bfloat16((const char*)&bytes);
}

NOINLINE void store_first(Bfloat16* p, Floats v, long count) {
  Bfloat16 rounded[WIDTH];
  store_bfloat16((char*)rounded, v);
  memcpy(p, rounded, sizeof *p * count);
}

NOINLINE Floats fill_from(Floats v, long count, float fill) {
  for (long i = count; i < WIDTH; i++) v[i] = fill;
  return v;
}

// The columns [first, first + count) of a row: a whole vector, except at the row's end. A row in bfloat16 is widened
// when it is read and rounded when it is written, so all arithmetic is that of float32.
struct Lanes {
  long first, count;

  INLINE Floats of(const float* row) const {
    return count == WIDTH ? load(row + first) : load_bytes(row + first, sizeof(float) * count);
  }

  INLINE Floats of(const Bfloat16* row) const {
    return count == WIDTH ? load_bfloat16((const char*)(row + first)) : load_first(row + first, count);
  }

  INLINE void set(float* row, Floats v) const { count == WIDTH ? store(row + first, v) : store_first(row + first, v, count); }

  INLINE void set(Bfloat16* row, Floats v) const {
    count == WIDTH ? store_bfloat16((char*)(row + first), v) : store_first(row + first, v, count);
  }

  // Replaces the lanes after the row's end.
  INLINE Floats padded(Floats v, float fill) const { return count == WIDTH ? v : fill_from(v, count, fill); }
};

template <class Body>
INLINE void for_lanes(long n, Body body) {
  long i = 0;
  for (; i + WIDTH <= n; i += WIDTH) body(Lanes{i, WIDTH});
  if (i < n) body(Lanes{i, n - i});
}

// The sum of term(lanes) over n columns. With any WIDTH, column i is added to partial sum i mod 16, in the order of the
// columns. The 16 partial sums are then halved four times, by adding the upper half to the lower.
template <class Term>
INLINE float sum(long n, Term term) {
  constexpr int PARTS = 16 / WIDTH;
  Floats parts[PARTS] = {};
  long i = 0;
  for (; i + 16 <= n; i += 16) {
    UNROLL for (int j = 0; j < PARTS; j++) parts[j] += term(Lanes{i + j * WIDTH, WIDTH});
  }
  float sums[16];
  memcpy(sums, parts, sizeof sums);
  for (float* part = sums; i < n; i += WIDTH, part += WIDTH) {
    Lanes lanes = {i, min(WIDTH, n - i)};
    store(part, load(part) + lanes.padded(term(lanes), 0));
  }
  typedef float Four __attribute__((vector_size(16)));
  Four quarters[4];
  memcpy(quarters, sums, sizeof quarters);
  Four four = (quarters[0] + quarters[2]) + (quarters[1] + quarters[3]);
  return (four[0] + four[2]) + (four[1] + four[3]);
}

// Each of these is b where either is NaN.
INLINE Floats larger(Floats a, Floats b) { return a > b ? a : b; }
INLINE Floats smaller(Floats a, Floats b) { return a < b ? a : b; }

// The largest of term(lanes) over n columns, without any NaN.
template <class Term>
INLINE float largest(long n, Term term) {
  Floats tops = all(-INFINITE);
  for_lanes(n, [&](Lanes lanes) INLINE_LAMBDA { tops = larger(lanes.padded(term(lanes), -INFINITE), tops); });
  float top = tops[0];
  UNROLL for (int i = 1; i < WIDTH; i++) top = tops[i] > top ? tops[i] : top;
  // Which of -0 and 0 wins depends on WIDTH.
  return top + 0.f;
}

}  // namespace
}  // namespace waggle
