package io.groupmembership.cli.show;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a time in an option. Without a zone, it is in that of this machine; without a date, in the last 24 hours. */
public final class InstantConverter implements ITypeConverter<Instant> {
    @Override
    public Instant convert(String value) {
        return parse(value, ZonedDateTime.now(ZoneId.systemDefault()));
    }

    static Instant parse(String text, ZonedDateTime now) {
        try {
            if (text.startsWith("-") || text.startsWith("+")) {
                throw new DateTimeException("a year without four digits");
            }
            if (!text.contains("-")) {
                ZonedDateTime today = now.with(LocalTime.parse(text.indexOf(':') == 1 ? "0" + text : text));
                return (today.isAfter(now) ? today.minusDays(1) : today).toInstant();
            }
            TemporalAccessor time = DateTimeFormatter.ISO_DATE_TIME.parseBest(
                    text.replace(' ', 'T'), OffsetDateTime::from, LocalDateTime::from);
            return time instanceof LocalDateTime local
                    ? local.atZone(now.getZone()).toInstant()
                    : Instant.from(time);
        } catch (DateTimeException e) {
            throw new TypeConversionException("must be a time such as 03:00, 2026-01-31T03:00 or 2026-01-31T03:00:00Z");
        }
    }
}
