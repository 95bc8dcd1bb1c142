// Runs a kernel on libtorch's threads. Threads divide the outputs and never a sum, so their number changes no result.
#pragma once

#include "tensor.h"

namespace waggle {

// Temporary memory, which is freed with this object. Nothing is kept between the calls of operators.
class Scratch {
 public:
  Scratch();
  Scratch(const Scratch&) = delete;
  ~Scratch();

  // Uninitialized and aligned to a cache line. It is null if memory has run out, so check failed() before the first use.
  float* floats(long count);
  INLINE bool failed() const { return failed_; }

 private:
  static constexpr int MAX_BUFFERS = 8;

  void* buffers_[MAX_BUFFERS];
  int count_;
  bool failed_;
};

struct Thread {
  long index, count;
  Scratch& scratch;

  // This thread's share of n equal jobs is [first(n), end(n)).
  INLINE long first(long n) const { return n * index / count; }
  INLINE long end(long n) const { return n * (index + 1) / count; }
  // Jobs of unequal size are dealt in turn.
  INLINE bool takes(long job) const { return job % count == index; }
};

// The threads that are worth waking for that many multiply-adds: at least one, and at most torch.get_num_threads().
long threads_for(double work);

// Calls function(context, thread) on up to that many threads. Returns false if any of them ran out of memory.
bool run_threads(long threads, void (*function)(const void*, Thread), const void* context);

}  // namespace waggle
