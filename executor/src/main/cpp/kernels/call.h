// One call of an operator: its arguments, read in the order of its schema, and the first error in them.
//
// After an error, tensors come back empty and nothing runs, so an operator can state its requirements one after another.
// It must only ask ok() before it divides by a size, or reads an element.
#pragma once

#include <initializer_list>

#include "kernels.h"

namespace waggle {

using Shape = std::initializer_list<long>;
constexpr long ANY = -1;  // in a shape

struct Dtypes {
  unsigned bits;
  const char* names;
};

constexpr Dtypes FLOATS = {1u << FLOAT32, "float32"}, INTEGERS = {1u << INT64, "int64"};
constexpr Dtypes ACTIVATIONS = {1u << FLOAT32 | 1u << BFLOAT16, "float32 or bfloat16"};
constexpr Dtypes WEIGHTS = {1u << FLOAT32 | 1u << BFLOAT16 | 1u << FLOAT16, "float32, bfloat16 or float16"};

// Only the dtype that an earlier argument, one of ACTIVATIONS, has.
inline Dtypes dtype_of(const Tensor& t) { return t.dtype == BFLOAT16 ? Dtypes{1u << BFLOAT16, "bfloat16"} : FLOATS; }

enum Aliasing { SEPARATE, IN_PLACE };  // whether an output may be the very same view as an input

class Call {
 public:
  static constexpr int MESSAGE_BYTES = 400;

  // Takes over the tensors on the stack. `message` gets the first error, and is empty without one.
  Call(const char* schema, const uint64_t* stack, char* message);
  Call(const Call&) = delete;
  ~Call();

  // The next argument: a tensor on the CPU, with any strides.
  Tensor strided(Dtypes dtypes, Shape shape);
  // The same with a contiguous last axis.
  Tensor rows(Dtypes dtypes, Shape shape);
  // The same, or any tensor without elements, which stands for none.
  Tensor optional_rows(Dtypes dtypes, Shape shape);
  long integer(long least, long most);
  bool flag();
  // These are finite in float32.
  float number();
  float nonnegative_number();
  float positive_number();

  bool ok() const { return message_[0] == '\0'; }

  // Unless the condition holds, fails with "Invalid NAME of OPERATOR: " and the formatted text. Returns ok().
  bool require(bool condition, const char* name, const char* format, ...) __attribute__((format(printf, 4, 5)));

  // Requires that all values of an int64 vector are in [0, end).
  void require_indices(const Tensor& indices, const char* name, long end);

  // The last check, that no output shares memory with another argument. Returns ok().
  bool ready(Aliasing aliasing);

  // Fails unless there was memory.
  void require_memory(bool available);

  template <class Arguments>
  void run(Kernel<Arguments> kernel, const Arguments& arguments, long threads) {
    auto body = [&](Thread thread) { kernel(arguments, thread); };
    auto call_body = [](const void* context, Thread thread) { (*static_cast<const decltype(body)*>(context))(thread); };
    if (ok()) require_memory(run_threads(threads, call_body, &body));
  }

 private:
  static constexpr int MAX_ARGUMENTS = 16;

  struct Argument {
    char name[16];
    bool is_tensor, is_output;
    uint64_t value;
    Tensor tensor;
  };

  Tensor read(const Argument& argument, Dtypes dtypes, Shape shape);
  bool has_no_elements(const Argument& argument) const;

  const char* schema_;
  char* message_;
  Argument arguments_[MAX_ARGUMENTS];
  int count_ = 0, next_ = 0;
};

}  // namespace waggle
