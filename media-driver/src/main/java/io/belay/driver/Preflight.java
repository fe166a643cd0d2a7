package io.belay.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.aeron.CommonContext;
import io.aeron.driver.Configuration;
import io.aeron.driver.ThreadingMode;
import io.belay.support.api.PublicApi;
import io.belay.support.text.Spelling;

/**
 * Checks a driver's requirements against the machine before anything is started. Without these checks, a driver whose memory file
 * system fills up would crash with SIGBUS in the middle of a write, and a driver that busy-spins on too few cores would silently
 * be hundreds of times slower.
 */
@PublicApi
public final class Preflight
{
    /** The minimum number of log buffers in an owner's driver: appends, outcomes, WAL and acknowledgements. */
    private static final long LOGS_REQUIRED = 4;
    private static final long LOGS_ADVISED = 16;
    /** One core for the node's agents and one for the trading process, which must not compete with a spinning driver. */
    private static final int NON_SPINNING_CORES = 2;
    private static final long MIB = 1 << 20;
    private static final String SETTINGS_CHECK = "driver settings";
    private static final String SETTINGS_EXPECTED = "valid and effective";
    /** The directory settings that Belay's driver always uses, regardless of the configuration. */
    private static final Map<String, String> FIXED_VALUES = Map.of(
        Configuration.DIR_DELETE_ON_START_PROP_NAME, "true",
        Configuration.DIR_DELETE_ON_SHUTDOWN_PROP_NAME, "true",
        Configuration.DIR_WARN_IF_EXISTS_PROP_NAME, "false");
    private static final List<String> MEMORY_FILE_SYSTEMS = List.of("tmpfs", "ramfs");

    private final DriverConfig config;
    private final DriverRequirements requirements;
    private final Machine machine;
    private final List<Check> checks = new ArrayList<>();
    private DriverConfig adjustedConfig;

    private Preflight(final DriverConfig config, final DriverRequirements requirements, final Machine machine)
    {
        this.config = config;
        this.requirements = requirements;
        this.machine = machine;
        adjustedConfig = config;
    }

    /**
     * Returns the results of all launch checks, including those that pass. Does not start a driver.
     *
     * @throws DriverRefusedException if Aeron cannot parse the configuration.
     */
    public static List<Check> checks(final DriverConfig config, final Machine machine)
    {
        return List.copyOf(BelayDriver.preflight(config, machine).checks);
    }

    static Preflight check(final DriverConfig config, final DriverRequirements requirements, final Machine machine)
    {
        final Preflight preflight = new Preflight(config, requirements, machine);
        preflight.checkThreads();
        preflight.checkCores();
        preflight.checkSpace();
        preflight.checkFileSystem();
        preflight.checkSockets();
        preflight.checkTerms();
        preflight.checkKeys();
        if (preflight.checks.stream().noneMatch((check) -> SETTINGS_CHECK.equals(check.name())))
        {
            preflight.checks.add(Check.of(SETTINGS_CHECK, "valid", SETTINGS_EXPECTED));
        }

        return preflight;
    }

    /** Returns all warnings and failures. If the configuration is forced, failures are reported as warnings. */
    public List<Finding> findings()
    {
        return checks.stream().filter(Check::isProblem)
            .map((check) ->
            new Finding(Check.Result.FAILURE == check.result() && !config.isForced(), check.reason(), check.fix()))
            .toList();
    }

    /** Returns the configuration, with the values of a lenient profile reduced to the machine's limits. */
    public DriverConfig adjustedConfig()
    {
        return adjustedConfig;
    }

    private void checkThreads()
    {
        final Check check = Check.of("driver threads", requirements.mode().name(), "any but INVOKER");
        checks.add(requirements.mode() != ThreadingMode.INVOKER ? check : check.failure(
            "aeron.threading.mode=INVOKER gives the driver no thread, so no message would be delivered",
            "choose SHARED, SHARED_NETWORK or DEDICATED"));
    }

    private void checkCores()
    {
        final int spinning = requirements.spinningThreads().size();
        final int required = 0 == spinning ? 1 : spinning + NON_SPINNING_CORES;
        final int cores = machine.cores() + new DriverScheduling(config).reservedCpuCount(requirements.mode());
        final Check check = Check.of("cores", Integer.toString(cores), required + " or more");
        checks.add(cores >= required ? check : check.failure(
            "the driver's " + String.join(" and ", requirements.spinningThreads()) + " would busy-spin and occupy " +
                spinning + " of " + cores + " cores; the driver and its clients need " + required + ", and with fewer a round " +
                "trip of 10 µs takes 2 ms",
            "use --profile dev, an idle strategy that yields (io.belay.driver.YieldThenPark), or --force"));
    }

    private void checkSpace()
    {
        final long requiredBytes = requirements.fixedBytes() + LOGS_REQUIRED * requirements.logBytes();
        final long advisedBytes = requirements.fixedBytes() + LOGS_ADVISED * requirements.logBytes();
        Check check = Check.of("shared memory", Check.size(machine.freeBytes()) + " free", Check.size(advisedBytes));
        if (machine.freeBytes() < advisedBytes)
        {
            final boolean refused = machine.freeBytes() < requiredBytes;
            check = check.withResult(
                refused ? Check.Result.FAILURE : Check.Result.WARNING,
                mib(machine.freeBytes()) + " MiB are free on " + machine.mountPoint() + ", but " +
                    (refused ? "four streams need " + mib(requiredBytes) :
                        "sixteen streams need " + mib(advisedBytes)) +
                    " MiB; a driver that runs out of space crashes with a bus error (SIGBUS)",
                spaceFix(advisedBytes));
            if ("tmpfs".equals(machine.fileSystem()))
            {
                check = check.withFixCommand("mount", "-o", remount(advisedBytes), machine.mountPoint().toString());
            }
        }

        checks.add(check);
    }

    private void checkFileSystem()
    {
        final Check check = Check.of("aeron.dir", "on " + machine.fileSystem(), "on tmpfs");
        if (!machine.isFileSystemKnown())
        {
            checks.add(Check.unknown(check.name(), check.expected(), "Java cannot identify the file system of " +
                config.directory()));
        }
        else
        {
            checks.add(MEMORY_FILE_SYSTEMS.contains(machine.fileSystem()) ? check : check.warning(
                config.directory() + " is on " + machine.fileSystem() +
                    ", so the kernel writes messages to disk, which causes occasional stalls",
                "put aeron.dir (--dir) under /dev/shm, or run: mount -t tmpfs -o size=1g tmpfs " + config.directory()));
        }
    }

    private String remount(final long bytes)
    {
        return "remount,size=" + mib(machine.usedBytes() + bytes) + "m";
    }

    private String spaceFix(final long bytes)
    {
        if ("tmpfs".equals(machine.fileSystem()))
        {
            return "mount -o " + remount(bytes) + " " + machine.mountPoint() +
                " (for a container: --shm-size), or use smaller term buffers: aeron.term.buffer.length, " +
                "aeron.ipc.term.buffer.length";
        }

        return "free " + mib(bytes) + " MiB there, or put aeron.dir (--dir) on another file system";
    }

    private void checkSockets()
    {
        final int sendBytes = checkSocketBuffer(
            Configuration.SOCKET_SNDBUF_LENGTH_PROP_NAME, requirements.sendBytes(), machine.sendBufferMaxBytes(),
            "net.core.wmem_max");
        final int recvBytes = checkSocketBuffer(
            Configuration.SOCKET_RCVBUF_LENGTH_PROP_NAME, requirements.recvBytes(), machine.recvBufferMaxBytes(),
            "net.core.rmem_max");

        checkFits(Configuration.MTU_LENGTH_PROP_NAME, requirements.mtuBytes(), "aeron.socket.so_sndbuf", sendBytes);
        if (recvBytes < requirements.recvBytes() && isFromLenientProfile(Configuration.INITIAL_WINDOW_LENGTH_PROP_NAME))
        {
            lower(Configuration.INITIAL_WINDOW_LENGTH_PROP_NAME, Math.min(requirements.windowBytes(), recvBytes));
        }
        else
        {
            checkFits(
                Configuration.INITIAL_WINDOW_LENGTH_PROP_NAME,
                requirements.windowBytes(),
                "aeron.socket.so_rcvbuf",
                recvBytes);
        }
    }

    private int checkSocketBuffer(final String key, final int wantedBytes, final int allowedBytes, final String sysctl)
    {
        final Check check = Check.of(sysctl, Check.size(allowedBytes), Check.size(wantedBytes) + " or more");
        if (wantedBytes <= allowedBytes)
        {
            checks.add(check);

            return wantedBytes;
        }

        final String problem = key + " requests " + wantedBytes + " bytes, but the kernel limits a socket buffer to " +
            allowedBytes;
        final String fix = "sysctl -w " + sysctl + "=" + wantedBytes;
        final Check lacking = check.withFixCommand("sysctl", "-w", sysctl + "=" + wantedBytes);
        if (isFromLenientProfile(key))
        {
            checks.add(lacking.warning(problem + "; using that limit, which reduces throughput", fix));
            lower(key, allowedBytes);

            return allowedBytes;
        }

        checks.add(lacking.failure(problem + " and drops datagrams that do not fit", fix));

        return wantedBytes;
    }

    private void checkFits(final String key, final int bytes, final String limitKey, final int limitBytes)
    {
        if (limitBytes > 0 && bytes > limitBytes)
        {
            checks.add(settingCheck(key).failure(
                key + "=" + bytes + " exceeds " + limitKey + "=" + limitBytes,
                "reduce " + key + ", or raise the limit"));
        }
    }

    /** Checks the MTUs against the term lengths. Aeron would check only when a stream is opened, and fail the client. */
    private void checkTerms()
    {
        checkFits(
            Configuration.MTU_LENGTH_PROP_NAME, requirements.mtuBytes(),
            "an eighth of aeron.term.buffer.length", requirements.messageMaxBytes());
        checkFits(
            Configuration.IPC_MTU_LENGTH_PROP_NAME, requirements.ipcMtuBytes(),
            "an eighth of aeron.ipc.term.buffer.length", requirements.ipcMessageMaxBytes());
    }

    private void checkKeys()
    {
        for (final String key : config.unknownKeys())
        {
            final String nearest = AeronKeys.nearest(key);
            if (key.startsWith("aeron."))
            {
                checks.add(settingCheck(key).warning(
                    config.setting(key) + " is unknown to this version of Aeron and has no effect",
                    null == nearest ? "remove it" : "did you mean " + nearest + "?"));
            }
            else if (Spelling.isTypo(key, nearest))
            {
                checks.add(settingCheck(key).failure(
                    config.setting(key) + " is an unknown key", "did you mean " + nearest + "? Otherwise use --force"));
            }
        }

        config.settings().forEach(this::checkEffect);
    }

    /** Warns about a setting that Aeron accepts but that does not have the intended effect. */
    private void checkEffect(final DriverSetting setting)
    {
        final String key = setting.key();
        if (AeronKeys.isKnown(key) && setting.value().matches("(?i)yes|on"))
        {
            checks.add(settingCheck(key).warning(setting + " is read as false", "write true or false"));
        }
        else if (!setting.value().equals(FIXED_VALUES.getOrDefault(key, setting.value())))
        {
            checks.add(settingCheck(key).warning(
                setting + " has no effect: the driver never takes over the directory of a running driver, always replaces that " +
                    "of a dead one, and deletes its own at shutdown",
                "remove it"));
        }
        else if (key.equals(CommonContext.DRIVER_TIMEOUT_PROP_NAME) && !"10000".equals(setting.value()))
        {
            checks.add(settingCheck(key).warning(
                setting + " has no effect in a driver: it is the time that clients wait for the driver",
                "set it in the clients; for a node, set belay.driver.timeout"));
        }
        else if (AeronKeys.isFixedToOtherValue(key, setting.value()))
        {
            checks.add(settingCheck(key).warning(
                setting + " has no effect: Aeron reads this key once per process, and has already read it",
                "run this driver in its own process, or pass -D" + key + "=" + setting.value() + " to the JVM"));
        }
        else if (configuresAbsentThread(setting))
        {
            checks.add(settingCheck(key).warning(
                setting + " has no effect: with aeron.threading.mode=" + requirements.mode() + " there is no such thread",
                "choose another mode, or set the idle strategy of " +
                String.join(", ", DriverRequirements.threads(requirements.mode()))));
        }
    }

    private static Check settingCheck(final String key)
    {
        return Check.of(SETTINGS_CHECK, key, SETTINGS_EXPECTED);
    }

    private boolean configuresAbsentThread(final DriverSetting setting)
    {
        return setting.key().matches("aeron\\.[a-z]+\\.idle\\.strategy") && !setting.origin().startsWith("profile ") &&
            !setting.value().equals(AeronKeys.defaultOf(setting.key())) &&
            DriverRequirements.threads(requirements.mode()).stream()
            .noneMatch((thread) -> setting.key().contains('.' + thread + '.'));
    }

    private boolean isFromLenientProfile(final String key)
    {
        final DriverSetting setting = config.setting(key);

        return config.profile().isLenient() && setting != null && setting.origin().startsWith("profile ");
    }

    private void lower(final String key, final int bytes)
    {
        adjustedConfig = adjustedConfig.with(
            key, Integer.toString(bytes), "profile " + config.profile() + ", lowered to fit the machine");
    }

    private static long mib(final long bytes)
    {
        return (bytes + MIB - 1) / MIB;
    }
}
