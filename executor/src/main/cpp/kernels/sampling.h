// Draws a token from each row of logits by a given uniform number, as sample_rows() in sampling.py.
#pragma once

#include "distribution.h"

namespace waggle {
namespace {

// The index at which the running sum of n weights passes `rest`, from which it subtracts the weights before that one.
// Rounding may leave some rest at the end, which goes to the last index with any weight.
long pick(const float* weights, long n, double& rest) {
  while (n > 1 && weights[n - 1] == 0) n--;
  long i = 0;
  for (; i < n - 1 && rest >= weights[i]; i++) rest -= weights[i];
  return i;
}

// First the piece, and then the token in it.
long inverse_cdf(const Distribution& p, float uniform) {
  constexpr long PIECE = Distribution::PIECE;
  double rest = p.total * uniform;
  long first = pick(p.sums, pieces(p.size, PIECE), rest) * PIECE, count = min(PIECE, p.size - first);
  float weights[PIECE];
  for_lanes(count, [&](Lanes lanes) INLINE_LAMBDA { lanes.set(weights, exponential(lanes.of(p.y + first))); });
  return first + pick(weights, count, rest);
}

long most_likely(const Distribution& p) {
  long token = 0;
  while (token < p.size - 1 && p.y[token] != 0) token++;
  return token;
}

// The distribution that row r is drawn from: p with the bias, and without the end tokens if the row is too short.
void restrict_to(Distribution& kept, const Distribution& p, const Sampling& a, long r) {
  const float* bias = a.bias.empty() ? nullptr : a.bias.floats(r);
  for_lanes(p.size, [&](Lanes lanes)
                        INLINE_LAMBDA { lanes.set(kept.y, bias == nullptr ? lanes.of(p.y) : lanes.of(p.y) + lanes.of(bias)); });
  for (long i = 0; a.too_short.integer(r) > 0 && i < a.ends.size[0]; i++) kept.y[a.ends.integer(i)] = -INFINITE;
  kept.normalize(largest(p.size, [&](Lanes lanes) INLINE_LAMBDA { return lanes.of(kept.y); }), 1);
}

void sample(const Sampling& a, Thread thread) {
  long R = a.logits.products.size[0], V = a.logits.products.size[1];
  Distribution p(thread.scratch, V), kept(thread.scratch, V);
  if (thread.scratch.failed()) return;
  for (long r = thread.first(R), end = thread.end(R); r < end; r++) {
    p.read<float>(a.logits, r);
    bool restricted = !a.bias.empty() || (!a.ends.empty() && a.too_short.integer(r) > 0);
    if (restricted) restrict_to(kept, p, a, r);
    const Distribution& drawn = restricted ? kept : p;
    long token = a.greedy ? most_likely(drawn) : inverse_cdf(drawn, *a.uniforms.floats(r));
    *a.out.floats(0, r) = token;
    *a.out.floats(1, r) = a.greedy ? 0 : drawn.log_probability(token);
    *a.out.floats(2, r) = p.log_probability(token);
    *a.out.floats(3, r) = p.entropy;
  }
}

}  // namespace
}  // namespace waggle
