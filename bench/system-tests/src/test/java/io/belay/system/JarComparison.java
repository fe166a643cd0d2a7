package io.belay.system;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import javassist.CtClass;
import javassist.NotFoundException;

/** Compares the public and protected types and members of a released jar with those of current jars, with japicmp. */
final class JarComparison
{
    private final List<JApiClass> released;

    /** Compares the types whose names a filter accepts. A supertype that cannot be found is an error. */
    JarComparison(final Path releasedJar, final List<Path> currentJars, final Predicate<String> filter)
    {
        final JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setNoAnnotations(true);
        // With one class path, the supertypes of released classes could be taken from the current jars.
        options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(List.of(releasedJar.toString()));
        options.setNewClassPath(currentJars.stream().map(Path::toString).toList());
        released = new JarArchiveComparator(options).compare(archives(List.of(releasedJar)), archives(currentJars)).stream()
            .filter((type) -> type.getOldClass().filter((old) -> filter.test(old.getName()) && isAccessible(old)).isPresent())
            .toList();
    }

    /** Returns the binary names of the released types that an application can name. */
    Set<String> releasedTypes()
    {
        return released.stream().map(JApiClass::getFullyQualifiedName).collect(Collectors.toSet());
    }

    /** Returns the changes after which a program may fail to link or to compile, as "type member CHANGE". */
    List<String> breaks()
    {
        return released.stream()
            .flatMap((type) -> breaks(type).map((change) -> type.getFullyQualifiedName() + " " + change)).sorted().toList();
    }

    private static Stream<String> breaks(final JApiClass type)
    {
        return Stream.of(
            breaks("class", type),
            breaks("extends", type.getSuperclass()),
            type.getInterfaces().stream().flatMap((implemented) -> breaks(implemented.getFullyQualifiedName(), implemented)),
            type.getConstructors().stream() // japicmp also reports those that were not accessible.
                .filter((each) -> each.getOldConstructor().filter((old) -> JavaApi.isAccessible(old.getModifiers())).isPresent())
                .flatMap((constructor) -> breaks("new", constructor)),
            type.getMethods().stream().flatMap((method) -> breaks(method.getName(), method)),
            type.getFields().stream().flatMap((field) -> breaks(field.getName(), field))).flatMap((changes) -> changes);
    }

    private static Stream<String> breaks(final String name, final JApiCompatibility element)
    {
        return element.getCompatibilityChanges().stream()
            .filter((change) -> !change.isBinaryCompatible() || !change.isSourceCompatible())
            .map((change) -> name + " " + change.getType());
    }

    private static List<JApiCmpArchive> archives(final List<Path> jars)
    {
        return jars.stream().map((jar) -> new JApiCmpArchive(jar.toFile(), jar.getFileName().toString())).toList();
    }

    private static boolean isAccessible(final CtClass type)
    {
        try
        {
            return null == type || (JavaApi.isAccessible(type.getModifiers()) && isAccessible(type.getDeclaringClass()));
        }
        catch (final NotFoundException ex)
        {
            throw new IllegalStateException(ex);
        }
    }
}
