// The loops of an update over a shard. Each rounds as its twin in Java does (org.waggle.executor.engine.optimizer).
#pragma once

#include "kernels.h"
#include "lanes.h"

namespace waggle {
namespace {

void add_values(float* sum, const float* part, long n) {
  for_lanes(n, [&](Lanes lanes) INLINE_LAMBDA { lanes.set(sum, lanes.of(sum) + lanes.of(part)); });
}

void adamw(float* weights, float* first, float* second, const float* gradient, long n, AdamStep step) {
  for_lanes(n, [&](Lanes lanes) INLINE_LAMBDA {
    Floats g = lanes.of(gradient) * step.scale, m = lanes.of(first);
    m += step.first_share * (g - m);
    Floats v = lanes.of(second) * step.second_keep + step.second_share * g * g;
    lanes.set(first, m);
    lanes.set(second, v);
    lanes.set(weights, lanes.of(weights) * step.decay + step.size * m / (root(v) / step.correction + step.epsilon));
  });
}

void round_values(Bfloat16* rounded, const float* values, long n) {
  for_lanes(n, [&](Lanes lanes) INLINE_LAMBDA { lanes.set(rounded, lanes.of(values)); });
}

}  // namespace
}  // namespace waggle
