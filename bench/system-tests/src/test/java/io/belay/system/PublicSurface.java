package io.belay.system;

import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.cli.Belay;
import io.belay.cli.config.KnownKeys;
import io.belay.client.BelayClient;
import io.belay.clock.HybridLogicalClock;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.fanout.BelayReader;
import io.belay.fanout.ReaderException;
import io.belay.files.ColdTier;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.CorruptJournalException;
import io.belay.journal.EntryHandler;
import io.belay.journal.EntryRetiredException;
import io.belay.journal.FileSnapshotStore;
import io.belay.journal.HousekeepingIdleStrategy;
import io.belay.journal.Journal;
import io.belay.journal.JournalConfig;
import io.belay.journal.JournalFiles;
import io.belay.journal.JournalFullException;
import io.belay.journal.JournalInUseException;
import io.belay.journal.JournalReader;
import io.belay.journal.MemoryJournal;
import io.belay.journal.NewerFormatException;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.SnapshotStore;
import io.belay.journal.tools.ReplayTarget;
import io.belay.journal.tools.ReplayTargetProvider;
import io.belay.kv.BelayStore;
import io.belay.node.ConfigException;
import io.belay.node.Node;
import io.belay.node.NodeConfig;
import io.belay.node.NodeFailure;
import io.belay.node.NodeRefusedException;
import io.belay.node.NodeStatus;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.replication.FrameSink;
import io.belay.transport.AeronStreams;
import io.belay.wire.Entry;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * What programs, scripts and files of users rely on, a line each: members of the types for clients, for readers, for who embeds a
 * node and for who reads a journal; commands with their options; keys of the configuration.
 */
final class PublicSurface
{
    /** Here everything public is for users. */
    private static final List<Class<?>> ONE_OF_EACH_PACKAGE =
        List.of(BelayClient.class, HybridLogicalClock.class, Entry.class, BelayStore.class);
    private static final List<Class<?>> TYPES = List.of(
        AeronStreams.class, FrameSink.class, BelayReader.class, ReaderException.class, ColdTier.class,
        Node.class, NodeConfig.class, NodeFailure.class, NodeRefusedException.class, NodeStatus.class, Settings.class,
        ConfigException.class, ExitCodes.class, BelayDriver.class, DriverConfig.class,
        Journal.class, JournalReader.class, EntryHandler.class, JournalFiles.class, ChronicleJournal.class, JournalConfig.class,
        HousekeepingIdleStrategy.class, MemoryJournal.class, CorruptJournalException.class, EntryRetiredException.class,
        JournalFullException.class, JournalInUseException.class, NewerFormatException.class, SnapshotStore.class,
        FileSnapshotStore.class, SnapshotFiles.class, SnapshotException.class, ReplayTarget.class, ReplayTargetProvider.class);
    private static final Set<Class<?>> MADE_BY_USERS = Set.of(JournalConfig.class, SnapshotConfig.class);
    private static final String TYPE = "type ";
    private static final Pattern OWN_TYPE = Pattern.compile("io\\.belay\\.(?!sbe\\.)[\\w.$]+");

    private PublicSurface()
    {
    }

    /** Names of the types that users have, and of all that those speak of. */
    static Set<String> types() throws IOException, URISyntaxException
    {
        final Deque<Class<?>> next = new ArrayDeque<>(TYPES);
        for (final Class<?> one : ONE_OF_EACH_PACKAGE)
        {
            final Path root = Path.of(one.getProtectionDomain().getCodeSource().getLocation().toURI());
            try (Stream<Path> files = Files.list(root.resolve(one.getPackageName().replace('.', '/'))))
            {
                files.map((file) -> file.getFileName().toString())
                    .filter((file) -> file.endsWith(".class") && !file.startsWith("package-info"))
                    .map((file) -> type(one.getPackageName() + '.' + file.substring(0, file.lastIndexOf('.'))))
                    .forEach(next::add);
            }
        }

        final Set<String> names = new TreeSet<>();
        while (!next.isEmpty())
        {
            final Class<?> type = next.remove();
            if (isPublic(type) && OWN_TYPE.matcher(type.getName()).matches() && names.add(type.getName()))
            {
                Stream.of(Stream.of(type.getClasses()), spokenOf(type)).flatMap((types) -> types).forEach(next::add);
            }
        }

        return names;
    }

    private static boolean isPublic(final Class<?> type)
    {
        return Modifier.isPublic(type.getModifiers()) && (null == type.getDeclaringClass() || isPublic(type.getDeclaringClass()));
    }

    private static Stream<Class<?>> spokenOf(final Class<?> type)
    {
        final String words = Stream.<Object[]>of(type.getMethods(), type.getFields(), type.getConstructors())
            .flatMap(Arrays::stream)
            .map((member) -> member instanceof Field field ? field.toGenericString() : ((Executable)member).toGenericString())
            .collect(Collectors.joining(" "));

        return Stream.concat(
            supertypes(type), OWN_TYPE.matcher(words).results().map((found) -> type(found.group())).filter(Objects::nonNull));
    }

    private static Stream<Class<?>> supertypes(final Class<?> type)
    {
        return Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
            .filter((above) -> isPublic(above) && Object.class != above)
            .flatMap((above) -> Stream.concat(Stream.of(above), supertypes(above)));
    }

    /** Null when there is none, as for the name of a member. */
    private static Class<?> type(final String name)
    {
        try
        {
            return Class.forName(name, false, PublicSurface.class.getClassLoader());
        }
        catch (final ClassNotFoundException ex)
        {
            return null;
        }
    }

    /** What there is today of the types in a record, and all commands and keys. */
    static List<String> today(final Collection<String> recorded)
    {
        return lines(recorded.stream()
            .filter((line) -> line.startsWith(TYPE))
            .map((line) -> line.substring(TYPE.length(), line.indexOf(' ', TYPE.length())))
            .collect(Collectors.toSet()));
    }

    /** Of the types with these names, as far as there are any, and of all commands and keys. */
    static List<String> lines(final Collection<String> types)
    {
        return Stream.of(
            types.stream().map(PublicSurface::type).filter(Objects::nonNull).flatMap(PublicSurface::members),
            commands(), keys()).flatMap((lines) -> lines).sorted().distinct().toList();
    }

    private static Stream<String> members(final Class<?> type)
    {
        final TreeSet<String> members = new TreeSet<>();
        supertypes(type).forEach((above) -> members.add("is " + above.getName()));
        for (final Method method : type.getMethods())
        {
            if (Object.class != method.getDeclaringClass() && !method.isSynthetic())
            {
                members.add(method.getName() + parameters(method.getParameterTypes()) + " " + method.getReturnType().getName() +
                    (Modifier.isStatic(method.getModifiers()) ? " static" : "") +
                    (type.isInterface() && Modifier.isAbstract(method.getModifiers()) ? " abstract" : ""));
            }
        }

        for (final Field field : type.getFields())
        {
            members.add(field.getName() + " " + field.getType().getName() + value(field));
        }

        if (!type.isRecord() || MADE_BY_USERS.contains(type)) // Belay alone makes the others that users are given.
        {
            Arrays.stream(type.getConstructors()).forEach((made) -> members.add("new" + parameters(made.getParameterTypes())));
        }

        return members.stream().map((member) -> TYPE + type.getName() + " " + member);
    }

    private static String parameters(final Class<?>... types)
    {
        return Arrays.stream(types).map(Class::getName).collect(Collectors.joining(",", "(", ")"));
    }

    /** Compilers copy constants into programs. */
    private static String value(final Field field)
    {
        try
        {
            return Modifier.isStatic(field.getModifiers()) && field.getType().isPrimitive() ? " = " + field.get(null) : "";
        }
        catch (final IllegalAccessException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    private static Stream<String> commands()
    {
        return Belay.commandLine().getSubcommands().values().stream().flatMap(PublicSurface::command);
    }

    /** With those below it. */
    private static Stream<String> command(final CommandLine command)
    {
        final String name = command.getCommandSpec().qualifiedName().replaceFirst("^belay ", "command ");

        return Stream.of(
            command.getCommandSpec().options().stream().flatMap((option) -> options(name, option)),
            command.getCommandSpec().positionalParameters().stream()
                .map((parameter) -> name + " " + parameter.paramLabel() + " at " + parameter.index()),
            command.getSubcommands().values().stream().flatMap(PublicSurface::command)).flatMap((lines) -> lines);
    }

    private static Stream<String> options(final String command, final OptionSpec option)
    {
        return Arrays.stream(option.names()).map((name) -> command + " " + name + (0 == option.arity().max() ? "" : "="));
    }

    private static Stream<String> keys()
    {
        final Properties properties = new Properties();
        properties.setProperty("belay.node", "solo");
        properties.setProperty("belay.node.solo.id", "1");
        properties.setProperty("belay.node.solo.endpoint", "127.0.0.1:20123");
        properties.setProperty("belay.markets", "BTC-USD");
        properties.setProperty("belay.market.owner", "solo");
        properties.setProperty("belay.market.w", "1");
        properties.setProperty("belay.dir", "solo");
        final Settings settings = Settings.of(properties);
        NodeConfig.from(settings);

        return Stream.concat(
            settings.listing().stream().map((line) -> line.substring(0, line.indexOf('='))),
            KnownKeys.sampleWith().settings().forms().keySet().stream()).map((key) -> "key " + key);
    }
}
