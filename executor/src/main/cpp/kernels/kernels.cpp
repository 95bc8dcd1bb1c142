// The kernels of one instruction set, which vectors.h chooses. All else in their headers is private to this file.
#include "kernels.h"

#include "activation.h"
#include "attention.h"
#include "attention_backward.h"
#include "norm.h"
#include "product.h"
#include "rotary.h"
#include "sampling.h"
#include "scoring.h"

namespace waggle {

const Kernels KERNELS = {
    product,
    attention,
    query_gradients,
    key_gradients,
    cached_attention,
    norm,
    norm_input_gradient,
    norm_weight_gradients,
    rotary_angles,
    rotate,
    activate,
    activate_backward,
    score,
    score_backward,
    sample,
};

}  // namespace waggle
