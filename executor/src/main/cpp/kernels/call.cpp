#include "call.h"

#include <stdarg.h>
#include <stdio.h>

#include "libtorch.h"
#include "overlap.h"

namespace waggle {
namespace {

constexpr int CPU = 0;  // libtorch's DeviceType
// An axis with stride 0 needs no memory, so it could be long enough to overflow the size of a scratch buffer.
constexpr long MAX_SIZE = INT32_MAX;

Libtorch::Handle handle_of(uint64_t value) { return reinterpret_cast<Libtorch::Handle>(value); }

const char* dtype_name(int32_t dtype) {
  constexpr const char* NAMES[] = {"uint8", "int8", "int16", "int32", "int64", "float16", "float32", "float64"};
  return dtype >= 0 && dtype < 8 ? NAMES[dtype] : dtype == BFLOAT16 ? "bfloat16" : dtype == 11 ? "bool" : "another dtype";
}

// Such as "[3, any]". A long shape is cut off.
struct ShapeText {
  char text[80] = "[";

  template <class Size>
  ShapeText(const Size* sizes, long rank) {
    for (long i = 0; i <= rank; i++) {
      size_t used = strlen(text);
      const char* comma = i > 0 ? ", " : "";
      if (i == rank) {
        snprintf(text + used, sizeof text - used, "]");
      } else if (sizes[i] == ANY) {
        snprintf(text + used, sizeof text - used, "%sany", comma);
      } else {
        snprintf(text + used, sizeof text - used, "%s%ld", comma, long{sizes[i]});
      }
    }
  }
};

struct Description {
  int32_t dtype;
  int64_t rank, offset, storage_bytes;
  int64_t *sizes, *strides;
  void* data;

  // Fails for sparse tensors and those in oneDNN's layout, which have no storage.
  bool read(Libtorch::Handle tensor) {
    return libtorch.get_storage_size(tensor, &storage_bytes) == 0 && libtorch.get_storage_offset(tensor, &offset) == 0 &&
           libtorch.get_dtype(tensor, &dtype) == 0 && libtorch.get_dim(tensor, &rank) == 0 &&
           libtorch.get_sizes(tensor, &sizes) == 0 && libtorch.get_strides(tensor, &strides) == 0 &&
           libtorch.get_data_ptr(tensor, &data) == 0;
  }

  bool has_shape(Shape shape) const {
    bool same = rank == static_cast<long>(shape.size());
    for (long i = 0; same && i < rank; i++) same = shape.begin()[i] == ANY || shape.begin()[i] == sizes[i];
    return same;
  }

  bool has_elements() const {
    for (long i = 0; i < rank; i++) {
      if (sizes[i] == 0) return false;
    }
    return true;
  }

  // libtorch gives any stride to an axis that is never stepped along.
  Tensor view() const {
    bool filled = has_elements();
    Tensor t = {filled ? static_cast<char*>(data) : nullptr, static_cast<Dtype>(dtype), static_cast<int>(rank), {}, {}};
    for (long i = 0; i < rank; i++) {
      t.size[i] = sizes[i];
      t.stride[i] = filled && sizes[i] > 1 ? strides[i] : 1;
    }
    return t;
  }

  // A storage can be resized, or freed, under its tensors.
  bool is_in_storage(const Tensor& t) const {
    return !has_elements() || (data != nullptr && offset * element_bytes(t.dtype) + span_bytes(t) <= storage_bytes);
  }
};

}  // namespace

Call::Call(const char* schema, const uint64_t* stack, char* message) : schema_(schema), message_(message) {
  message[0] = '\0';
  // Each argument is "TYPE NAME", and an output's type is like "Tensor(a!)".
  for (const char* type = strchr(schema, '(') + 1; *type != ')'; count_++) {
    const char* name = strchr(type, ' ') + 1;
    size_t length = strcspn(name, ",)");
    Argument& argument = arguments_[count_];
    argument = {{}, type[0] == 'T', name[-2] == ')', stack[count_], {}};
    memcpy(argument.name, name, min(length, sizeof argument.name - 1));
    type = name + length + (name[length] == ',' ? 2 : 0);
  }
}

Call::~Call() {
  for (int i = 0; i < count_; i++) {
    if (arguments_[i].is_tensor) libtorch.delete_tensor_object(handle_of(arguments_[i].value));
  }
}

Tensor Call::read(const Argument& argument, Dtypes dtypes, Shape shape) {
  const char* name = argument.name;
  int32_t device = CPU;
  Description d = {};
  bool dense = ok() && libtorch.get_device_type(handle_of(argument.value), &device) == 0;
  if (!require(device == CPU, name, "a tensor on another device (must be on the CPU)")) return {};
  if (!require(dense && d.read(handle_of(argument.value)), name, "a tensor without strides (must be dense)")) return {};
  bool known = d.dtype >= 0 && d.dtype < 32 && (dtypes.bits >> d.dtype & 1) != 0;
  if (!require(known, name, "%s (must be %s)", dtype_name(d.dtype), dtypes.names)) return {};
  if (!d.has_shape(shape)) {
    require(false, name, "shape %s (must be %s)", ShapeText(d.sizes, d.rank).text, ShapeText(shape.begin(), shape.size()).text);
    return {};
  }
  Tensor t = d.view();
  for (int i = 0; i < t.rank; i++) require(t.size[i] <= MAX_SIZE, name, "an axis of %ld (must be below 2^31)", t.size[i]);
  require(d.is_in_storage(t), name, "a tensor that exceeds its storage (must not have been resized)");
  return ok() ? t : Tensor{};
}

bool Call::has_no_elements(const Argument& argument) const {
  Description d = {};
  return ok() && d.read(handle_of(argument.value)) && !d.has_elements();
}

Tensor Call::strided(Dtypes dtypes, Shape shape) {
  Argument& argument = arguments_[next_++];
  return argument.tensor = read(argument, dtypes, shape);
}

Tensor Call::rows(Dtypes dtypes, Shape shape) {
  Tensor t = strided(dtypes, shape);
  long stride = t.stride[shape.size() - 1];
  return require(stride == 1, arguments_[next_ - 1].name, "a last stride of %ld (must be 1)", stride) ? t : Tensor{};
}

Tensor Call::optional_rows(Dtypes dtypes, Shape shape) {
  return has_no_elements(arguments_[next_]) ? arguments_[next_++].tensor : rows(dtypes, shape);
}

long Call::integer(long least, long most) {
  const Argument& argument = arguments_[next_++];
  long value = static_cast<long>(argument.value);
  return require(value >= least && value <= most, argument.name, "%ld (must be in [%ld, %ld])", value, least, most) ? value
                                                                                                                    : least;
}

// libtorch sets only the lowest byte.
bool Call::flag() { return (arguments_[next_++].value & 0xff) != 0; }

float Call::number() {
  const Argument& argument = arguments_[next_++];
  double value;
  memcpy(&value, &argument.value, sizeof value);
  return require(__builtin_fabs(value) <= __FLT_MAX__, argument.name, "%g (must be finite)", value) ? value : 0;
}

float Call::nonnegative_number() {
  float value = number();
  require(value >= 0, arguments_[next_ - 1].name, "%g (must not be negative)", value);
  return value;
}

float Call::positive_number() {
  float value = number();
  require(value >= __FLT_MIN__, arguments_[next_ - 1].name, "%g (must be positive)", value);
  return value;
}

bool Call::require(bool condition, const char* name, const char* format, ...) {
  if (condition || !ok()) return ok();
  int length = strcspn(schema_, "(");
  int used = snprintf(message_, MESSAGE_BYTES, "Invalid %s of waggle_cpu::%.*s: ", name, length, schema_);
  va_list values;
  va_start(values, format);
  vsnprintf(message_ + used, MESSAGE_BYTES - used, format, values);
  va_end(values);
  return false;
}

void Call::require_indices(const Tensor& indices, const char* name, long end) {
  for (long i = 0; ok() && i < indices.size[0]; i++) {
    long index = indices.integer(i);
    require(index >= 0 && index < end, name, "%ld at index %ld (must be in [0, %ld))", index, i, end);
  }
}

bool Call::ready(Aliasing aliasing) {
  for (int i = 0; ok() && i < count_; i++) {
    const Argument& out = arguments_[i];
    if (!out.is_output || out.tensor.empty()) continue;
    require(!may_overlap_itself(out.tensor), out.name, "elements that share memory (must be separate)");
    for (int j = 0; j < count_; j++) {
      const Argument& other = arguments_[j];
      if (j == i || other.tensor.empty()) continue;
      if (aliasing == IN_PLACE && !other.is_output && is_same_view(out.tensor, other.tensor)) continue;
      require(!may_overlap(out.tensor, other.tensor), out.name, "memory shared with %s (must be separate)", other.name);
    }
  }
  return ok();
}

void Call::require_memory(bool available) {
  if (available || !ok()) return;
  int length = strcspn(schema_, "(");
  snprintf(message_, MESSAGE_BYTES, "Cannot run waggle_cpu::%.*s: out of memory for its temporary buffers", length, schema_);
}

}  // namespace waggle
