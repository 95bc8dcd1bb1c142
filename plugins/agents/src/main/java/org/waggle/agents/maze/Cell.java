package org.waggle.agents.maze;

/** A square of the grid; row 0 is the northern edge. */
record Cell(int row, int column) {
    /** The moves: north, east, south and west. */
    static final String MOVES = "nesw";

    static Cell parse(String digits) {
        return new Cell(digits.charAt(0) - '0', digits.charAt(1) - '0');
    }

    /** Returns the cell after a move, or this cell if the move would leave the grid. */
    Cell after(char move, int size) {
        int toRow = row + (move == 's' ? 1 : 0) - (move == 'n' ? 1 : 0);
        int toColumn = column + (move == 'e' ? 1 : 0) - (move == 'w' ? 1 : 0);
        Cell next = new Cell(toRow, toColumn);
        return next.isWithin(size) ? next : this;
    }

    boolean isWithin(int size) {
        return row >= 0 && row < size && column >= 0 && column < size;
    }

    /** Returns the first move of a shortest path to another cell. */
    char towards(Cell goal) {
        if (row != goal.row) {
            return row < goal.row ? 's' : 'n';
        }
        return column < goal.column ? 'e' : 'w';
    }

    @Override
    public String toString() {
        return "%d%d".formatted(row, column);
    }
}
