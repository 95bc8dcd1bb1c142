// The operators behind head.py and sampling.py. They take the head's products, before its scale and soft cap.
#include "operators.h"

namespace waggle {
namespace {

// sample() returns tokens in float32, which holds every integer up to this.
constexpr long MAX_TOKENS = 1 << 24;

Tensor read_products(Call& call, Dtypes dtypes, long R, long V) {
  Tensor products = call.rows(dtypes, {R, V});
  V = products.size[1];
  call.require(V > 0 && V <= MAX_TOKENS, "products", "%ld tokens (must be in [1, %ld])", V, MAX_TOKENS);
  return products;
}

void read_settings(Call& call, Logits& logits) {
  logits.scale = call.number();
  logits.cap = call.nonnegative_number();
  logits.temperature = call.positive_number();
}

// Reads the arguments from the products on.
void read_scoring(Call& call, Scoring& a, Dtypes dtypes, long R, long V) {
  a.logits.products = read_products(call, dtypes, R, V);
  a.targets = call.strided(INTEGERS, {R});
  read_settings(call, a.logits);
  call.require_indices(a.targets, "targets", a.logits.products.size[1]);
}

long threads_for_rows(const Logits& logits) {
  long R = logits.products.size[0];
  return min(R, threads_for(ELEMENT_WORK * R * logits.products.size[1]));
}

void score(Call& call, const Kernels& kernels) {
  Scoring a = {};
  a.scores = call.strided(FLOATS, {3, ANY});
  read_scoring(call, a, ACTIVATIONS, a.scores.size[1], ANY);
  if (call.ready(SEPARATE) && !a.scores.empty()) call.run(kernels.score.of(a.logits.products), a, threads_for_rows(a.logits));
}

void score_backward(Call& call, const Kernels& kernels) {
  ScoringGradient g = {};
  g.dproducts = call.rows(ACTIVATIONS, {ANY, ANY});
  long R = g.dproducts.size[0];
  g.dscores = call.strided(FLOATS, {3, R});
  g.scoring.scores = call.strided(FLOATS, {3, R});
  read_scoring(call, g.scoring, dtype_of(g.dproducts), R, g.dproducts.size[1]);
  if (call.ready(IN_PLACE) && R > 0) call.run(kernels.score_backward.of(g.dproducts), g, threads_for_rows(g.scoring.logits));
}

void sample(Call& call, const Kernels& kernels) {
  Sampling a = {};
  a.out = call.strided(FLOATS, {4, ANY});
  long R = a.out.size[1];
  a.logits.products = read_products(call, FLOATS, R, ANY);
  long V = a.logits.products.size[1];
  a.bias = call.optional_rows(FLOATS, {R, V});
  a.uniforms = call.strided(FLOATS, {R});
  a.too_short = call.strided(INTEGERS, {R});
  a.ends = call.strided(INTEGERS, {ANY});
  read_settings(call, a.logits);
  a.greedy = call.flag();
  call.require_indices(a.ends, "ends", V);
  for (long r = 0; call.ok() && r < R; r++) {
    float uniform = *a.uniforms.floats(r);
    call.require(uniform >= 0 && uniform <= 1, "uniforms", "%g at index %ld (must be in [0, 1])", uniform, r);
  }
  if (call.ready(SEPARATE) && R > 0) call.run(kernels.sample, a, threads_for_rows(a.logits));
}

}  // namespace

const Operator SCORE = {
    "score(Tensor(a!) scores, Tensor products, Tensor targets, float scale, float cap, float temperature) -> ()", score};

const Operator SCORE_BACKWARD = {
    "score_backward(Tensor(a!) dproducts, Tensor dscores, Tensor scores, Tensor products, Tensor targets, float scale, "
    "float cap, float temperature) -> ()",
    score_backward};

const Operator SAMPLE = {
    "sample(Tensor(a!) out, Tensor products, Tensor bias, Tensor uniforms, Tensor too_short, Tensor ends, float scale, "
    "float cap, float temperature, bool greedy) -> ()",
    sample};

}  // namespace waggle
