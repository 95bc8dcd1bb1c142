// The scores of target tokens and their gradient, as score_rows() and logits_backward() in head.py.
#pragma once

#include "distribution.h"

namespace waggle {
namespace {

template <class T>
void score(const Scoring& a, Thread thread) {
  long R = a.logits.products.size[0];
  Distribution p(thread.scratch, a.logits.products.size[1]);
  if (thread.scratch.failed()) return;
  for (long r = thread.first(R), end = thread.end(R); r < end; r++) {
    long target = a.targets.integer(r);
    p.read<T>(a.logits, r);
    *a.scores.floats(0, r) = p.log_probability(target);
    *a.scores.floats(1, r) = p.entropy;
    *a.scores.floats(2, r) = p.y[target] == 0;
  }
}

// For logits z: d(log p(target))/dz = (onehot(target) - p) / temperature, and d(entropy)/dz = -p (log p + entropy) / temperature.
// Each log p follows from the target's, so there is no sum.
template <class T>
void score_backward(const ScoringGradient& g, Thread thread) {
  const Scoring& a = g.scoring;
  long R = a.logits.products.size[0];
  float scale = a.logits.scale, cap = a.logits.cap, coldness = 1 / a.logits.temperature;
  for (long r = thread.first(R), end = thread.end(R); r < end; r++) {
    T *products = a.logits.products.elements<T>(r), *dproducts = g.dproducts.elements<T>(r);
    long target = a.targets.integer(r);
    float target_logp = *a.scores.floats(0, r), entropy = *a.scores.floats(1, r);
    float dlogp = *g.dscores.floats(0, r) * coldness * scale, dentropy = *g.dscores.floats(1, r) * coldness * scale;
    Lanes own = {target, 1};
    Floats target_z = soft_cap(all(own.of(products)[0]) * scale, cap);
    auto without_onehot = [&](Floats z) INLINE_LAMBDA {
      Floats logp = fma(z - target_z, all(coldness), all(target_logp));
      Floats factor = fma(larger(all(LEAST_EXPONENT), logp) + entropy, all(-dentropy), all(-dlogp));
      return through_soft_cap(exponential(logp) * factor, z, cap);
    };
    for_lanes(a.logits.products.size[1], [&](Lanes lanes) INLINE_LAMBDA {
      lanes.set(dproducts, without_onehot(soft_cap(lanes.of(products) * scale, cap)));
    });
    // These two nearly cancel for a likely target, so they are added before they are rounded.
    own.set(dproducts, without_onehot(target_z) + through_soft_cap(all(dlogp), target_z, cap));
  }
}

}  // namespace
}  // namespace waggle
