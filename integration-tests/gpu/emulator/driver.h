// What the files of the emulated driver share.
#pragma once
#include <cuda_runtime_api.h>

#include "emulator.h"

// Defines a function that does nothing, whatever signature NVIDIA's headers give it.
#define SUCCEEDS(name) \
  int succeeds_##name() asm(#name); \
  int succeeds_##name() { return 0; }

extern "C" {
int emulator_missing(const char* function);
int emulator_launch();
}

namespace emulator {

constexpr int kMaxDevices = 16;

// Whether a GPU has kernels that nobody has waited for.
inline std::atomic<bool> is_busy[kMaxDevices];
// After an illegal memory access, a process's kernels and waits all fail.
inline std::atomic<bool> is_broken;
inline thread_local cudaError_t last_error = cudaSuccess;
inline std::atomic<uintptr_t> handles{1024};

inline cudaError_t fail(cudaError_t error) { return last_error = error; }
inline int capability() { return setting("CAPABILITY", 80); }

template <typename Handle>
cudaError_t create(Handle* handle) {
  *handle = reinterpret_cast<Handle>(handles += 16);
  return cudaSuccess;
}

int current_device();
void open_context();
cudaError_t synchronize();

}  // namespace emulator
