// The native methods of org.waggle.executor.engine.optimizer.ShardKernels, whose callers have checked all ranges.
//
// Arrays on the heap pass through windows that stay in the CPU's cache. Pinning them instead would hold off the garbage
// collector, and Java 17 fails an allocation that has waited for that twice.
#include <jni.h>

#include "kernels.h"

#define METHOD(result, name) extern "C" JNIEXPORT result JNICALL Java_org_waggle_executor_engine_optimizer_ShardKernels_##name

using namespace waggle;

namespace {

constexpr long WINDOW = 2048;

// The values of a float[] or of a direct FloatBuffer, from an offset on.
class Values {
 public:
  Values(JNIEnv* java, jobject memory, long offset)
      : java_(java), array_((jfloatArray)memory), direct_((float*)java->GetDirectBufferAddress(memory)), offset_(offset) {}

  // Returns values that stay valid until the next call: in place if they are outside the heap.
  float* open(long from, long count) {
    if (direct_ != nullptr) return direct_ + offset_ + from;
    java_->GetFloatArrayRegion(array_, offset_ + from, count, window_);
    return window_;
  }

  // Completes a change. Values outside the heap must have been changed in place.
  void save(long from, long count, const float* values) {
    if (direct_ == nullptr) java_->SetFloatArrayRegion(array_, offset_ + from, count, values);
  }

 private:
  JNIEnv* java_;
  jfloatArray array_;
  float* direct_;
  long offset_;
  float window_[WINDOW];
};

template <class Body>
void for_windows(long n, Body body) {
  for (long from = 0; from < n; from += WINDOW) body(from, min(WINDOW, n - from));
}

}  // namespace

METHOD(void, add)(JNIEnv* java, jclass, jobject sum, jint sum_offset, jobject part, jint part_offset, jint n) {
  Values sums(java, sum, sum_offset), parts(java, part, part_offset);
  for_windows(n, [&](long from, long count) {
    float* window = sums.open(from, count);
    chosen_kernels->add_values(window, parts.open(from, count), count);
    sums.save(from, count, window);
  });
}

METHOD(jdouble, addSquares)(JNIEnv* java, jclass, jdouble squares, jobject memory, jint offset, jint n) {
  Values values(java, memory, offset);
  for_windows(n, [&](long from, long count) {
    const float* window = values.open(from, count);
    double sum = squares;
    for (long i = 0; i < count; i++) sum += (double)window[i] * window[i];
    squares = sum;
  });
  return squares;
}

METHOD(void, round)(JNIEnv* java, jclass, jobject memory, jint offset, jbyteArray bytes, jint bytes_offset, jint n) {
  Values values(java, memory, offset);
  Bfloat16 rounded[WINDOW];
  for_windows(n, [&](long from, long count) {
    chosen_kernels->round_values(rounded, values.open(from, count), count);
    java->SetByteArrayRegion(bytes, bytes_offset + sizeof *rounded * from, sizeof *rounded * count, (const jbyte*)rounded);
  });
}

// `state` has the old weights and moments, and then the arrays for the new ones.
METHOD(void, adamw)
(JNIEnv* java, jclass, jobjectArray state, jint offset, jobject gradient, jint gradient_offset, jint n, jfloatArray numbers) {
  AdamStep step;
  java->GetFloatArrayRegion(numbers, 0, sizeof step / sizeof(float), (float*)&step);
  auto part = [&](int index) { return Values(java, java->GetObjectArrayElement(state, index), offset); };
  Values old[] = {part(0), part(1), part(2)}, next[] = {part(3), part(4), part(5)};
  Values gradients(java, gradient, gradient_offset);
  for_windows(n, [&](long from, long count) {
    float* windows[] = {old[0].open(from, count), old[1].open(from, count), old[2].open(from, count)};
    chosen_kernels->adamw(windows[0], windows[1], windows[2], gradients.open(from, count), count, step);
    for (int i = 0; i < 3; i++) next[i].save(from, count, windows[i]);
  });
}
