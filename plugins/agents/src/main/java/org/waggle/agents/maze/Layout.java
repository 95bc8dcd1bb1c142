package org.waggle.agents.maze;

import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;

/**
 * One maze. Its prompt lists the size and the key, exit and start cells, each as a row digit and a column digit:
 * {@code 4,12,30,00} is a 4 × 4 maze with the key in row 1, column 2.
 */
record Layout(int size, Cell key, Cell exit, Cell start) {
    private static final Pattern FORMAT = Pattern.compile("([2-9]),(\\d\\d),(\\d\\d),(\\d\\d)");

    static Layout parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        Check.that(parts.matches(), "layout", text, "must be size,key,exit,start, such as 4,12,30,00");
        Layout layout = new Layout(
                Integer.parseInt(parts.group(1)),
                Cell.parse(parts.group(2)),
                Cell.parse(parts.group(3)),
                Cell.parse(parts.group(4)));
        Check.that(layout.isValid(), "layout", text, "must have three different cells within the grid");
        return layout;
    }

    /**
     * Samples the start cell, and also the key and exit unless {@code goals} fixes them. Returns empty if two cells
     * coincide.
     */
    static Optional<Layout> sample(int size, String goals, Seed seed) {
        Function<String, Cell> cell = name -> new Cell(
                (int) seed.at(name).at(0).below(size), (int) seed.at(name).at(1).below(size));
        Cell key = goals.isEmpty() ? cell.apply("key") : Cell.parse(goals);
        Cell exit = goals.isEmpty() ? cell.apply("exit") : Cell.parse(goals.substring(3));
        return Optional.of(new Layout(size, key, exit, cell.apply("start"))).filter(Layout::isValid);
    }

    private boolean isValid() {
        return Stream.of(key, exit, start)
                        .filter(cell -> cell.isWithin(size))
                        .distinct()
                        .count()
                == 3;
    }

    @Override
    public String toString() {
        return "%d,%s,%s,%s".formatted(size, key, exit, start);
    }
}
