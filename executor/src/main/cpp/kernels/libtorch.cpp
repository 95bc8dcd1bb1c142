#include "libtorch.h"

#include <dlfcn.h>

namespace waggle {
namespace {

template <class Function>
bool look_up(void* library, const char* name, Function& function) {
  function = reinterpret_cast<Function>(dlsym(library, name));
  return function != nullptr;
}

}  // namespace

Libtorch libtorch;

bool Libtorch::find() {
  // Java loads libraries without exporting their symbols. A handle also finds the OpenMP library that libtorch itself uses.
  void* library = dlopen("libtorch_cpu.so", RTLD_LAZY | RTLD_NOLOAD);
  if (library == nullptr) return false;
  // at::get_num_threads(), which also applies libtorch's setting to a thread that has not used OpenMP yet.
  look_up(library, "_ZN2at15get_num_threadsEv", get_num_threads);
  look_up(library, "omp_get_thread_num", omp_get_thread_num);
  look_up(library, "omp_get_num_threads", omp_get_num_threads);
  look_up(library, "GOMP_parallel", gomp_parallel);
#define FIND(name) look_up(library, "aoti_torch_" #name, name)
  return FIND(get_device_type) && FIND(get_dtype) && FIND(get_dim) && FIND(get_sizes) && FIND(get_strides) &&
         FIND(get_data_ptr) && FIND(get_storage_offset) && FIND(get_storage_size) && FIND(delete_tensor_object) &&
         FIND(library_init_fragment) && FIND(library_init_impl) && FIND(library_def) && FIND(library_impl) && FIND(check);
#undef FIND
}

}  // namespace waggle
