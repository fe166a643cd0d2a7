package io.belay.journal.tools.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

import io.belay.journal.tools.WalEntries;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RangeBoundTest
{
    private static final long START_MS = WalEntries.START_MS;
    private static final long DAY_MS = 86_400_000;
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    private static RangeBound parse(final String text)
    {
        return RangeBound.parse(text, Instant.ofEpochMilli(START_MS));
    }

    private static RangeBound milliseconds(final long firstMs, final long lastMs)
    {
        return new RangeBound(RangeBound.Unit.HLC, firstMs << 16, (lastMs << 16) | 0xFFFF);
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "", "x", "-1", "1.5", "seq:", "seq:x", "txid:-3", "hlc:1.65536", "hlc:-1.0", "hlc:0xz", "hlc:1.",
        "2026-11-21T", "2026-11-31", "2026-11-21 25:00", "2026-11-21 09:30 Berlim", "21.11.2026", "-1w", "1h",
        "2026-13-21T09:30:00Z", "1969-12-31T23:59:59Z", "pos:3", "position:"})
    void shouldRejectUnknownSyntax(final String text)
    {
        final IllegalArgumentException ex = assertThrows(IllegalArgumentException.class, () -> parse(text));
        assertEquals("'" + text + "' is none of: " + RangeBound.FORMATS, ex.getMessage());
    }

    @Test
    void shouldReadSequencesAndTxids()
    {
        assertEquals(new RangeBound(RangeBound.Unit.SEQUENCE, 1234, 1234), parse("1234"));
        assertEquals(new RangeBound(RangeBound.Unit.SEQUENCE, 1234, 1234), parse("seq:1234"));
        assertEquals(new RangeBound(RangeBound.Unit.POSITION, 7, 7), parse("position:7"));
        assertEquals(new RangeBound(RangeBound.Unit.TXID, 5, 5), parse("txid:5"));
        assertEquals(new RangeBound(RangeBound.Unit.TXID, -1, -1), parse("txid:18446744073709551615"));
    }

    @Test
    void shouldTreatTimeAsWholeMillisecond()
    {
        final RangeBound expected = milliseconds(START_MS, START_MS);
        for (final String text : new String[]
        {
            "2026-11-21T09:30", "2026-11-21T09:30:00", "2026-11-21T09:30:00Z", "2026-11-21T09:30:00.000999Z",
            "2026-11-21T11:30:00+02:00", "2026-11-21T04:30:00-05:00", "2026-11-21 09:30", "2026-11-21 09:30:00,000",
            "2026-11-21 10:30:00+01:00", "2026-11-21 10:30 +0100", "2026-11-21 10:30 Europe/Berlin", "2026-11-21t09:30z",
            "-0s"
        })
        {
            assertEquals(expected, parse(text), text);
        }
    }

    @Test
    void shouldTreatDateAsWholeDay()
    {
        final long dayMs = START_MS / DAY_MS * DAY_MS;
        assertEquals(milliseconds(dayMs, dayMs + DAY_MS - 1), parse("2026-11-21"));
        assertEquals(milliseconds(dayMs - 3_600_000, dayMs + DAY_MS - 3_600_001), parse("2026-11-21+01:00"));
    }

    @Test
    void shouldParseTimeRelativeToNow()
    {
        assertEquals(milliseconds(START_MS - 3_600_000, START_MS - 3_600_000), parse("-1h"));
        assertEquals(parse("-1h"), parse("-60m"));
        assertEquals(parse("-2d"), parse("-172800s"));
    }

    @Test
    void shouldReportZoneAssumedForLocalTime()
    {
        assertEquals("'2026-11-21 09:30' means 2026-11-21T09:30:00Z, local time 2026-11-21T10:30+01:00; to specify local time, " +
            "write " +
            "'2026-11-21 09:30+01:00'", reading("2026-11-21 09:30", BERLIN));
        assertEquals("'-1h' means 2026-11-21T08:30:00Z, local time 2026-11-21T09:30+01:00", reading("-1h", BERLIN));
        assertEquals("'2026-11-21' means 2026-11-21T00:00:00Z", reading("2026-11-21", ZoneOffset.UTC));
        assertEquals("'2026-11-21' means 2026-11-21T23:59:59.999Z",
            parse("2026-11-21").explainTime("2026-11-21", true, ZoneOffset.UTC), "the whole day is in the range that it ends");
        for (final String text : new String[]{"2026-11-21T09:30Z", "2026-11-21 09:30 Europe/Berlin", "txid:5", "7", "hlc:1.0"})
        {
            assertNull(reading(text, BERLIN));
        }
    }

    private static String reading(final String text, final ZoneId here)
    {
        return parse(text).explainTime(text, false, here);
    }

    @Test
    void shouldReadTimestampsExactly()
    {
        final long hlc = (START_MS << 16) | 7;
        final RangeBound expected = new RangeBound(RangeBound.Unit.HLC, hlc, hlc);

        assertEquals(expected, parse("hlc:" + hlc));
        assertEquals(expected, parse("hlc:0x" + Long.toHexString(hlc)));
        assertEquals(expected, parse("hlc:" + START_MS + ".7"));
    }
}
