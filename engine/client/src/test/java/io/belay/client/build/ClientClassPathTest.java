package io.belay.client.build;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
            "picocli/CommandLine.class",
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

    /** Each class must come from its own artifact, because aeron-all would hide its copy of Agrona from Maven. */
    @ParameterizedTest
    @CsvSource({
        "org/agrona/DirectBuffer.class, agrona",
        "io/aeron/driver/MediaDriver.class, aeron-driver",
        "io/aeron/archive/client/AeronArchive.class, aeron-archive",
        "io/aeron/cluster/ConsensusModule.class, aeron-cluster"})
    void shouldProvideOneCopyOfEachPartOfAeron(final String name, final String artifact) throws IOException
    {
        final List<URL> copies = Collections.list(ClassLoader.getSystemResources(name));

        assertEquals(1, copies.size(), copies::toString);
        assertTrue(copies.get(0).getPath().contains("/" + artifact + "-"), copies::toString);
    }
}
