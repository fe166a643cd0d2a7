package io.belay.crash;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.belay.fixture.Cluster;
import io.belay.fixture.Service;
import io.belay.fixture.Services;

/** Stalls the disks and shifts the wall clocks of {@link Services}, with the library that the crash harness preloads. */
final class SystemCallFaults
{
    private final Map<Service, FaultControl> controls = new HashMap<>();
    private final Services services;

    /** Applies to the later starts of the services that the cluster has now. Skips the test if there is no C compiler. */
    SystemCallFaults(final Cluster cluster) throws IOException
    {
        assumeTrue(null == FaultLibrary.whyNot(), () -> "disk and clock faults cannot be injected: " + FaultLibrary.whyNot());
        services = cluster.services();
        final FaultLibrary library = FaultLibrary.compile(cluster.directory());
        for (final Service service : services.all())
        {
            final FaultControl control = FaultControl.create(cluster.directory().resolve(service.name() + ".control"));
            controls.put(service.withEnvironment(library.environment(control, true)), cluster.closeLater(control));
        }
    }

    /** Blocks every fsync until {@link #heal}. */
    void stallDisk(final Service service) throws IOException
    {
        controlOf(service).disk(FaultControl.Mode.HOLD, 0);
    }

    void shiftClock(final Service service, final Duration offset) throws IOException
    {
        controlOf(service).clockOffsetNs(offset.toNanos());
    }

    /** Starts the services of a machine whose clock is wrong from the beginning. */
    void startWithShiftedClock(final List<Service> machine, final Duration offset) throws IOException
    {
        machine.forEach((service) -> controls.get(service).clockOffsetNs(offset.toNanos()));
        machine.forEach(Service::start);
        for (final Service service : machine)
        {
            controlOf(service);
        }
    }

    /** The dynamic linker ignores a library that it cannot load, for example from a file system mounted with noexec. */
    private FaultControl controlOf(final Service service) throws IOException
    {
        services.await(service.name() + " is not running", service::hasOutput);
        assumeTrue(Files.readString(Path.of("/proc/" + service.pid() + "/maps")).contains(service.name() + ".control"),
            () -> "the fault library could not be preloaded into " + service.name());

        return controls.get(service);
    }

    void heal()
    {
        for (final FaultControl control : controls.values())
        {
            control.disk(FaultControl.Mode.HEALTHY, 0);
            control.clockOffsetNs(0);
        }
    }
}
