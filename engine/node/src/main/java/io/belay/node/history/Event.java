package io.belay.node.history;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.List;
import java.util.Locale;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.belay.replication.log.Caller;
import io.belay.support.text.JsonLine;

/**
 * One line of a node's history.
 *
 * @param timeMs     by the node's wall clock, since 1970.
 * @param node       at which it happened.
 * @param kind       a {@link Kind}, or one of a later version.
 * @param markets    to which the same happened at once; none for the node as a whole.
 * @param what       for people.
 * @param cause      for people; empty where none is known.
 * @param durationNs of what has ended with it, see {@link Kind}; the longest, of several markets. 0 for none.
 * @param caller     who gave the command; null for other kinds, and in the lines of earlier versions.
 */
public record Event(
    long timeMs, String node, String kind, List<String> markets, String what, String cause, long durationNs, Caller caller)
{
    /** What can happen, with what its duration is of. */
    public enum Kind
    {
        /** The time since the node was last at work. */
        START,
        /** The time that it has run. */
        STOP,
        /** It did not start. */
        REFUSED,
        /** An operator command was received, and has not started yet. */
        REQUEST,
        /** An operator's; how long that took. */
        COMMAND,
        /** The node has begun to own markets; how long until they took appends. */
        OWNER,
        /** The same by itself, for a silent owner; the silence is included. */
        FAILOVER,
        /** It owns them no more; how long it has. */
        STEPPED_DOWN,
        /** They go on at W=1; for how long they took no appends. */
        ONE_DISK,
        /** They are on two disks again; how long they were on one. */
        TWO_DISKS,
        /** They take no appends, for want of the standby. */
        PAUSED,
        /** They do again; how long they did not. */
        RESUMED;

        /** As it is written. */
        public String word()
        {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private static final DateTimeFormatter TIME = new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    /** Of now. */
    public static Event of(
        final String node,
        final Kind kind,
        final List<String> markets,
        final String what,
        final String cause,
        final long durationNs)
    {
        return new Event(System.currentTimeMillis(), node, kind.word(), markets, what, cause, durationNs, null);
    }

    /** Returns this event with a caller. Such an event is fsynced. */
    public Event by(final Caller givenBy)
    {
        return new Event(timeMs, node, kind, markets, what, cause, durationNs, givenBy);
    }

    /** UTC, to the millisecond. */
    public String time()
    {
        return TIME.format(Instant.ofEpochMilli(timeMs));
    }

    /** Whether it says the same, of whichever markets and time. */
    boolean isLike(final Event other)
    {
        return kind.equals(other.kind) && what.equals(other.what) && cause.equals(other.cause);
    }

    /** On one line. */
    public String json()
    {
        final JsonLine line = new JsonLine();
        line.text("time", time());
        line.text("node", node);
        line.text("kind", kind);
        line.texts("markets", markets);
        line.text("what", what);
        line.text("cause", cause);
        line.number("durationNs", durationNs);
        if (null != caller)
        {
            if (caller.user().isEmpty())
            {
                line.absent("user");
            }
            else
            {
                line.text("user", caller.user());
            }

            putId(line, "uid", caller.uid());
            putId(line, "pid", caller.pid());
        }

        return line.take();
    }

    private static void putId(final JsonLine line, final String name, final long id)
    {
        if (Caller.NO_ID == id)
        {
            line.absent(name);
        }
        else
        {
            line.number(name, id);
        }
    }

    /** Null for a line that is none, as one that a crash has torn. */
    static Event parse(final String line)
    {
        try
        {
            final JsonObject json = JsonParser.parseString(line).getAsJsonObject();

            return new Event(
                Instant.parse(json.get("time").getAsString()).toEpochMilli(), json.get("node").getAsString(),
                json.get("kind").getAsString(),
                json.getAsJsonArray("markets").asList().stream().map(JsonElement::getAsString).toList(),
                json.get("what").getAsString(), json.get("cause").getAsString(), json.get("durationNs").getAsLong(),
                json.has("user") ? callerIn(json) : null);
        }
        catch (final RuntimeException ex)
        {
            return null;
        }
    }

    private static Caller callerIn(final JsonObject json)
    {
        final JsonElement user = json.get("user");

        return new Caller(user.isJsonNull() ? "" : user.getAsString(), idIn(json.get("uid")), idIn(json.get("pid")));
    }

    private static long idIn(final JsonElement id)
    {
        return id.isJsonNull() ? Caller.NO_ID : id.getAsLong();
    }
}
