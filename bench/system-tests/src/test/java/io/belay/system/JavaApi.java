package io.belay.system;

import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.belay.sbe.wal.Alone;
import io.belay.sbe.wal.BooleanType;
import io.belay.sbe.wal.MessageHeaderEncoder;
import io.belay.sbe.wal.MetaAttribute;
import io.belay.sbe.wal.WalBatchEncoder;
import io.belay.support.api.Internal;
import io.belay.support.api.PublicApi;

/** Reads the marks {@link PublicApi} and {@link Internal} from the classes of the libraries. */
final class JavaApi
{
    /** The generated types that API signatures expose. SBE cannot annotate them. */
    private static final Set<Class<?>> GENERATED =
        Set.of(Alone.class, BooleanType.class, MessageHeaderEncoder.class, MetaAttribute.class, WalBatchEncoder.class);
    private static final Pattern OWN_NAME = Pattern.compile("io\\.belay(\\.[\\w$]+)+");

    private JavaApi()
    {
    }

    /** Returns the types of all libraries that an application can name, whether they are API or not. */
    static List<Class<?>> accessibleTypes() throws IOException
    {
        return Library.all().stream().flatMap(JavaApi::accessibleTypes).toList();
    }

    static Stream<Class<?>> accessibleTypes(final Library library)
    {
        return library.classNames().stream().<Class<?>>map((name) -> find(name).orElseThrow()).filter(JavaApi::isAccessible);
    }

    static boolean isAccessible(final Class<?> type)
    {
        return isAccessible(type.getModifiers()) && (null == type.getDeclaringClass() || isAccessible(type.getDeclaringClass()));
    }

    static boolean isAccessible(final int modifiers)
    {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    static boolean isApi(final Class<?> type)
    {
        final Class<?> topLevel = type.getNestHost();

        return isAccessible(type) && (topLevel.isAnnotationPresent(PublicApi.class) || GENERATED.contains(topLevel));
    }

    static boolean isInternal(final Class<?> type)
    {
        return type.getNestHost().isAnnotationPresent(Internal.class) || (!isApi(type) && isInternal(type.getPackageName()));
    }

    private static boolean isInternal(final String packageName)
    {
        return find(packageName + ".package-info").filter((info) -> info.isAnnotationPresent(Internal.class)).isPresent() ||
            (packageName.contains(".") && isInternal(packageName.substring(0, packageName.lastIndexOf('.'))));
    }

    static boolean isGenerated(final Class<?> type)
    {
        return type.getName().startsWith("io.belay.sbe.");
    }

    /** Returns Belay's types in a type's declaration and in its public and protected members, including inherited ones. */
    static Stream<Class<?>> exposedBy(final Class<?> type)
    {
        final Stream<String> members =
            Stream.<Member[]>of(type.getDeclaredFields(), type.getDeclaredConstructors(), type.getDeclaredMethods())
                .flatMap(Arrays::stream)
                .filter((member) -> isAccessible(member.getModifiers()) && !member.isSynthetic())
                .map(JavaApi::signature);
        final Stream<String> supertypes = Stream.concat(
            Stream.ofNullable(type.getGenericSuperclass()), Arrays.stream(type.getGenericInterfaces())).map(Type::getTypeName);
        // A package-private supertype is invisible to applications, but the members inherited from it are not.
        final Stream<Class<?>> declaration =
            Stream.concat(Stream.of(type.toGenericString()), supertypes).flatMap(JavaApi::namedIn).filter(JavaApi::isAccessible);
        final Stream<Class<?>> inherited = Stream.concat(Stream.of(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
            .filter(Objects::nonNull).filter((supertype) -> !isAccessible(supertype)).flatMap(JavaApi::exposedBy);

        return Stream.of(members.flatMap(JavaApi::namedIn), declaration, inherited).flatMap((types) -> types)
            .filter((exposed) -> exposed != type).distinct();
    }

    private static String signature(final Member member)
    {
        return member instanceof Field field ? field.toGenericString() : ((Executable)member).toGenericString();
    }

    private static Stream<Class<?>> namedIn(final String signature)
    {
        return OWN_NAME.matcher(signature).results().flatMap((name) -> find(name.group()).stream());
    }

    /** Loads a class without initializing it. */
    static Optional<Class<?>> find(final String name)
    {
        try
        {
            return Optional.of(Class.forName(name, false, JavaApi.class.getClassLoader()));
        }
        catch (final ClassNotFoundException ex)
        {
            return Optional.empty();
        }
    }
}
