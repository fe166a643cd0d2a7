package io.belay.node;

import io.belay.driver.DriverSetting;
import io.belay.fanout.NodeDirectories;
import io.belay.support.api.PublicApi;
import io.belay.support.file.DurableFiles;
import io.belay.transport.DriverNodes;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells a machine's other services of the reloads that its node has applied. They take the values from a file in the node's
 * directory, because the configuration may have been edited again since the node validated it.
 * <p>
 * A service follows only a node with which it shares a configuration file, and keeps the values that it has from other sources.
 * Not thread-safe.
 */
@PublicApi
public final class ConfigReloads
{
    /** The file in a node's directory that has the reloaded settings. */
    public static final String FILE = "reloaded-settings";

    private static final String SOURCES = "sources";
    private static final Pattern PUBLISHED = Pattern.compile("belay\\.(markets(\\.dynamic)?|market\\..+|node\\..+|" +
        "journal\\.retention\\..+|files\\.cold\\.(keep|snapshots)|kv\\..+\\.markets|redis\\.(read|write)\\.markets|" +
        "redis\\.from)");

    private final Supplier<List<Path>> nodeDirectories;
    private final Map<String, DriverSetting> initial;
    private final Map<Path, String> versions = new HashMap<>();
    private List<Path> directories;

    /**
     * Follows the reloads from now on, given the settings that the service has just loaded.
     *
     * @param nodeDirectory the directory of the node.
     * @param initial       the settings of the service.
     */
    public ConfigReloads(final Path nodeDirectory, final Settings initial)
    {
        this(() -> List.of(nodeDirectory), initial);
    }

    private ConfigReloads(final Supplier<List<Path>> nodeDirectories, final Settings initial)
    {
        this.nodeDirectories = nodeDirectories;
        this.initial = GivenSettings.of(initial);
        directories = nodeDirectories.get();
        for (final Path directory : directories)
        {
            try
            {
                versions.put(directory, versionIn(directory));
            }
            catch (final IOException ignore)
            {
                // The first poll reports it.
            }
        }
    }

    /**
     * Follows the node in {@code belay.dir} or, if that is not set, the nodes of the media driver in {@code aeron.dir}.
     *
     * @param initial the settings that the service has just loaded.
     * @return an object to poll.
     */
    public static ConfigReloads of(final Settings initial)
    {
        final String driver = initial.aeron().get("aeron.dir");

        return initial.has("belay.dir") ? new ConfigReloads(initial.path("belay.dir"), initial) :
            new ConfigReloads(() -> NodeDirectories.at(Path.of(DriverNodes.driverDirectory(driver))), initial);
    }

    /**
     * Checks for a reload, which normally takes one system call. Call it a few times a second, on a thread that may block.
     *
     * @return the service's complete settings after a reload, which may have changed nothing; otherwise null.
     * @throws IOException if the node's file cannot be read. The next call tries again.
     */
    public Settings poll() throws IOException
    {
        directories = directories.isEmpty() ? nodeDirectories.get() : directories;
        for (final Path directory : directories)
        {
            final String version = versionIn(directory);
            if (!version.isEmpty() && !version.equals(versions.get(directory)))
            {
                final Settings next = read(directory.resolve(FILE));
                versions.put(directory, version);

                return next;
            }
        }

        return null;
    }

    private static String versionIn(final Path directory) throws IOException
    {
        try
        {
            final BasicFileAttributes attributes = Files.readAttributes(directory.resolve(FILE), BasicFileAttributes.class);

            return attributes.fileKey() + " " + attributes.lastModifiedTime() + " " + attributes.size();
        }
        catch (final NoSuchFileException ex)
        {
            return "";
        }
    }

    private Settings read(final Path file) throws IOException
    {
        final Properties published = new Properties();
        try (InputStream in = Files.newInputStream(file))
        {
            published.load(in);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IOException(file + " is damaged: run 'belay config reload' again", ex);
        }

        final List<String> sources = published.getProperty(SOURCES, "").lines().toList();
        final List<String> shared = originsOf(initial).filter((origin) -> sources.contains(canonical(origin))).toList();
        final Map<String, DriverSetting> next = new TreeMap<>(initial);
        next.values().removeIf((each) -> PUBLISHED.matcher(each.key()).matches() && shared.contains(each.origin()));
        published.stringPropertyNames().stream().filter(PUBLISHED.asMatchPredicate())
            .forEach((key) -> next.putIfAbsent(key, new DriverSetting(key, published.getProperty(key), file.toString())));

        return shared.isEmpty() ? null : GivenSettings.toSettings(next);
    }

    private static Stream<String> originsOf(final Map<String, DriverSetting> given)
    {
        return given.values().stream().filter((each) -> !GivenSettings.isOverride(each)).map(DriverSetting::origin).distinct();
    }

    private static String canonical(final String origin)
    {
        try
        {
            return Path.of(origin).toRealPath().toString();
        }
        catch (final IOException | InvalidPathException ex)
        {
            return origin;
        }
    }

    /**
     * Publishes the settings that a node has applied. None of the published keys holds a secret.
     *
     * @param nodeDirectory the directory of the node.
     * @param applied       its settings.
     * @throws IOException if the file cannot be written.
     */
    public static void publish(final Path nodeDirectory, final Settings applied) throws IOException
    {
        final Map<String, DriverSetting> given = GivenSettings.of(applied);
        final Properties published = new Properties();
        published.setProperty(SOURCES, originsOf(given).map(ConfigReloads::canonical).collect(Collectors.joining("\n")));
        given.keySet().stream().filter(PUBLISHED.asMatchPredicate())
            .forEach((key) -> published.setProperty(key, given.get(key).value()));
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        published.store(bytes, "Written by 'belay config reload' for the services that are running.");
        DurableFiles.replace(nodeDirectory.resolve(FILE), ".new", bytes.toByteArray());
    }
}
