package io.belay.system;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.cli.Belay;
import io.belay.cli.config.KnownKeys;
import io.belay.journal.JournalConfig;
import io.belay.journal.SnapshotConfig;
import io.belay.node.NodeConfig;
import io.belay.node.Settings;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Lists the names that users' programs, scripts and files rely on, one per line: the members of the {@link JavaApi}, the commands
 * with their options, and the settings.
 */
final class PublicSurface
{
    /** Applications only receive the other records, and do not construct them. */
    private static final Set<Class<?>> MADE_BY_USERS = Set.of(JournalConfig.class, SnapshotConfig.class);
    private static final String TYPE = "type ";

    private PublicSurface()
    {
    }

    /** Returns the names of the API types. Generated types are omitted, because their constants change with the schema. */
    static Set<String> types() throws IOException
    {
        return JavaApi.accessibleTypes().stream().filter((type) -> JavaApi.isApi(type) && !JavaApi.isGenerated(type))
            .map(Class::getName).collect(Collectors.toSet());
    }

    private static Stream<Class<?>> supertypes(final Class<?> type)
    {
        return Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
            .filter((above) -> JavaApi.isAccessible(above) && Object.class != above)
            .flatMap((above) -> Stream.concat(Stream.of(above), supertypes(above)));
    }

    /** Returns the names of the types in the lines of a release record. */
    static Set<String> typesIn(final Collection<String> recorded)
    {
        return recorded.stream()
            .filter((line) -> line.startsWith(TYPE))
            .map((line) -> line.substring(TYPE.length(), line.indexOf(' ', TYPE.length())))
            .collect(Collectors.toSet());
    }

    /** Returns the current lines for the types of a release record, and for all commands and settings. */
    static List<String> today(final Collection<String> recorded)
    {
        return lines(typesIn(recorded));
    }

    /** Returns the lines for those of the named types that exist, and for all commands and settings. */
    static List<String> lines(final Collection<String> types)
    {
        return Stream.of(
            types.stream().flatMap((name) -> JavaApi.find(name).stream()).flatMap(PublicSurface::members),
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

        if (!type.isRecord() || MADE_BY_USERS.contains(type))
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

    /** Includes the subcommands. */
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
