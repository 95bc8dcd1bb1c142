#include "attention.h"

#include <ATen/core/Tensor.h>

namespace {

using at::Tensor;
using c10::IValue;
using c10::OperatorHandle;
using torch::jit::Stack;

struct Arguments {
  const OperatorHandle& op;
  const Stack& values;

  IValue operator[](const char* name) const {
    const auto index = op.schema().argumentIndexWithName(name);
    return index ? values[*index] : IValue();
  }
  Tensor floats(const char* name) const {
    const IValue value = (*this)[name];
    return value.isTensor() && value.toTensor().defined() ? value.toTensor().to(at::kFloat) : Tensor();
  }
  double scale() const { return (*this)["scale"].toOptional<double>().value_or(1 / sqrt(floats("query").size(-1))); }
};

Stack dense_attention(const Arguments& in, bool backward) {
  const Tensor q = in.floats("query"), k = in.floats("key"), v = in.floats("value"), bias = in.floats("attn_bias");
  Tensor scores = q.matmul(k.mT()).mul_(in.scale());
  if (bias.defined()) scores.add_(bias);
  if (in["is_causal"].toBool()) scores.add_(q.new_full({q.size(2), k.size(2)}, -INFINITY).triu(1));
  const Tensor p = scores.softmax(-1).masked_fill_(scores.isneginf().all(-1, true), 0);
  if (!backward) return {p.to(in["query"].toTensor().dtype()).to(at::kFloat).matmul(v)};
  const Tensor dout = in.values[0].toTensor().to(at::kFloat), dp = dout.matmul(v.mT());
  const Tensor ds = p.mul(dp.sub(p.mul(dp).sum(-1, true)));
  return {ds.matmul(k).mul_(in.scale()), ds.mT().matmul(q).mul_(in.scale()), p.mT().matmul(dout), ds};
}

// FlashAttention over sequences of varying lengths, with one query each.
Stack decoding_attention(const Arguments& in) {
  TORCH_CHECK(in["max_q"].toInt() == 1 && in["seqused_k"].isTensor(), "cuda-emulator: FlashAttention is emulated only for decoding");
  const Tensor q = in.floats("query"), k = in.floats("key"), v = in.floats("value"), out = q.clone();
  const int64_t window = in["window_size_left"].toOptional<int64_t>().value_or(-1);
  for (int64_t row = 0; row < q.size(0); row++) {
    const int64_t used = in["seqused_k"].toTensor()[row].item<int>(), end = in["cum_seq_k"].toTensor()[row].item<int>() + used;
    const int64_t length = window < 0 ? used : std::min(used, window + 1);
    const auto own = [&](const Tensor& x) { return x.narrow(0, end - length, length).transpose(0, 1); };
    const Tensor scores = q[row].unflatten(0, {k.size(1), -1}).matmul(own(k).mT()).mul_(in.scale());
    out[row].copy_(scores.softmax(-1).matmul(own(v)).flatten(0, 1));
  }
  return {out};
}

}  // namespace

bool emulator::is_attention(const std::string& name) { return name.rfind("_scaled_dot_product_", 0) == 0 || name == "_flash_attention_forward"; }

Stack emulator::attention(const OperatorHandle& op, const Stack& arguments) {
  const std::string& name = op.schema().name();
  if (name == "aten::_flash_attention_forward") return decoding_attention({op, arguments});
  return dense_attention({op, arguments}, name.find("backward") != std::string::npos);
}
