package io.belay.driver;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertNotNull;

class DriverDependenciesTest
{
    @Test
    void shouldProvidePicocliAsEarlierReleasesDid()
    {
        assertNotNull(ClassLoader.getSystemResource("picocli/CommandLine.class"));
    }
}
