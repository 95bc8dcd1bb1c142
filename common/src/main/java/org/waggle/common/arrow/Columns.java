package org.waggle.common.arrow;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.data.RejectedException;

/**
 * The columns of one batch as arrays, [rows]. Read each column once, in the order written, because a reader may be
 * single-pass.
 *
 * @param <E> what reading an invalid column throws
 */
interface Columns<E extends Exception> {
    int rows();

    int[] ints(String name) throws E;

    long[] longs(String name) throws E;

    String[] texts(String name) throws E;

    List<List<String>> textLists(String name) throws E;

    float[][] floatLists(String name) throws E;

    List<Map<String, String>> textMaps(String name) throws E;

    default List<Problem> problems() throws E {
        String[] ids = texts("problem_id");
        String[] prompts = texts("prompt");
        String[] chats = texts("chat");
        String[] answers = texts("answer");
        List<Map<String, String>> extra = textMaps("problem_extra");
        return IntStream.range(0, rows())
                .mapToObj(
                        row -> new Problem(ids[row], prompts[row], new Chat(chats[row]), answers[row], extra.get(row)))
                .toList();
    }

    /** Decodes a value from the columns. */
    interface Reading<T> {
        T of(Columns<RejectedException> columns) throws RejectedException;
    }
}
