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
 * One line of a node's event log.
 *
 * @param timeMs     the time of the event by the node's wall clock, in milliseconds since the Unix epoch.
 * @param node       the name of the node on which the event occurred.
 * @param kind       the {@linkplain Kind#storedName() stored name} of a {@link Kind}, or a kind from a later version.
 * @param markets    the markets that the event affected; empty if it concerns the whole node.
 * @param what       a description for operators.
 * @param cause      the cause, for operators; empty if it is unknown.
 * @param durationNs the duration of the period that ended with the event (see {@link Kind}), or 0 if there is none. For several
 *                   markets, this is the longest duration.
 * @param caller     the caller of an operator command; null for other kinds, and in lines written by earlier versions.
 */
public record Event(
    long timeMs, String node, String kind, List<String> markets, String what, String cause, long durationNs, Caller caller)
{
    /** The kinds of event. */
    public enum Kind
    {
        /** The node started. The duration is the time since it was last active. */
        START,
        /** The node stopped. The duration is its uptime. */
        STOP,
        /** The node failed to start. */
        REFUSED,
        /** An operator command was received, and has not started yet. */
        REQUEST,
        /** An operator command finished. The duration is its execution time. */
        COMMAND,
        /** The node became the owner of markets. The duration is the time until they accepted appends. */
        OWNER,
        /** The node took over automatically from an unresponsive owner. The duration includes the failover timeout. */
        FAILOVER,
        /** The node stopped owning markets. The duration is the time for which it owned them. */
        STEPPED_DOWN,
        /** The markets began to run degraded, at W=1. The duration is the time for which they accepted no appends. */
        ONE_DISK,
        /** The markets returned to W=2. The duration is the time that they spent at W=1. */
        TWO_DISKS,
        /** The markets stopped accepting appends because their standby is unavailable. */
        PAUSED,
        /** The markets accept appends again. The duration is the length of the pause. */
        RESUMED,
        /** A journal file or a snapshot was found to be corrupt, unreadable or missing. */
        DAMAGED,
        /** A damaged file was repaired, replaced or deleted. The duration is the time since the damage was found. */
        REPAIRED,
        /** The timestamps ceased to follow the wall clock, or follow it again. The duration is the time in between. */
        CLOCK,
        /** Another node has become the standby of markets with followers. The duration is the last pause of their appends. */
        SWAP,
        /** The state of a follower has changed. If it has caught up, the duration is that of its problem. */
        FOLLOWER,
        /** The running node has added markets, after a command or a reload. */
        CREATED,
        /** The node has learnt that markets are closed. */
        CLOSED,
        /** The node has deleted markets. */
        DELETED;

        /** Returns the name under which this kind is stored and printed. */
        public String storedName()
        {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private static final DateTimeFormatter TIME = new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    /** Creates an event with the current time. */
    public static Event of(
        final String node,
        final Kind kind,
        final List<String> markets,
        final String what,
        final String cause,
        final long durationNs)
    {
        return new Event(System.currentTimeMillis(), node, kind.storedName(), markets, what, cause, durationNs, null);
    }

    /** Returns this event with a caller. Such an event is fsynced. */
    public Event withCaller(final Caller newCaller)
    {
        return new Event(timeMs, node, kind, markets, what, cause, durationNs, newCaller);
    }

    /** Returns the time in ISO 8601 format, in UTC and with milliseconds. */
    public String time()
    {
        return TIME.format(Instant.ofEpochMilli(timeMs));
    }

    /** Returns whether the other event has the same kind, description and cause, regardless of markets and time. */
    boolean hasSameText(final Event other)
    {
        return kind.equals(other.kind) && what.equals(other.what) && cause.equals(other.cause);
    }

    /** Returns the event as a single line of JSON. */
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

    /** Parses a line. Returns null if the line is malformed, for example because a crash truncated it. */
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
