package io.belay.bench.floor;

import io.belay.bench.load.ChildSpec;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverProfile;

/** Launches the media driver that a floor benchmark connects to. */
final class SpecDriver
{
    private SpecDriver()
    {
    }

    static BelayDriver launch(final ChildSpec spec)
    {
        return BelayDriver.launch(DriverConfig.of(DriverProfile.of(spec.options().get("profile")))
            .withDirectory(spec.aeron().toString()));
    }
}
