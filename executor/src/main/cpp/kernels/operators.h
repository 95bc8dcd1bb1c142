// The operators of torch.ops.waggle_cpu. Each checks its arguments, and then runs kernels that write to its first ones.
// docs/internals/cpu-kernels.md gives their shapes. None of them takes part in autograd.
#pragma once

#include "call.h"

namespace waggle {

struct Operator {
  const char* schema;
  void (*run)(Call&, const Kernels&);
};

// What an element of a norm, an activation or a softmax costs, in the multiply-adds of a product.
constexpr double ELEMENT_WORK = 32;

extern const Operator PRODUCT;
extern const Operator ATTENTION, ATTENTION_BACKWARD, CACHED_ATTENTION;
extern const Operator NORM, NORM_BACKWARD, ROTARY_ANGLES, ROTATE, ACTIVATE, ACTIVATE_BACKWARD;
extern const Operator SCORE, SCORE_BACKWARD, SAMPLE;

}  // namespace waggle
