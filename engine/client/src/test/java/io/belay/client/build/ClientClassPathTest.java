package io.belay.client.build;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

/** Applications embed the client, so its dependencies must stay minimal. */
class ClientClassPathTest
{
    @Test
    void shouldDependOnNeitherChronicleNorJournal()
    {
        final List<String> found = new ArrayList<>();
        for (final String name : List.of(
            "net/openhft/chronicle/queue/ChronicleQueue.class",
            "net/openhft/chronicle/bytes/Bytes.class",
            "net/openhft/chronicle/core/Jvm.class",
            "com/sun/jna/Native.class",
            "io/aeron/cluster/ConsensusModule.class", // Part of aeron-all, which would hide its Agrona from Maven.
            "io/belay/journal/Journal.class",
            "io/belay/replication/package-info.class",
            "io/belay/node/package-info.class",
            "uk/co/real_logic/sbe/SbeTool.class"))
        {
            if (ClassLoader.getSystemResource(name) != null)
            {
                found.add(name);
            }
        }

        assertEquals(List.of(), found);
    }

    @Test
    void shouldIncludeRequiredDependencies()
    {
        assertNotNull(ClassLoader.getSystemResource("io/aeron/Aeron.class"));
        assertNotNull(ClassLoader.getSystemResource("io/belay/wire/Entry.class"));
    }
}
