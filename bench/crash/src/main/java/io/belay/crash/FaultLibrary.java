package io.belay.crash;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The native library that is preloaded into the processes under test to inject disk and clock faults. It is compiled on the
 * machine that runs the harness.
 */
public final class FaultLibrary
{
    private static final List<String> COMPILERS = List.of("cc", "gcc", "clang");

    private final Path path;

    private FaultLibrary(final Path path)
    {
        this.path = path;
    }

    /** Returns the reason why the library cannot be compiled on this machine, or null if it can. */
    public static String whyNot()
    {
        return COMPILERS.stream().anyMatch(SystemProgram::exists) ? null : "no C compiler";
    }

    public static FaultLibrary compile(final Path directory) throws IOException
    {
        final Path source = directory.resolve("faults.c");
        try (InputStream in = FaultLibrary.class.getResourceAsStream("faults.c"))
        {
            Files.copy(in, source);
        }

        final Path library = directory.resolve("faults.so").toAbsolutePath();
        final String compiler = COMPILERS.stream().filter(SystemProgram::exists).findFirst().orElseThrow();
        SystemProgram.run(compiler, "-shared", "-fPIC", "-O2", "-o", library.toString(), source.toString(), "-ldl");

        return new FaultLibrary(library);
    }

    /** Returns the environment variables for a process under test, as arguments for {@code env}. */
    public List<String> environment(final FaultControl control, final boolean hasDisk)
    {
        return List.of(
            "LD_PRELOAD=" + path, "FAULTS_CONTROL=" + control.path(), "FAULTS_DISK=" + (hasDisk ? "1" : "0"));
    }
}
