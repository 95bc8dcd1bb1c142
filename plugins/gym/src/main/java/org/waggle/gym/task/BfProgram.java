package org.waggle.gym.task;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A BF program, run on 30,000 one-byte cells whose values wrap around.
 *
 * @param text the commands {@code ><+-.[]}; the input command is unsupported
 */
record BfProgram(String text) {
    private static final int CELLS = 30_000;
    private static final int MAX_STEPS = 1_000_000;
    private static final int MAX_OUTPUT = 1000;

    BfProgram {
        GymJson.require(text.matches("[-+<>.\\[\\]\\s]+"), "bf_program");
    }

    /**
     * Returns a program that prints a word. The first cell holds the current letter, and the second is a loop counter.
     */
    static BfProgram printing(String word) {
        StringBuilder text = new StringBuilder(">[-]>[-]<");
        int value = 0;
        for (int letter : word.chars().toArray()) {
            text.append(change(letter - value)).append('.');
            value = letter;
        }
        return new BfProgram(text.append('<').toString());
    }

    /**
     * Returns code that adds {@code by} to the cell: single increments or a multiplication loop, whichever is shorter.
     */
    private static String change(int by) {
        String sign = by < 0 ? "-" : "+";
        String shortest = sign.repeat(Math.abs(by));
        for (int rounds = 2; rounds * rounds <= Math.abs(by); rounds++) {
            int each = Math.abs(by) / rounds;
            String loop =
                    ">" + "+".repeat(rounds) + "[<" + sign.repeat(each) + ">-]<" + sign.repeat(Math.abs(by) % rounds);
            shortest = loop.length() < shortest.length() ? loop : shortest;
        }
        return shortest;
    }

    /**
     * Runs the program and returns its output.
     *
     * @throws IllegalArgumentException if it has unbalanced brackets, exceeds a million steps or prints too much
     * @throws ArrayIndexOutOfBoundsException if it accesses a cell outside the tape
     */
    String output() {
        int[] partners = partners();
        byte[] cells = new byte[CELLS];
        StringBuilder output = new StringBuilder();
        int cell = 0;
        int steps = 0;
        for (int index = 0; index < text.length(); index++) {
            GymJson.require(steps++ < MAX_STEPS && output.length() <= MAX_OUTPUT, "bf_program");
            switch (text.charAt(index)) {
                case '>' -> cell++;
                case '<' -> cell--;
                case '+' -> cells[cell]++;
                case '-' -> cells[cell]--;
                case '.' -> output.append((char) (cells[cell] & 0xFF));
                case '[' -> index = cells[cell] == 0 ? partners[index] : index;
                case ']' -> index = cells[cell] == 0 ? index : partners[index];
                default -> {}
            }
        }
        return output.toString();
    }

    private int[] partners() {
        int[] partners = new int[text.length()];
        Deque<Integer> open = new ArrayDeque<>();
        for (int index = 0; index < text.length(); index++) {
            if (text.charAt(index) == '[') {
                open.push(index);
            } else if (text.charAt(index) == ']') {
                GymJson.require(!open.isEmpty(), "bf_program");
                partners[index] = open.pop();
                partners[partners[index]] = index;
            }
        }
        GymJson.require(open.isEmpty(), "bf_program");
        return partners;
    }
}
