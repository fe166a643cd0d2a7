package io.belay.cli.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.belay.support.text.JsonLine;
import org.junit.jupiter.api.Test;

class ReportedReplicasTest
{
    private static String copy(final String json)
    {
        final JsonLine line = new JsonLine();
        ReportedReplicas.write(json, line);

        return line.take();
    }

    @Test
    void shouldCopyAListAndAddNothingWithoutOne()
    {
        final String json = "{\"stateMachineReplicas\":[{\"replica\":\"M@a\",\"txid\":9007199254740993,\"lagNs\":null}]}";

        assertEquals(json, copy(json));
        assertEquals("{}", copy("{}"));
    }

    @Test
    void shouldShowAMalformedListAsUnknown()
    {
        for (final String json : List.of("", "{", "[]", "{\"stateMachineReplicas\":1}", "{\"stateMachineReplicas\":[[]]}"))
        {
            assertTrue(copy(json).contains("\"role\":\"UNKNOWN\",\"healthy\":false"), json);
        }
    }
}
