package io.belay.journal;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertNotNull;

class JournalDependenciesTest
{
    @Test
    void shouldProvidePicocliAsEarlierReleasesDid()
    {
        assertNotNull(ClassLoader.getSystemResource("picocli/CommandLine.class"));
    }
}
