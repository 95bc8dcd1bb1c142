// The values of fused attention, which libtorch computes only on GPUs.
#pragma once
#include <ATen/core/dispatch/Dispatcher.h>

namespace emulator {

bool is_attention(const std::string& name);

// Returns the operator's leading results, for arguments on the host.
torch::jit::Stack attention(const c10::OperatorHandle& op, const torch::jit::Stack& arguments);

// The bytes of a call's keys and values, minus those that its sequences read. The arguments must be on the host.
int64_t unread_bytes(const c10::OperatorHandle& op, const torch::jit::Stack& arguments);

}  // namespace emulator
