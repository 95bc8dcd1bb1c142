// The operators behind the norms, rotary embeddings and activations of layers.py and blocks.py.
#include "operators.h"

namespace waggle {
namespace {

long threads_for_elements(const Tensor& t) {
  double work = ELEMENT_WORK;
  for (int i = 0; i < t.rank; i++) work *= t.size[i];
  return threads_for(work);
}

Tensor same_heads(Call& call, Dtypes dtypes, const Tensor& t) { return call.rows(dtypes, {t.size[0], t.size[1], t.size[2]}); }

void read_norm_settings(Call& call, Norm& a) {
  a.eps = call.nonnegative_number();
  a.offset = call.number();
  a.centered = call.flag();
}

void norm(Call& call, const Kernels& kernels) {
  Norm a = {};
  a.out = call.rows(ACTIVATIONS, {ANY, ANY, ANY});
  a.x = same_heads(call, FLOATS, a.out);
  a.weight = call.rows(WEIGHTS, {a.out.size[2]});
  a.bias = call.optional_rows(WEIGHTS, {a.out.size[2]});
  read_norm_settings(call, a);
  if (call.ready(IN_PLACE) && !a.out.empty()) call.run(kernels.norm.of(a.out), a, threads_for_elements(a.out));
}

void norm_backward(Call& call, const Kernels& kernels) {
  NormGradient g = {};
  Norm& a = g.norm;
  a.out = call.rows(FLOATS, {ANY, ANY, ANY});
  g.dweight = call.optional_rows(FLOATS, {a.out.size[2]});
  g.dbias = call.optional_rows(FLOATS, {a.out.size[2]});
  g.dout = same_heads(call, ACTIVATIONS, a.out);
  a.x = same_heads(call, FLOATS, a.out);
  a.weight = call.rows(WEIGHTS, {a.out.size[2]});
  read_norm_settings(call, a);
  if (!call.ready(SEPARATE) || a.out.empty()) return;
  Scratch scratch;
  g.statistics = scratch.floats(2 * a.out.size[0] * a.out.size[1]);
  call.require_memory(!scratch.failed());
  long threads = threads_for_elements(a.out);
  call.run(kernels.norm_input_gradient.of(g.dout), g, threads);
  if (!g.dweight.empty() || !g.dbias.empty()) call.run(kernels.norm_weight_gradients.of(g.dout), g, threads);
}

void rotary_angles(Call& call, const Kernels& kernels) {
  RotaryAngles a = {};
  a.cos = call.rows(FLOATS, {ANY, ANY});
  a.sin = call.rows(FLOATS, {a.cos.size[0], a.cos.size[1]});
  a.positions = call.strided(INTEGERS, {a.cos.size[0]});
  a.frequencies = call.strided(FLOATS, {a.cos.size[1] / 2});
  a.factor = call.number();
  call.require(a.cos.size[1] % 2 == 0, "cos", "%ld columns (must be even)", a.cos.size[1]);
  if (call.ready(SEPARATE) && !a.cos.empty()) call.run(kernels.rotary_angles, a, threads_for_elements(a.cos));
}

void rotate(Call& call, const Kernels& kernels) {
  Rotation a = {};
  a.out = call.rows(FLOATS, {ANY, ANY, ANY});
  a.x = same_heads(call, ACTIVATIONS, a.out);
  a.cos = call.rows(FLOATS, {a.out.size[0], ANY});
  a.sin = call.rows(FLOATS, {a.out.size[0], a.cos.size[1]});
  a.back = call.flag();
  long columns = a.cos.size[1], D = a.out.size[2];
  call.require(columns % 2 == 0 && columns <= D, "cos", "%ld columns (must be even, and at most the head size %ld)", columns, D);
  if (call.ready(IN_PLACE) && !a.out.empty()) call.run(kernels.rotate.of(a.x), a, threads_for_elements(a.out));
}

// Reads the arguments from the gate on, given the output.
void read_activation(Call& call, Activation& a) {
  a.gate = call.rows(dtype_of(a.out), {a.out.size[0], a.out.size[1]});
  a.up = call.optional_rows(dtype_of(a.out), {a.out.size[0], a.out.size[1]});
  a.function = static_cast<Function>(call.integer(SILU, RELU));
}

void activate(Call& call, const Kernels& kernels) {
  Activation a = {};
  a.out = call.rows(ACTIVATIONS, {ANY, ANY});
  read_activation(call, a);
  if (call.ready(IN_PLACE) && !a.out.empty()) call.run(kernels.activate.of(a.out), a, threads_for_elements(a.out));
}

void activate_backward(Call& call, const Kernels& kernels) {
  ActivationGradient g = {};
  Activation& a = g.activation;
  a.out = call.rows(ACTIVATIONS, {ANY, ANY});
  g.dup = call.optional_rows(dtype_of(a.out), {a.out.size[0], a.out.size[1]});
  g.dout = call.rows(dtype_of(a.out), {a.out.size[0], a.out.size[1]});
  read_activation(call, a);
  call.require(g.dup.empty() == a.up.empty(), "dup", "%s (must be empty exactly if up is)",
               g.dup.empty() ? "empty" : "not empty");
  if (call.ready(IN_PLACE) && !a.out.empty()) call.run(kernels.activate_backward.of(a.out), g, threads_for_elements(a.out));
}

}  // namespace

const Operator NORM = {"norm(Tensor(a!) out, Tensor x, Tensor weight, Tensor bias, float eps, float offset, bool centered) -> ()",
                       norm};

const Operator NORM_BACKWARD = {
    "norm_backward(Tensor(a!) dx, Tensor(b!) dweight, Tensor(c!) dbias, Tensor dout, Tensor x, Tensor weight, float eps, "
    "float offset, bool centered) -> ()",
    norm_backward};

const Operator ROTARY_ANGLES = {
    "rotary_angles(Tensor(a!) cos, Tensor(b!) sin, Tensor positions, Tensor frequencies, float factor) -> ()", rotary_angles};

const Operator ROTATE = {"rotate(Tensor(a!) out, Tensor x, Tensor cos, Tensor sin, bool back) -> ()", rotate};

const Operator ACTIVATE = {"activate(Tensor(a!) out, Tensor gate, Tensor up, int function) -> ()", activate};

const Operator ACTIVATE_BACKWARD = {
    "activate_backward(Tensor(a!) dgate, Tensor(b!) dup, Tensor dout, Tensor gate, Tensor up, int function) -> ()",
    activate_backward};

}  // namespace waggle
