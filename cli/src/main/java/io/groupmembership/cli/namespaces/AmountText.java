package io.groupmembership.cli.namespaces;

import io.groupmembership.cli.show.Table;
import io.groupmembership.protocol.NamespaceLimit;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/** Shows what namespaces use and may use. */
public final class AmountText {
    private static final long KI = 1 << 10;
    private static final long MI = 1 << 20;

    private AmountText() {}

    /** Bytes get the unit Ki or Mi, with a decimal unless they are a whole number of it. */
    public static String text(NamespaceLimit limit, long amount) {
        if (limit != NamespaceLimit.KEY_BYTES || amount < KI) {
            return Long.toString(amount);
        }
        long unit = amount < MI ? KI : MI;
        String number = amount % unit == 0
                ? Long.toString(amount / unit)
                : String.format(Locale.ROOT, "%.1f", (double) amount / unit);
        return number + (unit == KI ? "Ki" : "Mi");
    }

    static Table table(String... lastColumns) {
        return new Table(Stream.concat(
                        Stream.of("NAMESPACE", "KEY BYTES", "GROUPS", "MEMBERS", "SHARDS", "HEARTBEATS"),
                        Stream.of(lastColumns))
                .toArray(String[]::new));
    }

    static void addRow(Table table, String name, Function<NamespaceLimit, String> cell, String... lastCells) {
        table.row(Stream.of(
                        Stream.of(name), Arrays.stream(NamespaceLimit.values()).map(cell), Stream.of(lastCells))
                .flatMap(Function.identity())
                .toArray());
    }
}
