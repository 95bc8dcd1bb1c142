// The emulated driver's kernels, streams and graphs. Kernels are checked and counted, but not run.
#include <map>
#include <mutex>
#include <vector>

#include "driver.h"

using namespace emulator;

namespace {

using Graph = std::vector<std::function<void()>>;
struct Launch {
  dim3 grid, block;
  size_t shared;
  cudaStream_t stream;
};

std::mutex lock;
std::map<cudaStream_t, uintptr_t> capture_ids;
thread_local Graph* captured = nullptr;
thread_local Launch configured;

}  // namespace

namespace emulator {

cudaError_t synchronize() {
  if (captured) return fail(cudaErrorStreamCaptureUnsupported);
  if (takes_fault("illegal-access")) is_broken = true;
  if (is_broken) return fail(cudaErrorIllegalAddress);
  is_busy[current_device()] = false;
  open_context();
  counters.syncs++;
  note_once("sync", "");
  return cudaSuccess;
}

void enqueue(std::function<void()> work) { captured ? captured->push_back(std::move(work)) : work(); }
bool capturing() { return captured; }

}  // namespace emulator

extern "C" {

int emulator_launch() {
  if (!dry) return emulator_missing("a kernel outside of an intercepted operator");
  if (!captured) is_busy[current_device()] = true;
  counters.launches++;
  return 0;
}

// ---- kernels

SUCCEEDS(__cudaRegisterFatBinary) SUCCEEDS(__cudaRegisterFatBinaryEnd) SUCCEEDS(__cudaUnregisterFatBinary)
SUCCEEDS(__cudaRegisterFunction) SUCCEEDS(__cudaRegisterVar) SUCCEEDS(cudaFuncSetAttribute)

int __cudaPushCallConfiguration(dim3 grid, dim3 block, size_t shared, cudaStream_t stream) {
  configured = {grid, block, shared, stream};
  return 0;
}

int __cudaPopCallConfiguration(dim3* grid, dim3* block, size_t* shared, cudaStream_t* stream) {
  *grid = configured.grid, *block = configured.block, *shared = configured.shared, *stream = configured.stream;
  return 0;
}

cudaError_t cudaLaunchKernel(const void*, dim3 grid, dim3 block, void**, size_t, cudaStream_t) {
  static const bool has_kernels = setting("KERNELS", 1);
  if (is_broken) return fail(cudaErrorIllegalAddress);
  if (!has_kernels) return fail(cudaErrorNoKernelImageForDevice);
  const unsigned threads = block.x * block.y * block.z;
  if (!grid.x || !grid.y || !grid.z || grid.y > 65535 || grid.z > 65535 || !threads || threads > 1024) {
    return fail(cudaErrorInvalidConfiguration);
  }
  return cudaError_t(emulator_launch());
}

cudaError_t cudaFuncGetAttributes(cudaFuncAttributes* attributes, const void*) {
  *attributes = {};
  attributes->ptxVersion = attributes->binaryVersion = capability();
  attributes->maxThreadsPerBlock = 1024;
  return cudaSuccess;
}

cudaError_t cudaOccupancyMaxActiveBlocksPerMultiprocessorWithFlags(int* count, const void*, int, size_t, unsigned) {
  return *count = 2, cudaSuccess;
}

// ---- streams and graphs

cudaError_t cudaStreamSynchronize(cudaStream_t) { return synchronize(); }
cudaError_t cudaDeviceSynchronize() { return synchronize(); }
cudaError_t cudaEventSynchronize(cudaEvent_t) { return synchronize(); }
cudaError_t cudaEventCreateWithFlags(cudaEvent_t* event, unsigned) { return create(event); }
cudaError_t cudaStreamCreateWithPriority(cudaStream_t* stream, unsigned, int) { return create(stream); }
cudaError_t cudaDeviceGetStreamPriorityRange(int* least, int* greatest) { return *least = 0, *greatest = -5, cudaSuccess; }
SUCCEEDS(cudaEventRecord) SUCCEEDS(cudaEventQuery) SUCCEEDS(cudaEventDestroy) SUCCEEDS(cudaStreamWaitEvent)
SUCCEEDS(cudaStreamQuery) SUCCEEDS(cudaThreadExchangeStreamCaptureMode)

cudaError_t cudaStreamBeginCapture(cudaStream_t stream, cudaStreamCaptureMode) {
  std::lock_guard guard(lock);
  if (captured || !capture_ids.emplace(stream, handles += 16).second) return fail(cudaErrorStreamCaptureUnsupported);
  captured = new Graph;
  return cudaSuccess;
}

cudaError_t cudaStreamEndCapture(cudaStream_t stream, cudaGraph_t* graph) {
  std::lock_guard guard(lock);
  capture_ids.erase(stream);
  *graph = reinterpret_cast<cudaGraph_t>(captured);
  captured = nullptr;
  return cudaSuccess;
}

cudaError_t cudaStreamGetCaptureInfo(
    cudaStream_t stream, cudaStreamCaptureStatus* status, unsigned long long* id, cudaGraph_t*, const cudaGraphNode_t**, size_t*) {
  std::lock_guard guard(lock);
  const bool active = capture_ids.count(stream);
  *status = active ? cudaStreamCaptureStatusActive : cudaStreamCaptureStatusNone;
  if (active && id) *id = capture_ids[stream];
  return cudaSuccess;
}

cudaError_t cudaStreamIsCapturing(cudaStream_t stream, cudaStreamCaptureStatus* status) {
  return cudaStreamGetCaptureInfo(stream, status);
}

cudaError_t cudaGraphInstantiateWithFlags(cudaGraphExec_t* executable, cudaGraph_t graph, unsigned long long) {
  *executable = reinterpret_cast<cudaGraphExec_t>(new Graph(*reinterpret_cast<Graph*>(graph)));
  return cudaSuccess;
}

cudaError_t cudaGraphLaunch(cudaGraphExec_t executable, cudaStream_t) {
  is_busy[current_device()] = true;
  counters.launches++;
  for (auto& work : *reinterpret_cast<Graph*>(executable)) work();
  return cudaSuccess;
}

cudaError_t cudaGraphGetNodes(cudaGraph_t, cudaGraphNode_t*, size_t* count) { return *count = 1, cudaSuccess; }
cudaError_t cudaGraphDestroy(cudaGraph_t graph) { return delete reinterpret_cast<Graph*>(graph), cudaSuccess; }
cudaError_t cudaGraphExecDestroy(cudaGraphExec_t graph) { return delete reinterpret_cast<Graph*>(graph), cudaSuccess; }

}  // extern "C"
