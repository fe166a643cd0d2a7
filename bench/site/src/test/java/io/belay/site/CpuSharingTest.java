package io.belay.site;

import org.junit.jupiter.api.Test;

import java.util.OptionalInt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CpuSharingTest
{
    private static final String JAVA = "/usr/bin/java";

    @Test
    void shouldWaitUntilAProcessShowsItsCommandLine()
    {
        assertEquals(OptionalInt.empty(), CpuSharing.sessionNice("/usr/bin/dash", "sh /opt/belay/bin/belay node"));
        assertEquals(OptionalInt.empty(), CpuSharing.sessionNice(JAVA, ""));
    }

    @Test
    void shouldGiveANodeALargerShareThanTheOtherServices()
    {
        assertTrue(niceOf("node belay.properties") < niceOf("kv serve"));
        assertTrue(niceOf("kv serve") < niceOf("metrics"));
    }

    private static int niceOf(final String arguments)
    {
        return CpuSharing.sessionNice(JAVA, JAVA + " -jar /opt/belay/belay.jar " + arguments).orElseThrow();
    }
}
