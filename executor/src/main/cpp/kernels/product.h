// The matrix product of float32 inputs with weights as they are stored.
//
// Order of summation: an output starts as its old value plus its bias, where it has those. Each BLOCK of 128 inputs is one
// chain of fused multiply-adds from zero, and the blocks are added to the output in order. Vector lanes hold different
// outputs, so the bits depend neither on the other rows and columns, nor on threads, storage or the instruction set.
#pragma once

#include "expansion.h"
#include "kernels.h"

namespace waggle {
namespace {

// The rows and inputs that are packed at once. They fill about half of an L2 cache, and bound a thread's scratch memory.
constexpr long MAX_ROWS = 192, MAX_DEPTH = 2048, MAX_PACKED = WIDTH * 7680;

// A part of a product: out [rows, columns] from x [rows, depth].
struct Part {
  Rows out;
  Strided x;
  Stored w;
  long rows, columns, depth;
  bool transposed, add;

  INLINE Stored weights(long input, long output) const { return transposed ? w.at(output, input) : w.at(input, output); }
  INLINE Part some_rows(long first, long count) const {
    return {out.at(first), x.at(first), w, count, columns, depth, transposed, add};
  }
  INLINE Part some_columns(long first, long count) const {
    return {out.at(0, first), x, weights(0, first), rows, count, depth, transposed, add};
  }
  INLINE Part some_inputs(long first, long count) const {
    return {out, x.at(0, first), weights(first, 0), rows, columns, count, transposed, add || first > 0};
  }
};

// sums[0] += x left, and sums[1] += x right.
INLINE void multiply_add(Floats* sums, const float& x, Floats left, Floats right, [[maybe_unused]] int row) {
#ifdef WAGGLE_AVX512
  // Most rows read x as a memory operand: on a core with two hardware threads, the number of instructions is the limit.
  if (row % 4 != 3) {
    asm("vfmadd231ps %2%{1to16%}, %1, %0" : "+v"(sums[0]) : "v"(left), "m"(x));
    asm("vfmadd231ps %2%{1to16%}, %1, %0" : "+v"(sums[1]) : "v"(right), "m"(x));
  } else {
    asm("vfmadd231ps %4, %2, %0; vfmadd231ps %4, %3, %1" : "+&v"(sums[0]), "+v"(sums[1]) : "v"(left), "v"(right), "v"(all(x)));
  }
#elif defined(WAGGLE_AVX2)
  // With 15 of 16 registers in use, g++ would move the sums around and spill some.
  Floats spread;
  asm("vbroadcastss %5, %2; vfmadd231ps %2, %3, %0; vfmadd231ps %2, %4, %1"
      : "+x"(sums[0]), "+x"(sums[1]), "=&x"(spread)
      : "x"(left), "x"(right), "m"(x));
#else
  sums[0] = fma(all(x), left, sums[0]);
  sums[1] = fma(all(x), right, sums[1]);
#endif
}

// to [R, STRIP] = from + x [R, BLOCK] panel, over `depth` inputs. `from` has no data if there is nothing to add to.
template <int R>
NOINLINE void tile(Rows to, Rows from, const float* x, const float* panel, long depth, Prefetch& next) {
  Floats sums[R][2];
  UNROLL for (int r = 0; r < R; r++) sums[r][0] = sums[r][1] = Floats{};
  auto step = [&](int k) INLINE_LAMBDA {
    Floats left = load(panel + k * STRIP), right = load(panel + k * STRIP + WIDTH);
    UNROLL for (int r = 0; r < R; r++) multiply_add(sums[r], x[r * BLOCK + k], left, right, r);
  };
  Prefetch ahead = next;
  const float* next_tile = x + R * BLOCK;
  for (; depth >= 16; depth -= 16) {
    ahead.advance();
#pragma GCC unroll 1
    for (const float* end = x + 16; x < end; x += 4, panel += 4 * STRIP, next_tile += 4 * R) {
      UNROLL for (int k = 0; k < 4; k++) {
        if (4 * k + 2 <= R) __builtin_prefetch(next_tile + 16 * k);
        step(k);
      }
    }
  }
  for (; depth > 0; depth--, x++, panel += STRIP) step(0);
  next = ahead;
  if (from.data != nullptr) {
    UNROLL for (int r = 0; r < R; r++, from.data += from.stride) {
      sums[r][0] += load(from.data);
      sums[r][1] += load(from.data + WIDTH);
    }
  }
  UNROLL for (int r = 0; r < R; r++, to.data += to.stride) {
    store(to.data, sums[r][0]);
    store(to.data + WIDTH, sums[r][1]);
  }
}

template <int R = TILE_ROWS, class... Arguments>
INLINE void tile_of(long rows, Arguments&&... arguments) {
  if (rows == R) return tile<R>(arguments...);
  if constexpr (R > 1) tile_of<R - 1>(rows, arguments...);
}

// Copies a part's inputs to packed [blocks, rows, BLOCK]. A transposed x may write up to WIDTH rows more.
void pack_inputs(float* packed, const Part& part) {
  Prefetch none;
  for (long k = 0; k < part.depth; k += BLOCK, packed += part.rows * BLOCK) {
    Strided x = part.x.at(0, k);
    long depth = min(BLOCK, part.depth - k);
    if (x.column_stride == 1) {
      copy_rows({packed, BLOCK}, {const_cast<float*>(x.data), x.row_stride}, part.rows, depth);
    } else {
      expand_transposed<FLOAT32, BLOCK>(packed, as_stored(x.data, x.column_stride), depth, part.rows, none);
    }
  }
}

// The weights to fetch while the block at input k of a strip is multiplied, spread over all calls of advance(). With a row
// for each output, one walk over the next strip lasts for all blocks. Otherwise it is a walk over the next block.
Prefetch weights_after(const Part& strip, long k, long tiles) {
  const Stored& w = strip.w;
  long stride = w.bytes(w.stride), calls = tiles * BLOCK / 16;
  if (strip.transposed) {
    long rate = pieces(w.bytes(BLOCK * STRIP) / 256, calls + 2 * w.bytes(BLOCK) / sizeof(Floats));
    long run = strip.depth == w.stride ? STRIP : 1;
    return {w.at(STRIP, 0).address(), STRIP / run, run * w.bytes(strip.depth), stride, rate};
  }
  long lines = pieces(w.bytes(STRIP), 64);
  Stored next = k + BLOCK < strip.depth ? w.at(k + BLOCK, 0) : w.at(0, STRIP);
  return {next.address(), lines, BLOCK * stride, 64, pieces(BLOCK * lines / 4, calls), stride};
}

// Up to STRIP outputs from packed inputs. Between the blocks, the sums stay in `partial` [rows, STRIP], which is in the cache.
void multiply_strip(const Part& strip, const float* packed, float* panel, Rows partial) {
  bool narrow = strip.columns < STRIP;
  Rows result = narrow ? partial : strip.out;
  if (narrow && strip.add) {
    zero_rows(partial, 1, strip.rows * STRIP);
    copy_rows(partial, strip.out, strip.rows, strip.columns);
  }
  long tiles = pieces(strip.rows, TILE_ROWS), height = strip.rows / tiles, taller = strip.rows % tiles;
  Prefetch next;
  for (long k = 0; k < strip.depth; k += BLOCK, packed += strip.rows * BLOCK) {
    long depth = min(BLOCK, strip.depth - k);
    bool last = k + depth == strip.depth, adds = k > 0 || strip.add;
    if (k == 0 || !strip.transposed) next = weights_after(strip, k, tiles);
    expand(panel, strip.weights(k, 0), strip.transposed, depth, strip.columns, next);
    Rows from = k > 0 ? partial : result, to = last ? result : partial;
    for (long t = 0, r = 0; t < tiles; t++) {
      long count = height + (t < taller);
      for (long i = r; (last || (k == 0 && adds)) && i < r + count; i++) {
        UNROLL for (int n = 0; n < STRIP; n += 16) __builtin_prefetch(strip.out.row(i) + n, 0, 2);
      }
      tile_of(count, to.at(r), adds ? from.at(r) : Rows{}, packed + r * BLOCK, panel, depth, next);
      r += count;
    }
  }
  if (narrow) copy_rows(strip.out, partial, strip.rows, strip.columns);
}

void multiply_panels(const Part& part, Scratch& scratch) {
  // Pieces of about equal size, since a small last one would expand all weights for little work.
  long height = min(part.rows, round_up(pieces(part.rows, pieces(part.rows, MAX_ROWS)), 48));
  long most = min(MAX_DEPTH, MAX_PACKED / height / BLOCK * BLOCK);
  long span = round_up(pieces(part.depth, pieces(part.depth, most)), BLOCK);
  float* panel = scratch.floats(BLOCK * STRIP);
  float* packed = scratch.floats(height * span + WIDTH * BLOCK);
  Rows partial = {scratch.floats(height * STRIP), STRIP};
  if (scratch.failed()) return;
  for (long k = 0; k < part.depth; k += span) {
    for (long r = 0; r < part.rows; r += height) {
      Part piece = part.some_inputs(k, min(span, part.depth - k)).some_rows(r, min(height, part.rows - r));
      pack_inputs(packed, piece);
      for (long n = 0; n < part.columns; n += STRIP) {
        multiply_strip(piece.some_columns(n, min(STRIP, part.columns - n)), packed, panel, partial);
      }
    }
  }
}

// The same sums for G vectors of outputs of up to R rows, whose inputs are packed [blocks, R, BLOCK]. The weights go from
// memory to registers without a panel, which is faster when each is used only a few times.
template <Dtype T, int R, int G>
NOINLINE void multiply_in_registers(const Part& part, const float* packed) {
  constexpr int CHUNK = WIDTH * PER_WORD<T>, VECTOR_BYTES = CHUNK * element_bytes(T);
  const char *weights = part.w.address(), *next = part.w.at(G * WIDTH, 0).address();
  long stride = part.w.bytes(part.w.stride);
  for (long block = 0; block < part.depth; block += BLOCK, packed += R * BLOCK) {
    Floats sums[G][R] = {}, v[WIDTH];
    for (long k = 0, end = min(BLOCK, part.depth - block); k < end; k += CHUNK, weights += VECTOR_BYTES) {
      UNROLL for (int g = 0; g < G; g++, next += WIDTH * VECTOR_BYTES) {
        load_transposed<T>(v, weights + g * WIDTH * stride, stride);
        UNROLL for (int i = 0; i < WIDTH; i++) {
          if (i * VECTOR_BYTES % 64 == 0) __builtin_prefetch(next + i * VECTOR_BYTES, 0, 2);
          UNROLL for (int j = 0; j < PER_WORD<T>; j++) {
            Floats weight = unpack<T>(v[i], j);
            const float* x = packed + k + i * PER_WORD<T> + j;
            UNROLL for (int r = 0; r < R; r++) sums[g][r] = fma(all(x[r * BLOCK]), weight, sums[g][r]);
          }
        }
      }
    }
    UNROLL for (int r = 0; r < R; r++) {
      UNROLL for (int g = 0; g < G; g++) {
        float* out = part.out.row(r) + g * WIDTH;
        if (r < part.rows) store(out, part.add || block > 0 ? sums[g][r] + load(out) : sums[g][r]);
      }
    }
  }
}

// For a part that fits_registers(). Missing rows repeat the last one. Returns how many of the first columns it has computed.
template <int R>
long multiply_few_rows(const Part& part, Scratch& scratch) {
  // A single chain of multiply-adds waits for each of its results, and is then slower than memory.
  constexpr int G = R == 1 ? 2 : 1;
  float* packed = scratch.floats(R * round_up(part.depth, BLOCK));
  if (scratch.failed()) return 0;
  for (long k = 0; k < part.depth; k += BLOCK) {
    for (long r = 0; r < R; r++) {
      memcpy(packed + k * R + r * BLOCK, part.x.at(min(r, part.rows - 1), k).data, sizeof(float) * min(BLOCK, part.depth - k));
    }
  }
  long n = 0;
  for (; n + G * WIDTH <= part.columns; n += G * WIDTH) {
    Part own = part.some_columns(n, G * WIDTH);
    if (part.w.dtype == BFLOAT16) multiply_in_registers<BFLOAT16, R, G>(own, packed);
    if (part.w.dtype == FLOAT16) multiply_in_registers<FLOAT16, R, G>(own, packed);
    if (part.w.dtype == FLOAT32) multiply_in_registers<FLOAT32, R, G>(own, packed);
  }
  return n;
}

bool fits_registers(const Part& part) {
  return part.rows <= 8 && part.transposed && part.w.dtype != UINT8 && part.depth % (2 * WIDTH) == 0 && part.x.column_stride == 1;
}

// Writes what the products are added to. `first` is the part's first column in the bias.
void start_outputs(const Part& part, const Tensor& bias, long first) {
  for (long r = 0; r < part.rows; r++) {
    float* out = part.out.row(r);
    for_lanes(part.columns, [&](Lanes lanes) INLINE_LAMBDA {
      Floats start = load_columns(bias, {first + lanes.first, lanes.count});
      lanes.set(out, part.add ? lanes.of(out) + start : start);
    });
  }
}

void product(const Product& p, Thread thread) {
  long R = p.out.size[0], N = p.out.size[1], first = 0;
  Part part = {{p.out.floats(), p.out.stride[0]},
               {p.x.floats(), p.x.stride[0], p.x.stride[1]},
               p.weight,
               R,
               N,
               p.x.size[1],
               p.transposed,
               p.add};
  // Threads that divide the rows each expand all weights, and threads that divide the columns each pack all inputs.
  if (R > N) {
    part = part.some_rows(thread.first(R), thread.end(R) - thread.first(R));
  } else {
    first = thread.first(pieces(N, STRIP)) * STRIP;
    part = part.some_columns(first, min(N, thread.end(pieces(N, STRIP)) * STRIP) - first);
  }
  if (part.rows == 0 || part.columns <= 0) return;
  if (!p.bias.empty()) {
    start_outputs(part, p.bias, first);
    part.add = true;
  }
  if (part.depth == 0) {
    if (!part.add) zero_rows(part.out, part.rows, part.columns);
    return;
  }
  auto multiply = part.rows == 1 ? multiply_few_rows<1> : part.rows <= 4 ? multiply_few_rows<4> : multiply_few_rows<8>;
  long done = fits_registers(part) ? multiply(part, thread.scratch) : 0;
  if (done < part.columns) multiply_panels(part.some_columns(done, part.columns - done), thread.scratch);
}

}  // namespace
}  // namespace waggle
