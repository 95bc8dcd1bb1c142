// Whether tensors share memory. An output that did would depend on the order of threads, or could overwrite checked indices.
#pragma once

#include "tensor.h"

namespace waggle {

// The bytes from a nonempty tensor's first element to the end of its last, along the axes from `axis` on.
inline long span_bytes(const Tensor& t, int axis = 0) {
  long last = 0;
  for (int i = axis; i < t.rank; i++) last += (t.size[i] - 1) * t.stride[i];
  return (last + 1) * element_bytes(t.dtype);
}

// False if each axis steps over all that the axes with smaller strides span, as in any slice or permutation.
inline bool may_overlap_itself(const Tensor& t) {
  for (int i = 0; i < t.rank; i++) {
    long inner = 0;
    for (int j = 0; j < t.rank; j++) {
      if (j != i && t.stride[j] <= t.stride[i]) inner += (t.size[j] - 1) * t.stride[j];
    }
    if (t.size[i] > 1 && t.stride[i] <= inner) return true;
  }
  return false;
}

// False for separate ranges of memory, and for separate columns of one tensor, such as the queries and keys of qkv.
inline bool may_overlap(const Tensor& a, const Tensor& b) {
  long distance = reinterpret_cast<intptr_t>(b.data) - reinterpret_cast<intptr_t>(a.data);
  if (distance < 0) return may_overlap(b, a);
  if (distance >= span_bytes(a)) return false;
  long period = a.stride[0] * element_bytes(a.dtype);
  if (period == 0 || period != b.stride[0] * element_bytes(b.dtype)) return true;
  return distance % period < span_bytes(a, 1) || distance % period + span_bytes(b, 1) > period;
}

inline bool is_same_view(const Tensor& a, const Tensor& b) {
  bool same = a.data == b.data && a.dtype == b.dtype && a.rank == b.rank;
  for (int i = 0; same && i < a.rank; i++) same = a.size[i] == b.size[i] && a.stride[i] == b.stride[i];
  return same;
}

}  // namespace waggle
