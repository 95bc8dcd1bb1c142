#include "attention.h"

#include <ATen/core/Tensor.h>

#include "emulator.h"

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

// The memory-efficient kernel has a shortcut for a block of one query whose heads share their keys and values. In libtorch
// 2.7.1, that query reads the mask's first row instead of its own (PyTorch issue 191937).
Tensor mask_as_read(const Arguments& in) {
  const Tensor mask = in.floats("attn_bias"), q = in["query"].toTensor();
  const bool is_inference = in["compute_log_sumexp"].isBool() && !in["compute_log_sumexp"].toBool();
  const bool shares_keys = in["key"].toTensor().stride(1) == 0 && in["value"].toTensor().stride(1) == 0;
  const int64_t block = q.size(3) > (emulator::setting("CAPABILITY", 80) >= 80 ? 128 : 64) ? 32 : 64;
  if (!mask.defined() || !is_inference || !shares_keys || q.size(2) % block != 1) return mask;
  const Tensor read = mask.clone(at::MemoryFormat::Contiguous);
  read.select(2, -1).copy_(mask.select(2, 0));
  return read;
}

Stack dense_attention(const Arguments& in, bool backward) {
  const Tensor q = in.floats("query"), k = in.floats("key"), v = in.floats("value"), bias = mask_as_read(in);
  Tensor scores = q.matmul(k.mT()).mul_(in.scale());
  if (bias.defined()) scores.add_(bias);
  if (in["is_causal"].toBool()) scores.add_(q.new_full({q.size(2), k.size(2)}, -INFINITY).triu(1));
  const Tensor p = scores.softmax(-1).masked_fill_(scores.isneginf().all(-1, true), 0);
  if (!backward) return {p.to(in["query"].toTensor().dtype()).to(at::kFloat).matmul(v)};
  const Tensor dout = in.values[0].toTensor().to(at::kFloat), dp = dout.matmul(v.mT());
  const Tensor ds = p.mul(dp.sub(p.mul(dp).sum(-1, true)));
  return {ds.matmul(k).mul_(in.scale()), ds.mT().matmul(q).mul_(in.scale()), p.mT().matmul(dout), ds};
}

// One sequence of a FlashAttention call over tensors [tokens, heads, size].
struct Sequence {
  const Arguments& in;
  int64_t index;

  int64_t entry(const char* name, int64_t offset = 0) const { return in[name].toTensor()[index + offset].item<int>(); }
  int64_t queries() const { return entry("cum_seq_q", 1) - entry("cum_seq_q"); }
  int64_t keys() const { return in["seqused_k"].isTensor() ? entry("seqused_k") : entry("cum_seq_k", 1) - entry("cum_seq_k"); }
  int64_t kv_heads() const { return in["key"].toTensor().size(1); }

  // Views [key heads, query heads per key, tokens, size].
  Tensor of_queries(const Tensor& x) const {
    return x.narrow(0, entry("cum_seq_q"), queries()).transpose(0, 1).unflatten(0, {kv_heads(), -1});
  }
  Tensor of_keys(const Tensor& x) const { return x.narrow(0, entry("cum_seq_k"), keys()).transpose(0, 1).unsqueeze(1); }
  Tensor query_floats(const char* name) const { return of_queries(in[name].toTensor()).to(at::kFloat); }
  Tensor key_floats(const char* name) const { return of_keys(in[name].toTensor()).to(at::kFloat); }

  // The kernels round both factors of each product to the type of the inputs.
  Tensor rounded(const Tensor& x) const { return x.to(in["query"].toTensor().dtype()).to(at::kFloat); }

  // The causal mask and the window align the last query with the last key.
  Tensor scores() const {
    TORCH_CHECK(queries() <= in["max_q"].toInt() && keys() <= in["max_k"].toInt(), "a sequence exceeds max_q or max_k");
    const Tensor scores = query_floats("query").matmul(key_floats("key").mT()).mul_(in.scale());
    const Tensor blocked = scores.new_full({queries(), keys()}, -INFINITY);
    const int64_t left = in["window_size_left"].toOptional<int64_t>().value_or(-1);
    const int64_t right = in["is_causal"].toBool() ? 0 : in["window_size_right"].toOptional<int64_t>().value_or(-1);
    if (left >= 0) scores.add_(blocked.tril(keys() - queries() - left - 1));
    if (right >= 0) scores.add_(blocked.triu(keys() - queries() + right + 1));
    return scores;
  }
};

int64_t sequences(const Arguments& in) {
  TORCH_CHECK(in["cum_seq_q"].isTensor(), "FlashAttention is emulated only for sequences of varying lengths");
  return in["cum_seq_q"].toTensor().numel() - 1;
}

// Tokens that belong to no sequence stay undefined.
Tensor undefined_like(const Tensor& x) { return x.new_full(x.sizes(), NAN, at::kFloat); }

Stack flash_forward(const Arguments& in) {
  const Tensor out = undefined_like(in["query"].toTensor()), log_sums = undefined_like(out.narrow(2, 0, 1));
  const bool skips_page = in["seqused_k"].isTensor() && emulator::takes_fault("skipped-page");
  for (int64_t index = 0; index < sequences(in); index++) {
    const Sequence own{in, index};
    // The kernel returns these values for a sequence without keys.
    if (own.keys() == 0 || (skips_page && index == 0)) {
      own.of_queries(out).zero_();
      own.of_queries(log_sums).fill_(own.keys() == 0 ? INFINITY : -INFINITY);
      continue;
    }
    const Tensor scores = own.scores(), weights = scores.sub(scores.amax(-1, true)).exp_();
    own.of_queries(out).copy_(own.rounded(weights).matmul(own.key_floats("value")).div_(weights.sum(-1, true)));
    own.of_queries(log_sums).copy_(scores.logsumexp(-1, true));
  }
  return {out, log_sums.squeeze(2).t()};
}

// Like the kernel, it trusts the given result and log-sum-exp, and assumes that the latter is contiguous.
Stack flash_backward(const Arguments& in) {
  const Tensor q = in["query"].toTensor(), given = in["logsumexp"].toTensor();
  TORCH_CHECK(given.is_contiguous() && given.sizes().equals({q.size(1), q.size(0)}), "the log-sum-exp has the wrong layout");
  const Tensor dq = undefined_like(q), dk = undefined_like(in["key"].toTensor()), dv = undefined_like(dk);
  for (int64_t index = 0; index < sequences(in); index++) {
    const Sequence own{in, index};
    const Tensor p = own.scores().sub_(own.of_queries(given.t().unsqueeze(2))).exp_(), dout = own.query_floats("grad_out");
    const Tensor ds = own.rounded(dout.matmul(own.key_floats("value").mT()).sub_(dout.mul(own.query_floats("out")).sum(-1, true)).mul_(p));
    own.of_queries(dq).copy_(ds.matmul(own.key_floats("key")).mul_(in.scale()));
    own.of_keys(dk).copy_(own.rounded(ds.mT().matmul(own.query_floats("query")).mul_(in.scale())).sum(1, true));
    own.of_keys(dv).copy_(own.rounded(own.rounded(p).mT().matmul(dout)).sum(1, true));
  }
  return {dq, dk, dv};
}

}  // namespace

bool emulator::is_attention(const std::string& name) {
  return name.rfind("_scaled_dot_product_", 0) == 0 || name.rfind("_flash_attention_", 0) == 0;
}

int64_t emulator::unread_bytes(const OperatorHandle& op, const Stack& arguments) {
  const Arguments in{op, arguments};
  if (!in["seqused_k"].isTensor()) return 0;
  const Tensor keys = in["key"].toTensor();
  return 2 * keys[0].nbytes() * (keys.size(0) - in["seqused_k"].toTensor().sum().item<int64_t>());
}

Stack emulator::attention(const OperatorHandle& op, const Stack& arguments) {
  const std::string& name = op.schema().name();
  if (name == "aten::_flash_attention_forward") return flash_forward({op, arguments});
  if (name == "aten::_flash_attention_backward") return flash_backward({op, arguments});
  return dense_attention({op, arguments}, name.find("backward") != std::string::npos);
}
