package io.belay.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.belay.driver.Check;
import io.belay.driver.DriverProfile;
import io.belay.journal.JournalConfig;
import io.belay.journal.WriteMode;
import io.belay.journal.probe.SyncTimes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MachineChecksTest
{
    private static final String CLOCK = "/sys/devices/system/clocksource/clocksource0/";
    private static final String LIMITS = "Max open files            %s                 524288               files\n" +
        "Max locked memory         8388608              8388608              bytes";
    private static final long MS = 1_000_000;
    private static final long MIB = 1 << 20;

    @TempDir
    private Path root;
    private FakeMachine machine;
    private DriverProfile profile = DriverProfile.DEV;
    private long pid = -1;

    @BeforeEach
    void begin()
    {
        machine = new FakeMachine(root);
    }

    private List<Check> all()
    {
        final SystemFiles files = new SystemFiles(root);

        return Stream.of(new KernelChecks(files, profile).all(), new ProcessChecks(files, profile, pid).all())
            .flatMap(List::stream).toList();
    }

    private Check assertRow(final String name, final String expected)
    {
        final Check check = all().stream().filter((each) -> each.name().equals(name)).findFirst().orElseThrow();
        assertEquals(expected, check.actual() + ": " + check.result());

        return check;
    }

    @Test
    void shouldReportUnknownForMissingOrUnreadableValues()
    {
        profile = DriverProfile.LOW_LATENCY;
        machine.with("/proc/sys/vm/swappiness", "much").with("/proc/self/limits", "Max open files many");

        assertEquals(List.of(Check.Result.UNKNOWN), all().stream().map(Check::result).distinct().toList());
    }

    @Test
    void shouldRequireGovernorAndHugePagesOnlyForPerformanceProfiles()
    {
        machine.with("/sys/devices/system/cpu/cpu0/cpufreq/scaling_governor", "performance")
            .with("/sys/devices/system/cpu/cpu1/cpufreq/scaling_governor", "powersave")
            .with("/sys/kernel/mm/transparent_hugepage/enabled", "[always] madvise never");
        assertRow("governor", "performance, powersave: ok");
        assertRow("huge pages", "always: ok");

        profile = DriverProfile.LOW_LATENCY;
        assertRow("governor", "performance, powersave: warning");
        assertRow("huge pages", "always: warning");

        machine.with("/sys/devices/system/cpu/cpu1/cpufreq/scaling_governor", "performance")
            .with("/sys/kernel/mm/transparent_hugepage/enabled", "always [madvise] never");
        assertRow("governor", "performance: ok");
        assertRow("huge pages", "madvise: ok");
    }

    @Test
    void shouldRecommendOnlyAvailableClockSource()
    {
        machine.with(CLOCK + "current_clocksource", "hpet").with(CLOCK + "available_clocksource", "tsc-early hpet");
        assertEquals(0, assertRow("clock source", "hpet: warning").commands().size());

        machine.with(CLOCK + "available_clocksource", "hpet tsc ");
        assertEquals(1, assertRow("clock source", "hpet: warning").commands().size());

        machine.with(CLOCK + "current_clocksource", "kvm-clock");
        assertRow("clock source", "kvm-clock: ok");
    }

    @Test
    void shouldDetectTimeSynchronizationService()
    {
        machine.with("/run/systemd/system/any", "").with("/proc/1/comm", "systemd");
        assertRow("time sync", "none: warning");

        machine.with("/proc/300/comm", "systemd-timesyn");
        assertRow("time sync", "not synchronised: warning");

        machine.with("/run/systemd/timesync/synchronized", "");
        assertRow("time sync", "by systemd: ok");

        machine.with("/proc/300/comm", "chronyd");
        assertRow("time sync", "chronyd runs: ok");
    }

    @Test
    void shouldCheckSwappinessOnlyWithSwap()
    {
        machine.with("/proc/sys/vm/swappiness", "60").with("/proc/meminfo", "MemTotal: 9 kB\nSwapTotal:       1000 kB");
        assertRow("swappiness", "60: warning");

        machine.with("/proc/meminfo", "MemTotal: 9 kB\nSwapTotal:             0 kB");
        assertRow("swappiness", "60, no swap: ok");
    }

    @Test
    void shouldFindLowestCpuLimitInCgroupHierarchy()
    {
        machine.with("/proc/self/cgroup", "0::/a.slice/b").with("/sys/fs/cgroup/a.slice/b/cpu.max", "max 100000");
        assertRow("processor limit", "none: ok");

        machine.with("/sys/fs/cgroup/a.slice/cpu.max", "150000 100000").with("/sys/fs/cgroup/cpu.max", "400000 100000");
        assertRow("processor limit", "1.5 cores: warning");

        profile = DriverProfile.FRUGAL;
        assertRow("processor limit", "1.5 cores: ok");

        machine.with("/proc/self/cgroup", "2:cpu,cpuacct:/pod\n1:cpuset:/other")
            .with("/sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1").with("/sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000")
            .with("/sys/fs/cgroup/cpu/pod/cpu.cfs_quota_us", "50000").with("/sys/fs/cgroup/cpu/pod/cpu.cfs_period_us", "100000");
        assertRow("processor limit", "0.5 cores: ok");
    }

    @Test
    void shouldReadTheLimitsOfANodeThatRuns()
    {
        machine.with("/proc/self/limits", LIMITS.formatted("1024")).with("/proc/77/limits", LIMITS.formatted("unlimited"));
        assertRow("open files", "1024: warning");
        assertRow("memory lock", "8 MiB: ok");

        pid = 77;
        assertRow("open files", "unlimited: ok");
    }

    @Test
    void shouldWarnOfRemoveIpcOnlyForAffectedUsers()
    {
        machine.with("/run/systemd/system/any", "").with("/proc/self/status", "Name:\tjava\nUid:\t1000\t1000")
            .with("/etc/passwd", "belay:x:110:1000::/:/bin/false\nann:x:1000:1000::/:/bin/sh")
            .with("/etc/systemd/logind.conf", "[Login]\n#RemoveIPC=no");
        assertEquals("loginctl enable-linger ann", assertRow("RemoveIPC", "yes: warning").fix());

        machine.with("/var/lib/systemd/linger/ann", "");
        assertRow("RemoveIPC", "yes, user lingers: ok");

        machine.with("/proc/self/status", "Uid:\t110\t110");
        assertRow("RemoveIPC", "yes, system user: ok");

        machine.with("/etc/systemd/logind.conf", "RemoveIPC=yes").with("/usr/lib/systemd/logind.conf.d/a.conf", "RemoveIPC=no");
        assertRow("RemoveIPC", "no: ok");
    }

    @Test
    void shouldNameTheFlagsThatJavaLacks()
    {
        assertEquals(Check.Result.OK, JavaChecks.opens().result(), "tests run with the flags of the product");

        final Check check = JavaChecks.opens((name) -> !name.equals("sun.nio.ch"));
        assertEquals(Check.Result.FAILURE, check.result());
        assertTrue(check.fix().endsWith("start java with --add-opens=java.base/sun.nio.ch=ALL-UNNAMED"), check.fix());
    }

    @Test
    void shouldRecommendFrugalProfileOnFewCpus()
    {
        assertEquals(Check.Result.WARNING, Doctor.profile(DriverProfile.DEV, 3).result());
        assertEquals(Check.Result.OK, Doctor.profile(DriverProfile.DEV, 4).result());
        assertEquals(Check.Result.OK, Doctor.profile(DriverProfile.FRUGAL, 1).result());
    }

    @Test
    void shouldFindTheDeepestAndLatestMount()
    {
        machine.with("/proc/self/mountinfo", """
            40 32 8:1 / /fast\\040disk rw - ext4 /dev/sda1 rw
            41 40 8:2 / /fast\\040disk rw,noatime master:1 shared:2 - xfs /dev/sda2 rw,discard
            32 2 254:0 / / rw - overlay overlay rw""");

        assertEquals(
            new Mount("8:2", Path.of("/fast disk"), "xfs", List.of("rw", "noatime", "rw", "discard")),
            Mount.of(new SystemFiles(root), Path.of("/fast disk/alpha")).orElseThrow());
        assertEquals("overlay", Mount.of(new SystemFiles(root), Path.of("/fast disks")).orElseThrow().type());
    }

    @Test
    void shouldCompareFreeSpaceWithRetentionOfAllJournalsOnDisk()
    {
        final DiskChecks disks = new DiskChecks(new SystemFiles(root), null);
        final JournalConfig journal = JournalConfig.of(root.resolve("journal")).withRetention(1000 * MIB, 0);

        assertEquals(Check.Result.FAILURE, disks.freeSpace(journal, 0, 79 * MIB, "small").result());
        assertEquals(Check.Result.WARNING, disks.freeSpace(journal, Long.MAX_VALUE, 2000 * MIB, "boundless").result());

        final Check first = disks.freeSpace(journal, 100 * MIB, 2000 * MIB, "shared");
        assertEquals("1244 MiB: ok", first.expected() + ": " + first.result());
        final Check second = disks.freeSpace(journal, 0, 2000 * MIB, "shared");
        assertEquals("2388 MiB: warning", second.expected() + ": " + second.result());

        machine.with("/journal/held", "x".repeat((1 << 20) - 1));
        assertEquals("1143 MiB", disks.freeSpace(journal, 0, 2000 * MIB, "other").expected());
    }

    @Test
    void shouldRateFsyncLatencyByProfileAndDiskTimeout()
    {
        assertEquals("[warning, ok, ok, failure]", judge(DriverProfile.DEV, new SyncTimes(9, MS, 3 * MS, 2000 * MS, 0)));
        assertEquals("[ok, ok, ok, warning]", judge(DriverProfile.DEV, new SyncTimes(9, MS, 3 * MS, 401 * MS, 4096)));
        assertEquals(
            "[ok, warning, warning, ok]", judge(DriverProfile.LOW_LATENCY, new SyncTimes(9, MS, 3 * MS, 400 * MS, 4096)));
    }

    private static String judge(final DriverProfile profile, final SyncTimes times)
    {
        return new FsyncChecks(profile, 1, null).evaluate(times, WriteMode.DIRECT, 2000 * MS).stream().map(Check::result).toList()
            .toString();
    }
}
