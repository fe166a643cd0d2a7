package io.belay.cli.log;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.ServiceLoader;

import io.belay.node.ConfigException;
import io.belay.node.Settings;
import io.belay.node.internal.LogSettings;
import io.belay.support.internal.log.LogEvent;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class StandardErrorTest
{
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final StandardError stream =
        new StandardError(new PrintStream(bytes, true, UTF_8), new PrintStream(bytes, true, UTF_8));
    private final PrintStream err = new PrintStream(stream, true, UTF_8);

    private StreamSink configure(final String level, final String format)
    {
        return stream.useAsLog(LogSettings.from(
            new Settings().with(LogSettings.LEVEL_KEY, level, "test").with(LogSettings.FORMAT_KEY, format, "test")::choice));
    }

    private List<JsonRecord> records()
    {
        return bytes.toString(UTF_8).lines().map((line) -> JsonRecord.parse(line).orElseThrow()).toList();
    }

    @Test
    void shouldKeepTheDefaultOutput()
    {
        err.print("50 %\r");
        assertEquals("50 %\r", bytes.toString(UTF_8));

        final StreamSink sink = configure("", "");
        sink.write(LogEvent.of(Level.WARNING, "a", "WARNING labelled"));
        sink.write(LogEvent.of(Level.ERROR, "a", "unlabelled é"));
        err.println("belay driver: refused\n\n\tat here");

        assertEquals("50 %\rbelay: WARNING labelled\nbelay: unlabelled é\nbelay driver: refused\n\n\tat here\n",
            bytes.toString(UTF_8));
    }

    /** javalite/javalite#905, AntonyCyriac/logscope#186. */
    @Test
    void shouldEscapeControlCharactersAndKeepAStackTraceInOneLine()
    {
        final String text = "a\nb\7\"\\\ud800";
        configure("info", "json").write(new LogEvent(0, Level.ERROR, "a", text, new IOException("x\ny")));

        assertEquals(1, bytes.toString(UTF_8).chars().filter(Character::isISOControl).count());
        assertEquals(text, records().get(0).message());
        assertTrue(records().get(0).stack().startsWith("java.io.IOException: x\ny\n\tat "));
    }

    /** DataDog/dd-trace-java#2616. */
    @Test
    void shouldNotMixAMessageIntoAnUnfinishedLine()
    {
        final StreamSink sink = configure("info", "json");
        err.print("belay: WARNING first ");
        sink.write(LogEvent.of(Level.INFO, "a", "between"));
        err.println("half");

        assertEquals(List.of("INFO between", "WARNING first half"),
            records().stream().map((record) -> record.level() + " " + record.message()).toList());
    }

    @Test
    void shouldShowTheReasonForAnExitAtTheHighestLevel()
    {
        configure("error", "text");
        err.println("belay: WARNING risky\nwarning: small buffer\n  fix: raise it\nbelay: the port is in use");

        assertEquals("belay: the port is in use\n", bytes.toString(UTF_8));
    }

    /** SonarSource/sonarqube#2573. The tests' locale is Turkish. */
    @Test
    void shouldParseALevelInLowerCaseAndListTheChoices()
    {
        assertEquals(LogSettings.Threshold.WARNING, configure("warning", "").settings().level());
        assertTrue(assertThrows(ConfigException.class, () -> configure("loud", "")).getMessage()
            .endsWith("is not one of debug, info, warning, error"));
    }

    @Test
    void shouldLeaveTheChoiceOfALoggerFinderToTheApplication()
    {
        assertEquals(List.of(), ServiceLoader.load(System.LoggerFinder.class).stream().toList());
    }
}
