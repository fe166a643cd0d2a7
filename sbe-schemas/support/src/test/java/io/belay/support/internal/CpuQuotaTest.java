package io.belay.support.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

class CpuQuotaTest
{
    @TempDir
    private Path root;
    private final CpuQuota quota = new CpuQuota("/proc/self", (file, regex) -> CpuQuota.find(root + file, regex));

    @Test
    void shouldFindNoQuotaWithoutControlGroupsOrLimits() throws IOException
    {
        assertEquals(Optional.empty(), quota.cores());

        write("proc/self/cgroup", "3:cpu,cpuacct:/\n0::/\n");
        write("sys/fs/cgroup/cpu.max", "max 100000\n");
        write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1\n");
        assertEquals(Optional.empty(), quota.cores());
    }

    @Test
    void shouldFindTheLowestQuotaOfTheGroupAndItsAncestors() throws IOException
    {
        write("proc/self/cgroup", "0::/pod/container\n");
        write("sys/fs/cgroup/pod/cpu.max", "150000 100000\n");
        write("sys/fs/cgroup/pod/container/cpu.max", "400000 100000\n");

        assertEquals(Optional.of(1.5), quota.cores());
    }

    private void write(final String name, final String text) throws IOException
    {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), text);
    }
}
