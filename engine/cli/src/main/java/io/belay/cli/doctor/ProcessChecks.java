package io.belay.cli.doctor;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.belay.driver.Check;
import io.belay.driver.DriverProfile;
import io.belay.support.internal.CpuQuota;

/**
 * Checks the resource limits of a running node. If no node is running, checks those of this process, which may differ from the
 * limits of a service.
 */
final class ProcessChecks
{
    private static final String UNLIMITED = "unlimited";
    private static final long OPEN_FILES_MIN = 4096;
    private static final long SYSTEM_UID_MAX = 999;

    private final SystemFiles files;
    private final DriverProfile profile;
    private final String process;
    private final String processDescription;

    /**
     * Creates the checks for one process.
     *
     * @param pid the process id of a running node, or 0 or less if there is none.
     */
    ProcessChecks(final SystemFiles files, final DriverProfile profile, final long pid)
    {
        this.files = files;
        this.profile = profile;
        final boolean isNodeProcess = pid > 0 && files.exists("/proc/" + pid + "/limits");
        process = isNodeProcess ? "/proc/" + pid : "/proc/self";
        processDescription = isNodeProcess ? "the node with pid " + pid : "this command, like any node started the same way,";
    }

    List<Check> all()
    {
        return List.of(cpuLimit(), openFiles(), memoryLock(), removeIpc());
    }

    private Check cpuLimit()
    {
        final boolean isFrugal = DriverProfile.FRUGAL == profile;
        final String expected = isFrugal ? "any" : "none";
        if (!files.exists(process + "/cgroup") || !files.exists(CpuQuota.CGROUPS))
        {
            return Check.unknown("processor limit", expected, "control groups cannot be read");
        }

        final Optional<Double> cores = new CpuQuota(process, files::find).cores();
        final Check check = Check.of(
            "processor limit", cores.map((quotaInCores) -> String.format(Locale.ROOT, "%.1f cores", quotaInCores)).orElse("none"),
            expected);

        return isFrugal || cores.isEmpty() ? check : check.warning(
            processDescription + " has a CPU quota of " + check.actual() +
            ": busy-polling threads exhaust the quota, and then all threads are " +
                "throttled",
            "set belay.driver.profile=frugal, or replace the quota with dedicated cores (cpuset)");
    }

    private Optional<String> limit(final String name)
    {
        return files.find(process + "/limits", "^" + name + " +(\\d{1,18}|" + UNLIMITED + ") ");
    }

    private Check openFiles()
    {
        final String expected = OPEN_FILES_MIN + " or more";
        final String limit = limit("Max open files").orElse("");
        if (limit.isEmpty())
        {
            return Check.unknown("open files", expected, process + "/limits cannot be read");
        }

        final Check check = Check.of("open files", limit, expected);

        return UNLIMITED.equals(limit) || Long.parseLong(limit) >= OPEN_FILES_MIN ? check : check.warning(
            processDescription + " may open only " + limit + " files and sockets",
            "set LimitNOFILE=65536 for the service with 'systemctl edit', or raise nofile in /etc/security/limits.conf");
    }

    /**
     * Reports the locked memory limit. Belay locks no memory, but similar systems need the limit raised, so operators look for
     * this check.
     */
    private Check memoryLock()
    {
        final String expected = "any: none is locked";

        return limit("Max locked memory")
            .map((limit) ->
            Check.of("memory lock", UNLIMITED.equals(limit) ? limit : Check.size(Long.parseLong(limit)), expected))
            .orElse(Check.unknown("memory lock", expected, process + "/limits cannot be read"));
    }

    private Check removeIpc()
    {
        final String expected = "no, or user exempt";
        final String uid = files.find(process + "/status", "^Uid:\\s+(\\d{1,10})").orElse("");
        if (uid.isEmpty() || !files.isRunBySystemd())
        {
            return Check.unknown("RemoveIPC", expected, "systemd is not visible to this process");
        }

        final String user = files.find("/etc/passwd", "^([^:\\n]+):[^:\\n]*:" + uid + ":").orElse(uid);
        final String exemption = !isIpcRemoved() ? "no" : Long.parseLong(uid) <= SYSTEM_UID_MAX ? "yes, system user" :
            files.exists("/var/lib/systemd/linger/" + user) ? "yes, user lingers" : "";

        return !exemption.isEmpty() ? Check.of("RemoveIPC", exemption, expected) : Check.of("RemoveIPC", "yes", expected)
            .warning("systemd deletes the files of user " + user + " in /dev/shm at the last logout, which terminates that " +
                "user's media driver; the packaged services are not affected", "loginctl enable-linger " + user)
            .withFixCommand("loginctl", "enable-linger", "--", user);
    }

    /**
     * Returns the effective RemoveIPC setting. Reads the files in the order that logind does: the main file, then the drop-in
     * files by name.
     */
    private boolean isIpcRemoved()
    {
        final Map<String, String> byName = new TreeMap<>(Map.of("", "/etc/systemd/logind.conf"));
        for (final String prefix : List.of("/usr/lib", "/usr/local/lib", "/run", "/etc"))
        {
            final String directory = prefix + "/systemd/logind.conf.d";
            files.list(directory, ".+\\.conf").forEach((name) -> byName.put(name, directory + "/" + name));
        }

        return !byName.values().stream().flatMap((file) -> files.find(file, "^ *RemoveIPC *= *(\\w+)").stream())
            .reduce("yes", (earlier, later) -> later).matches("(?i)no?|f(alse)?|off|0");
    }
}
