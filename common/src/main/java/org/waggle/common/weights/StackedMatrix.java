package org.waggle.common.weights;

import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;

/**
 * The place of one expert's matrix in a tensor that stacks those of all E experts, as transformers 5 holds them:
 * {@code experts.gate_up_proj} [E, 2 intermediate, hidden] has each expert's gate above its up projection, and
 * {@code experts.down_proj} is [E, hidden, intermediate]. An expert of gpt-oss has a whole {@code gate_up_proj}
 * instead, and its biases are rows of {@code experts.gate_up_proj_bias} and {@code experts.down_proj_bias}.
 *
 * @param name the matrix's name where it is a tensor of its own, such as {@code experts.3.up_proj.weight}
 * @param stack the name of the stacked tensor
 * @param expert the index on its first axis
 * @param part which of that expert's equal blocks of rows the matrix is
 * @param parts the number of those blocks
 */
public record StackedMatrix(String name, String stack, int expert, int part, int parts) {
    private static final String BIAS = "_bias";
    private static final Pattern NAME =
            Pattern.compile("(.*\\.experts\\.)(\\d{1,9})\\.(gate|up|down|gate_up)_proj\\.(weight|bias)");

    /** Returns where a stack would hold the matrix of this name; empty if it is not an expert's. */
    public static Optional<StackedMatrix> of(String name) {
        // Every spelling of every tensor's name comes here, and the pattern is slow to reject one.
        if (!name.contains(".experts.")) {
            return Optional.empty();
        }
        Matcher matrix = NAME.matcher(name);
        if (!matrix.matches()) {
            return Optional.empty();
        }
        int expert = Integer.parseInt(matrix.group(2));
        String kind = matrix.group(3);
        String stack = matrix.group(1)
                + (kind.equals("down") ? "down_proj" : "gate_up_proj")
                + (matrix.group(4).equals("bias") ? BIAS : "");
        boolean isHalf = kind.equals("gate") || kind.equals("up");
        return Optional.of(new StackedMatrix(name, stack, expert, kind.equals("up") ? 1 : 0, isHalf ? 2 : 1));
    }

    /**
     * Returns the matrix as a range of the stack's bytes.
     *
     * @param file the stack's file, for messages
     * @throws RunException if the stack has no room for the matrix
     */
    SafetensorsFile.Entry within(SafetensorsFile.Entry stacked, Path file) {
        long[] shape = stacked.spec().shape();
        if (shape.length != (stack.endsWith(BIAS) ? 2 : 3) || shape[0] <= expert || shape[1] % parts != 0) {
            throw RunException.input(
                    "Cannot read %s: %s has shape %s (must have an axis of experts first, and include %s)",
                    file, stack, Arrays.toString(shape), name);
        }
        long[] own = Arrays.copyOfRange(shape, 1, shape.length);
        own[0] /= parts;
        TensorSpec matrix = new TensorSpec(name, stacked.spec().dtype(), own);
        return new SafetensorsFile.Entry(matrix, stacked.begin() + ((long) expert * parts + part) * matrix.bytes());
    }
}
