package io.groupmembership.cli.show;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Left-aligned columns under a heading, three spaces apart, as kubectl prints them; the last column is not padded. */
public final class Table {
    private static final int GAP = 3;
    private static final int ROWS_AT_ONCE = 10_000;

    private final List<String[]> rows = new ArrayList<>();
    private final int columns;
    private final int[] widths;

    public Table(String... headings) {
        columns = headings.length;
        widths = new int[columns];
        rows.add(headings.clone());
    }

    /** Adds a row with one cell per heading; an empty cell shows as a dash. */
    public Table row(Object... cells) {
        if (cells.length != columns) {
            throw new IllegalArgumentException(columns + " columns, but " + cells.length + " cells");
        }
        String[] row = new String[columns];
        for (int i = 0; i < columns; i++) {
            String cell = printable(String.valueOf(cells[i]));
            row[i] = cell.isEmpty() ? "-" : cell;
        }
        rows.add(row);
        return this;
    }

    /** The lines, starting with the headings. */
    public List<String> lines() {
        for (String[] row : rows) {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], row[i].length());
            }
        }
        List<String> lines = new ArrayList<>(rows.size());
        StringBuilder line = new StringBuilder();
        for (String[] row : rows) {
            line.setLength(0);
            for (int i = 0; i < columns; i++) {
                line.append(row[i]);
                if (i < columns - 1) {
                    line.repeat(' ', widths[i] - row[i].length() + GAP);
                }
            }
            lines.add(line.toString());
        }
        return lines;
    }

    public void print(PrintStream out) {
        lines().forEach(out::println);
    }

    /** Prints any number of rows with little memory. After the first {@value #ROWS_AT_ONCE}, columns may get wider. */
    public void print(PrintStream out, Iterator<Object[]> moreRows) {
        do {
            while (rows.size() < ROWS_AT_ONCE && moreRows.hasNext()) {
                row(moreRows.next());
            }
            print(out);
            rows.clear();
        } while (moreRows.hasNext());
    }

    /** Replaces control characters, which must not reach the terminal: metadata comes from members. */
    public static String printable(String text) {
        StringBuilder clean = new StringBuilder(text.length());
        text.codePoints().map(c -> Character.isISOControl(c) ? '?' : c).forEach(clean::appendCodePoint);
        return clean.toString();
    }
}
