// The functions of libtorch that the library calls, mostly from its stable C interface. They are looked up in the libtorch
// that the process has loaded, so the build needs no headers, and one binary works with versions from 2.7 on.
#pragma once

#include <stdint.h>

namespace waggle {

// Takes each argument as 64 bits, owns the tensors among them, and leaves its result in stack[0].
using BoxedOperator = void (*)(uint64_t* stack, uint64_t arguments, uint64_t results);

struct Libtorch {
  using Handle = void*;

  // These return 0 on success.
  int32_t (*get_device_type)(Handle, int32_t*);
  int32_t (*get_dtype)(Handle, int32_t*);
  int32_t (*get_dim)(Handle, int64_t*);
  int32_t (*get_sizes)(Handle, int64_t**);
  int32_t (*get_strides)(Handle, int64_t**);
  int32_t (*get_data_ptr)(Handle, void**);
  int32_t (*get_storage_offset)(Handle, int64_t*);
  int32_t (*get_storage_size)(Handle, int64_t*);
  int32_t (*delete_tensor_object)(Handle);
  int32_t (*library_init_fragment)(const char* space, const char* file, uint32_t line, Handle*);
  int32_t (*library_init_impl)(const char* space, const char* key, const char* file, uint32_t line, Handle*);
  int32_t (*library_def)(Handle, const char* schema);
  int32_t (*library_impl)(Handle, const char* name, BoxedOperator);

  // Throws libtorch's exception. The library is built without exceptions, so no destructor of ours runs after this call.
  void (*check)(bool condition, const char* function, const char* file, uint32_t line, const char* message);

  // Null if libtorch was built without OpenMP.
  int (*get_num_threads)();
  int (*omp_get_thread_num)();
  int (*omp_get_num_threads)();
  void (*gomp_parallel)(void (*function)(void*), void* data, unsigned threads, unsigned flags);

  bool has_openmp() const { return get_num_threads && omp_get_thread_num && omp_get_num_threads && gomp_parallel; }

  // Returns false if libtorch is not loaded, or is too old.
  bool find();
};

extern Libtorch libtorch;

}  // namespace waggle
