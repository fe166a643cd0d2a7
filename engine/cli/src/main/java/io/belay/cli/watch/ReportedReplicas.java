package io.belay.cli.watch;

import java.util.List;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.belay.node.status.ObservedReplica;
import io.belay.support.text.JsonLine;

/** Reads the list of state machine replicas in a node's report, for the text and the JSON of the cluster. */
public final class ReportedReplicas
{
    private static final String MALFORMED = "the node has sent a malformed list";

    /**
     * The most important values of a replica.
     *
     * @param name    the replica's name.
     * @param role    its role.
     * @param txid    the last txid that it has applied, or a question mark.
     * @param problem its problem, or an empty string.
     * @param isRequired whether its node expects it to run.
     */
    public record Row(String name, String role, String txid, String problem, boolean isRequired)
    {
    }

    private ReportedReplicas()
    {
    }

    /** The text comes from another process, so it is parsed and written again. A malformed list becomes one unknown replica. */
    static void write(final String json, final JsonLine line)
    {
        final JsonElement list = listIn(json);
        if (isWellFormed(list))
        {
            line.nested(ObservedReplica.JSON_KEY, list.toString());
        }
        else if (null != list)
        {
            ObservedReplica.writeAll(List.of(ObservedReplica.unknown("", "?", MALFORMED)), line);
        }
    }

    /**
     * Returns the replicas of a report. A malformed list becomes one unknown replica.
     *
     * @param json the text that the node has sent.
     * @return one row for each replica.
     */
    public static List<Row> rows(final String json)
    {
        final JsonElement list = listIn(json);
        if (isWellFormed(list))
        {
            return list.getAsJsonArray().asList().stream().map(JsonElement::getAsJsonObject).map((replica) -> new Row(
                text(replica, "replica", "?"), text(replica, "role", "UNKNOWN"), text(replica, "txid", "?"),
                text(replica, "problem", ""), Boolean.parseBoolean(text(replica, "required", "")))).toList();
        }

        return null == list ? List.of() : List.of(new Row("?", "UNKNOWN", "?", MALFORMED, false));
    }

    private static String text(final JsonObject object, final String key, final String fallback)
    {
        return object.get(key) instanceof JsonPrimitive value ? value.getAsString() : fallback;
    }

    /** Returns null if the node has no replicas, and something other than an array if the text is malformed. */
    private static JsonElement listIn(final String json)
    {
        try
        {
            return JsonParser.parseString(json) instanceof JsonObject all ? all.get(ObservedReplica.JSON_KEY) : new JsonObject();
        }
        catch (final JsonParseException ex)
        {
            return new JsonObject();
        }
    }

    private static boolean isWellFormed(final JsonElement list)
    {
        return list instanceof JsonArray replicas && replicas.asList().stream().allMatch(ReportedReplicas::isFlatObject);
    }

    private static boolean isFlatObject(final JsonElement element)
    {
        return element instanceof JsonObject object &&
            object.asMap().values().stream().allMatch((value) -> value.isJsonPrimitive() || value.isJsonNull());
    }
}
