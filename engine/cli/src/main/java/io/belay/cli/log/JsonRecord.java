package io.belay.cli.log;

import java.util.Optional;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.belay.journal.HlcText;
import io.belay.support.internal.log.LogEvent;
import io.belay.support.text.JsonLine;

/**
 * One line of a log in JSON format.
 *
 * @param service the name under which a supervisor runs the process, or null.
 * @param stack   a stack trace, or null.
 */
public record JsonRecord(String time, String level, String service, String logger, String message, String stack)
{
    private static final int VALUE_LENGTH_MAX = 8_192;

    public static JsonRecord of(final LogEvent event)
    {
        return new JsonRecord(HlcText.instant(event.timeMs() << HlcText.LOGICAL_BITS), event.level().name(), null,
            event.logger(), event.message(), null == event.thrown() ? null : StreamSink.stackTraceOf(event.thrown()));
    }

    /** Returns the record in a line, or empty if the line is something else or is incomplete. */
    public static Optional<JsonRecord> parse(final String line)
    {
        if (!line.startsWith("{\"time\":"))
        {
            return Optional.empty();
        }

        try
        {
            final JsonObject json = JsonParser.parseString(line).getAsJsonObject();

            return Optional.ofNullable(get(json, "message")).map((message) -> new JsonRecord(
                get(json, "time"), get(json, "level"), get(json, "service"), get(json, "logger"), message, get(json, "stack")));
        }
        catch (final JsonParseException ex)
        {
            return Optional.empty();
        }
    }

    private static String get(final JsonObject json, final String key)
    {
        return json.get(key) instanceof JsonPrimitive value ? value.getAsString() : null;
    }

    public JsonRecord withService(final String name)
    {
        return new JsonRecord(time, level, name, logger, message, stack);
    }

    /** Returns the line. Long values are cut before they are quoted, so that it stays valid. */
    public String line()
    {
        final JsonLine line = new JsonLine();
        put(line, "time", time);
        put(line, "level", level);
        put(line, "service", service);
        put(line, "logger", logger);
        put(line, "message", message);
        put(line, "stack", stack);

        return line.take();
    }

    private static void put(final JsonLine line, final String key, final String value)
    {
        if (null != value)
        {
            line.text(key, value.length() > VALUE_LENGTH_MAX ? value.substring(0, VALUE_LENGTH_MAX) + "…" : value);
        }
    }
}
