package io.belay.cli.append;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Constructor;

import io.belay.client.Outcome;
import io.belay.client.SnapshotOutcome;
import io.belay.client.SnapshotResult;
import org.junit.jupiter.api.Test;

class AppendJsonTest
{
    private final StringWriter out = new StringWriter();
    private final OutcomePrinter printer = new OutcomePrinter(new PrintWriter(out), true);

    @Test
    void shouldWriteARefusalOfALineThatIsTooLong()
    {
        printer.printTooLong(3);

        assertEquals("""
            {"line":3,"outcome":"REFUSED","code":"FRAME_TOO_LONG"}
            """, out.toString());
    }

    @Test
    void shouldWriteWhyAnOutcomeIsUnknownAndTheTextOfATimestampOfZero() throws ReflectiveOperationException
    {
        final Constructor<Outcome> unknown = Outcome.class.getDeclaredConstructor(); // Outcome has no public constructor.
        unknown.setAccessible(true);

        printer.print(unknown.newInstance(), 4, System.nanoTime(), "TIMEOUT");

        assertEquals("""
            {"line":4,"outcome":"UNKNOWN","code":"NONE","why":"TIMEOUT","txid":0,"epoch":0,"hlc":0,"hlcText":"0","w":0,\
            "latencyNs":N}
            """, out.toString().replaceFirst("\\d+}", "N}"));
    }

    @Test
    void shouldWriteAStoredSnapshot()
    {
        final SnapshotOutcome outcome = new SnapshotOutcome(SnapshotResult.STORED, 7, 4096, "abcd", "");

        assertEquals("""
            {"market":"ADA","txid":7,"result":"STORED","bytes":4096,"sha256":"abcd","text":""}""",
            SnapshotCommand.json("ADA", 7, outcome));
    }
}
