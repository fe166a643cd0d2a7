package io.belay.transport.internal;

import io.aeron.CommonContext;
import io.belay.support.lock.LivenessLocks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Leads a program that names neither a media driver nor a remote address to the cluster of the user's {@code belay dev}. That
 * cluster has its own driver directory, so that no other program finds it.
 */
public final class DevLookup
{
    /** The file that {@code belay dev} locks while it runs. It is in the {@link #stateDirectory}, like the links. */
    public static final String LOCK = "dev.lock";

    /** The symbolic link to the cluster's data directory. */
    public static final String DATA_LINK = "dev.data";

    /** The symbolic link to the cluster's driver directory. It exists only while programs may use it by default. */
    public static final String DRIVER_LINK = "dev.driver";

    /** The directory with a link to the data of each node that has used Aeron's default driver directory. */
    private static final String DEFAULT_NODES = "default-nodes";
    private static final Pattern DRIVER = Pattern.compile(".*/belay-dev-[0-9a-f]{16}/?");
    private static final LivenessLocks LOCKS = new LivenessLocks();
    private static final AtomicBoolean HAS_LOGGED = new AtomicBoolean();

    private static volatile boolean isDisabled;

    private DevLookup()
    {
    }

    /** Returns the directory in which the user's {@code belay dev} registers. */
    public static Path stateDirectory()
    {
        return Path.of(System.getenv().getOrDefault("HOME", System.getProperty("user.home")), ".local/state/belay");
    }

    /** Returns the driver directory for a new cluster. */
    public static String newDriverDirectory()
    {
        return "/dev/shm/belay-dev-" + HexFormat.of().toHexDigits(new SecureRandom().nextLong());
    }

    /** Returns whether a driver directory, which may be null, is that of a {@code belay dev} cluster. */
    public static boolean isDevDriver(final String directory)
    {
        return null != directory && DRIVER.matcher(directory).matches();
    }

    /** Switches {@link #orDevDriver} off in this process. */
    public static void disable()
    {
        isDisabled = true;
    }

    /**
     * Returns the given driver directory unless it is null, and otherwise that of {@code belay dev} or null. Call this once for
     * each connection and keep the result, so that a reconnect cannot reach another cluster.
     *
     * @param hasLink        whether the program's context has encryption settings.
     * @param hasOtherSource whether it names something other than a local node, such as a remote address.
     */
    public static String orDevDriver(final String directory, final boolean hasLink, final boolean hasOtherSource)
    {
        if (null != directory || hasLink || hasOtherSource || null != System.getProperty(CommonContext.AERON_DIR_PROP_NAME) ||
            null != System.getProperty("belay.link.secret.file") || null != System.getenv("BELAY_LINK_SECRET_FILE"))
        {
            return directory;
        }

        if (!isDisabled && null != defaultDriverUse())
        {
            disable(); // This process uses that driver, whose directory disappears while it restarts.
        }

        final String found = isDisabled ? null : target(DRIVER_LINK).map(Path::toString).orElse(null);
        if (null != found && !HAS_LOGGED.getAndSet(true))
        {
            System.getLogger("io.belay").log(System.Logger.Level.INFO, "using the cluster of 'belay dev', in " + found);
        }

        return found;
    }

    /** Records a node that uses Aeron's default driver directory, which leaves no trace while its driver is stopped. */
    public static void recordNode(final String driverDirectory, final Path dataDirectory)
    {
        if (!Path.of(driverDirectory).toAbsolutePath().normalize().equals(Path.of(CommonContext.AERON_DIR_PROP_DEFAULT)))
        {
            return;
        }

        try
        {
            final Path data = dataDirectory.toRealPath();
            final String name = UUID.nameUUIDFromBytes(data.toString().getBytes(StandardCharsets.UTF_8)).toString();
            Files.createSymbolicLink(Files.createDirectories(stateDirectory().resolve(DEFAULT_NODES)).resolve(name), data);
        }
        catch (final IOException | InvalidPathException ignore)
        {
            // The link exists, or this user has no writable home directory, without which 'belay dev' cannot register either.
        }
    }

    /** Returns the evidence that Aeron's default driver directory belongs to another cluster, running or not; or null. */
    public static String defaultDriverUse()
    {
        final Path driver = Path.of(CommonContext.AERON_DIR_PROP_DEFAULT);
        if (!Files.notExists(driver))
        {
            return "another media driver has the default directory " + driver;
        }

        try (Stream<Path> links = Files.list(stateDirectory().resolve(DEFAULT_NODES)))
        {
            return links.filter((link) -> !Files.notExists(link)).findFirst()
                .map((link) -> "the node to which " + link + " links has used the default directory " + driver).orElse(null);
        }
        catch (final NoSuchFileException ex)
        {
            return null;
        }
        catch (final IOException | UncheckedIOException | InvalidPathException ex)
        {
            return "the nodes that have used " + driver + " cannot be listed: " + ex;
        }
    }

    /** Returns the target of one of the links, if it exists and {@code belay dev} is running. */
    public static Optional<Path> target(final String link)
    {
        try
        {
            return LOCKS.isLocked(stateDirectory().resolve(LOCK)) ?
                Optional.of(Files.readSymbolicLink(stateDirectory().resolve(link))) : Optional.empty();
        }
        catch (final IOException | InvalidPathException ex)
        {
            return Optional.empty(); // There is no link, or no home directory in which this user could have registered.
        }
    }
}
