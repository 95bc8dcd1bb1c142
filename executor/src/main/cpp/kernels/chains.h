// The small products of attention. Each output is one chain of fused multiply-adds over the whole depth, which a later call
// can continue. So a sum may be cut anywhere, and terms with a weight of zero may be included or left out.
#pragma once

#include "expansion.h"

namespace waggle {
namespace {

constexpr int CHAIN_ROWS = min(TILE_ROWS, 8), CHAIN_DEPTH = 64;

struct Extent {
  long rows, columns, depth;
};

// c [rows, STRIP] = a [rows, depth] b [depth, STRIP] for up to R rows. With `resume`, the chains start from c.
template <int R>
NOINLINE void chains(long rows, Rows c, Strided a, Rows b, long depth, bool resume) {
  if constexpr (R > 1) {
    if (rows < R) return chains<R - 1>(rows, c, a, b, depth, resume);
  }
  Floats sums[R][2];
  UNROLL for (int r = 0; r < R; r++) {
    sums[r][0] = resume ? load(c.row(r)) : Floats{};
    sums[r][1] = resume ? load(c.row(r) + WIDTH) : Floats{};
  }
  for (long k = 0; k < depth; k++, a.data += a.column_stride, b.data += b.stride) {
    Floats left = load(b.data), right = load(b.data + WIDTH);
    UNROLL for (int r = 0; r < R; r++) {
      Floats x = all(a.data[r * a.row_stride]);
      sums[r][0] = fma(x, left, sums[r][0]);
      sums[r][1] = fma(x, right, sums[r][1]);
    }
  }
  UNROLL for (int r = 0; r < R; r++) {
    store(c.row(r), sums[r][0]);
    store(c.row(r) + WIDTH, sums[r][1]);
  }
}

// chains() for any number of rows, and up to STRIP columns of c. b has STRIP columns in any case.
void strip_chains(Rows c, Strided a, Rows b, Extent size, bool resume) {
  for (long r = 0; r < size.rows; r += CHAIN_ROWS) {
    long rows = min(CHAIN_ROWS, size.rows - r);
    if (size.columns == STRIP) {
      chains<CHAIN_ROWS>(rows, c.at(r), a.at(r), b, size.depth, resume);
      continue;
    }
    float edge[CHAIN_ROWS * STRIP] = {};
    if (resume) copy_rows({edge, STRIP}, c.at(r), rows, size.columns);
    chains<CHAIN_ROWS>(rows, {edge, STRIP}, a.at(r), b, size.depth, resume);
    copy_rows(c.at(r), {edge, STRIP}, rows, size.columns);
  }
}

// Continues the chains in c [rows, columns] with a [rows, depth] b [depth, columns].
void add_product(Rows c, Strided a, Rows b, Extent size) {
  alignas(64) float panel[CHAIN_DEPTH * STRIP];
  Prefetch none;
  for (long k = 0; k < size.depth; k += CHAIN_DEPTH) {
    for (long n = 0; n < size.columns; n += STRIP) {
      Extent own = {size.rows, min(STRIP, size.columns - n), min(CHAIN_DEPTH, size.depth - k)};
      // The rows of b may be so far apart that they evict each other from the cache. A copy pays if it is read often.
      bool copies = own.columns < STRIP || size.rows > 3 * CHAIN_ROWS;
      if (copies) expand(panel, as_stored(b.row(k) + n, b.stride), false, own.depth, own.columns, none);
      strip_chains(c.at(0, n), a.at(0, k), copies ? Rows{panel, STRIP} : b.at(k, n), own, true);
    }
  }
}

// The floats of the panel that transposed_product() needs.
INLINE long transposing_panel(long depth) { return round_up(depth, WIDTH) * STRIP; }

// c [rows, columns] = a [rows, depth] bᵀ. Meanwhile it fetches `upcoming`, of the shape of b, unless that has no data.
void transposed_product(Rows c, Rows a, Rows b, Extent size, float* panel, Rows upcoming) {
  for (long n = 0; n < size.columns; n += STRIP) {
    long width = min(STRIP, size.columns - n);
    Prefetch next;
    if (upcoming.data != nullptr) {
      next = {(const char*)upcoming.row(n), width, 4 * size.depth, 4 * upcoming.stride, pieces(WIDTH * WIDTH, 64)};
    }
    expand(panel, as_stored(b.row(n), b.stride), true, size.depth, width, next);
    strip_chains(c.at(0, n), {a.data, a.stride, 1}, {panel, STRIP}, {size.rows, width, size.depth}, false);
  }
}

}  // namespace
}  // namespace waggle
