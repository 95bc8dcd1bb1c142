#include "threads.h"

#include <stdlib.h>

#include "libtorch.h"

namespace waggle {
namespace {

// About ten microseconds of a core's time, which is several times the cost of waking a spinning thread.
constexpr double WORK_PER_THREAD = 1 << 18;

struct Team {
  long threads;
  void (*function)(const void*, Thread);
  const void* context;
  bool failed;
};

void run_share(Team& team, long index, long count) {
  Scratch scratch;
  team.function(team.context, {index, count, scratch});
  if (scratch.failed()) __atomic_store_n(&team.failed, true, __ATOMIC_RELAXED);
}

void run_member(void* shared) {
  Team& team = *static_cast<Team*>(shared);
  long index = libtorch.omp_get_thread_num(), count = min(team.threads, libtorch.omp_get_num_threads());
  if (index < count) run_share(team, index, count);
}

}  // namespace

Scratch::Scratch() : count_(0), failed_(false) {}

Scratch::~Scratch() {
  for (int i = 0; i < count_; i++) free(buffers_[i]);
}

float* Scratch::floats(long count) {
  void* buffer = nullptr;
  if (count_ == MAX_BUFFERS || posix_memalign(&buffer, 64, sizeof(float) * max(count, 1)) != 0) {
    failed_ = true;
    return nullptr;
  }
  buffers_[count_++] = buffer;
  return static_cast<float*>(buffer);
}

long threads_for(double work) {
  double useful = work / WORK_PER_THREAD;
  if (useful < 2 || !libtorch.has_openmp()) return 1;
  long available = libtorch.get_num_threads();
  return useful < available ? static_cast<long>(useful) : available;
}

bool run_threads(long threads, void (*function)(const void*, Thread), const void* context) {
  Team team = {threads, function, context, false};
  if (threads == 1) {
    run_share(team, 0, 1);
  } else {
    // The whole team starts, as in libtorch's own loops: OpenMP ends the surplus threads whenever a team is smaller.
    libtorch.gomp_parallel(run_member, &team, 0, 0);
  }
  return !team.failed;
}

}  // namespace waggle
