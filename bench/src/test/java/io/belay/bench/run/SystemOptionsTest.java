package io.belay.bench.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;

import io.belay.driver.DriverProfile;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class SystemOptionsTest
{
    private static SystemOptions parsed(final String... args)
    {
        return CommandLine.populateCommand(new SystemOptions(), args);
    }

    @Test
    void shouldMeasureDefaultProfileOfMachine()
    {
        final String profile = DriverProfile.ofMachine().profileName();
        assertEquals(profile, parsed().profile());
        assertEquals(List.of("belay.driver.profile=" + profile), parsed().nodeOptions());
    }

    @Test
    void shouldRecommendEmbeddedDriverOnlyWhenFrugalUnlessOverridden()
    {
        assertEquals(List.of("belay.driver.profile=dev"), advised("--profile", "dev"));
        assertEquals(List.of("belay.driver.embedded=true", "belay.driver.profile=frugal"), advised("--profile", "frugal"));
        assertEquals(List.of("belay.driver.embedded=false", "belay.driver.profile=frugal"),
            advised("--profile", "frugal", "--node-option", "belay.driver.embedded=false"));
    }

    private static List<String> advised(final String... args)
    {
        return parsed(args).settings("wait", 1).advised().nodeLines();
    }

    @Test
    void shouldUseFrugalNodesWithFrugalDriver()
    {
        assertEquals(
            List.of("belay.threading=DEDICATED", "belay.driver.profile=frugal"),
            parsed("--profile", "frugal", "--node-option", "belay.threading=DEDICATED").nodeOptions());
    }
}
