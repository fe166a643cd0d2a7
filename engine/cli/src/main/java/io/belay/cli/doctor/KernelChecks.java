package io.belay.cli.doctor;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.belay.driver.Check;
import io.belay.driver.DriverProfile;

/**
 * Checks kernel tuning. Settings that only reduce tail latency are required only by the driver profiles that are tuned for speed.
 */
final class KernelChecks
{
    private static final String CPUS = "/sys/devices/system/cpu";
    private static final String GOVERNOR = "/cpufreq/scaling_governor";
    private static final String CLOCK = "/sys/devices/system/clocksource/clocksource0/";
    private static final String HUGE_PAGES = "/sys/kernel/mm/transparent_hugepage/enabled";
    /** Clock sources that need a system call for each read, or have a coarse resolution. */
    private static final Set<String> SLOW_CLOCKS = Set.of("hpet", "acpi_pm", "xen", "pit", "jiffies", "refined-jiffies");
    private static final List<String> TIME_DAEMONS = List.of("chronyd", "ntpd", "phc2sys", "ptp4l");
    private static final int SWAPPINESS_MAX = 10;
    private static final String ANY = "any";

    private final SystemFiles files;
    private final boolean isTunedForSpeed;

    KernelChecks(final SystemFiles files, final DriverProfile profile)
    {
        this.files = files;
        isTunedForSpeed = !profile.isLenient();
    }

    List<Check> all()
    {
        return List.of(governor(), clockSource(), timeSync(), hugePages(), swappiness());
    }

    private Check governor()
    {
        final String expected = isTunedForSpeed ? "performance" : ANY;
        final String governors = files.list(CPUS, "cpu\\d+").stream()
            .flatMap((cpu) -> files.text(CPUS + "/" + cpu + GOVERNOR).stream()).distinct().collect(Collectors.joining(", "));
        if (governors.isEmpty())
        {
            return Check.unknown("governor", expected, "no CPU frequency governor is visible; in a virtual machine, the host " +
                "controls the frequency");
        }

        final Check check = Check.of("governor", governors, expected);

        return !isTunedForSpeed || expected.equals(governors) ? check : check
            .warning("a core running at a reduced frequency adds latency", "cpupower frequency-set -g performance")
            .withFixCommand("sh", "-c", "echo performance | tee " + CPUS + "/cpu[0-9]*" + GOVERNOR);
    }

    private Check clockSource()
    {
        final String expected = "tsc, or as fast";
        final String source = files.text(CLOCK + "current_clocksource").orElse("");
        if (source.isEmpty())
        {
            return Check.unknown("clock source", expected, CLOCK + " cannot be read");
        }

        final Check check = Check.of("clock source", source, expected);
        if (!SLOW_CLOCKS.contains(source))
        {
            return check;
        }

        final String reason = "each append reads the clock, and " + source + " is slow to read";
        final String command = "echo tsc > " + CLOCK + "current_clocksource";

        return files.find(CLOCK + "available_clocksource", "(?:^| )(tsc)(?: |$)").isPresent() ?
            check.warning(reason, command).withFixCommand("sh", "-c", command) :
            check.warning(reason, "the kernel does not offer tsc; run 'dmesg | grep -i tsc' to see why");
    }

    /** Checks for a time synchronisation service, because Java cannot ask the kernel whether the clock is synchronised. */
    private Check timeSync()
    {
        final String expected = "NTP or PTP";
        final Set<String> running = files.list("/proc", "\\d+").stream()
            .flatMap((pid) -> files.text("/proc/" + pid + "/comm").stream()).collect(Collectors.toSet());
        final Optional<String> daemon = TIME_DAEMONS.stream().filter(running::contains).findFirst();
        if (daemon.isPresent() || files.exists("/run/systemd/timesync/synchronized"))
        {
            return Check.of("time sync", daemon.map((name) -> name + " runs").orElse("by systemd"), expected);
        }

        if (!files.isRunBySystemd() || !running.contains("systemd"))
        {
            return Check.unknown("time sync", expected, "no time synchronisation service is visible, which is normal in a " +
                "container");
        }

        final String reason = "timestamps will drift, and encrypted links reject a machine whose clock is off by 5 minutes";

        return running.contains("systemd-timesyn") ?
            Check.of("time sync", "not synchronised", expected).warning(reason, "run 'timedatectl timesync-status' to see why") :
            Check.of("time sync", "none", expected).warning(reason, "timedatectl set-ntp true, or install chrony")
                .withFixCommand("timedatectl", "set-ntp", "true");
    }

    private Check hugePages()
    {
        final String expected = isTunedForSpeed ? "madvise or never" : ANY;
        final String mode = files.find(HUGE_PAGES, "\\[(\\w+)]").orElse("");
        if (mode.isEmpty())
        {
            return Check.unknown("huge pages", expected, HUGE_PAGES + " cannot be read");
        }

        final Check check = Check.of("huge pages", mode, expected);
        final String command = "echo madvise > " + HUGE_PAGES;

        return !isTunedForSpeed || !"always".equals(mode) ? check :
            check.warning("threads stall while the kernel assembles a transparent huge page", command)
                .withFixCommand("sh", "-c", command);
    }

    private Check swappiness()
    {
        final String expected = SWAPPINESS_MAX + " or less, or no swap";
        final Optional<String> value = files.find("/proc/sys/vm/swappiness", "^(\\d{1,9})$");
        if (value.isEmpty())
        {
            return Check.unknown("swappiness", expected, "/proc/sys/vm/swappiness cannot be read");
        }

        final boolean hasNoSwap = files.find("/proc/meminfo", "^SwapTotal: +(0) kB").isPresent();
        final Check check = Check.of("swappiness", value.get() + (hasNoSwap ? ", no swap" : ""), expected);
        final String setting = "vm.swappiness=" + SWAPPINESS_MAX;

        return hasNoSwap || Integer.parseInt(value.get()) <= SWAPPINESS_MAX ? check : check
            .warning("an append may have to wait for swapped-out shared memory to be read from disk", "sysctl -w " + setting)
            .withFixCommand("sysctl", "-w", setting);
    }
}
