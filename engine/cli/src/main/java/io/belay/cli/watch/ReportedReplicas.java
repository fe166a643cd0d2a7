package io.belay.cli.watch;

import java.util.List;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.belay.node.status.ObservedReplica;
import io.belay.support.text.JsonLine;

/** Copies the list of state machine replicas from a node's report to the JSON of the cluster. */
final class ReportedReplicas
{
    private ReportedReplicas()
    {
    }

    /** The text comes from another process, so it is parsed and written again. A malformed list becomes one unknown replica. */
    static void write(final String json, final JsonLine line)
    {
        final JsonElement list = listIn(json);
        if (list instanceof JsonArray replicas && replicas.asList().stream().allMatch(ReportedReplicas::isFlatObject))
        {
            line.nested(ObservedReplica.JSON_KEY, replicas.toString());
        }
        else if (null != list)
        {
            ObservedReplica.writeAll(List.of(ObservedReplica.unknown("", "?", "the node has sent a malformed list")), line);
        }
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

    private static boolean isFlatObject(final JsonElement element)
    {
        return element instanceof JsonObject object &&
            object.asMap().values().stream().allMatch((value) -> value.isJsonPrimitive() || value.isJsonNull());
    }
}
