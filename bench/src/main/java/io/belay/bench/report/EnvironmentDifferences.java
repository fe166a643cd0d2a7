package io.belay.bench.report;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

import io.belay.bench.result.Environment;

/** Finds the differences in hardware and software environment between two runs. */
final class EnvironmentDifferences
{
    static final List<Aspect> CPUS = List.of(
        new Aspect("number of cores", Environment::cores),
        new Aspect("CPU model", Environment::cpuModel));
    static final List<Aspect> ALL = Stream.concat(CPUS.stream(), Stream.of(
        new Aspect("memory", Environment::memoryBytes),
        new Aspect("kernel", Environment::kernel),
        new Aspect("Java", Environment::jvm),
        new Aspect("flags", Environment::jvmFlags),
        new Aspect("file system", Environment::fileSystem),
        new Aspect("profile", Environment::profile),
        new Aspect("revision", Environment::gitRevision))).toList();

    record Aspect(String name, Function<Environment, Object> value)
    {
    }

    private EnvironmentDifferences()
    {
    }

    /** Returns one sentence per difference, or none if either environment is unknown. */
    static List<String> differences(
        final List<Aspect> aspects, final String firstName, final Environment first, final String name, final Environment other)
    {
        return null == first || null == other ? List.of() : aspects.stream()
            .filter((each) -> !Objects.equals(each.value.apply(first), each.value.apply(other)))
            .map((each) -> "Different " + each.name + ": " + each.value.apply(first) + " in " + firstName + ", " +
                each.value.apply(other) + " in " + name + ".")
            .toList();
    }
}
