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
    void shouldMeasureWhatTheMachineGetsByDefault()
    {
        final String profile = DriverProfile.ofMachine().profileName();
        assertEquals(profile, parsed().profile());
        assertEquals(List.of("belay.driver.profile=" + profile), parsed().nodeOptions());
    }

    @Test
    void shouldHaveFrugalNodesBesideAFrugalDriver()
    {
        assertEquals(
            List.of("belay.threading=DEDICATED", "belay.driver.profile=frugal"),
            parsed("--profile", "frugal", "--node-option", "belay.threading=DEDICATED").nodeOptions());
    }
}
