package io.belay.simulator;

import io.belay.support.thread.CallGuard;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

import io.belay.client.BelayClient;
import io.belay.clock.HybridLogicalClock;
import io.belay.coordination.CoordinationState;
import io.belay.fanout.CommittedFrames;
import io.belay.files.cold.ColdMarketWriter;
import io.belay.journal.Journal;
import io.belay.kv.BelayStore;
import io.belay.kv.state.Applier;
import io.belay.node.NodeConfig;
import io.belay.replication.OwnerAgent;
import io.belay.runner.Replica;
import io.belay.transfer.FileReceiver;
import io.belay.transport.OutboundStream;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

/**
 * A class loader that compiles the sources of a planted fault, and reloads every Belay module that depends on them. Production
 * code needs no support for this.
 */
final class FaultyClasses extends ClassLoader
{
    private static final Pattern MODULE = Pattern.compile("io\\.belay\\.\\w+\\.");
    private static final String SIMULATOR = "io.belay.simulator.";
    private static final String NODE = "io.belay.node.";
    /** For each module, the modules that depend on it. The simulator and the node depend on all of them and are not listed. */
    private static final Map<String, List<String>> USERS = Map.of(
        "io.belay.journal.",
        List.of("io.belay.replication.", "io.belay.fanout.", "io.belay.files.", "io.belay.kv.", "io.belay.coordination.",
            "io.belay.runner."),
        "io.belay.fanout.", List.of("io.belay.files.", "io.belay.kv.", "io.belay.runner."),
        "io.belay.client.", List.of("io.belay.kv.", "io.belay.runner."),
        "io.belay.replication.", List.of("io.belay.coordination."));
    /** One class from each library and module that the simulator may not import. */
    private static final List<String> NOT_IMPORTED = List.of(
        "net.openhft.chronicle.queue.ChronicleQueue", "net.openhft.chronicle.wire.DocumentContext",
        "net.openhft.chronicle.bytes.Bytes", "net.openhft.chronicle.core.Jvm", "io.belay.wake.Sleeper",
        "io.belay.driver.DriverSetting");

    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();
    /** Shared by all faults, so that the JDK and the libraries are read only once. */
    private static final StandardJavaFileManager FILES =
        null == COMPILER ? null : COMPILER.getStandardFileManager(null, null, null);

    private final Map<String, byte[]> faulty;
    /** Modules that this loader reloads. The others come from the parent, so they are loaded and JIT-compiled only once. */
    private final Set<String> reloaded = new HashSet<>(Set.of(SIMULATOR, NODE));

    /**
     * @param root           root directory of the repository.
     * @param fault          the fault to plant.
     * @param withAssertions false to show that the simulator's own checks find a fault that an assertion catches first.
     */
    FaultyClasses(final Path root, final PlantedFault fault, final boolean withAssertions)
    {
        this(compile(root, fault), withAssertions);
    }

    /** @param faulty the class files that replace those of the product, by class name. */
    FaultyClasses(final Map<String, byte[]> faulty, final boolean withAssertions)
    {
        super(FaultyClasses.class.getClassLoader());
        this.faulty = faulty;
        faulty.keySet().forEach((name) -> reload(moduleOf(name)));
        clearAssertionStatus();
        setDefaultAssertionStatus(withAssertions);
        if (!withAssertions)
        {
            USERS.keySet().forEach(this::reload); // The parent's classes have their assertions enabled.
        }
    }

    private void reload(final String module)
    {
        reloaded.add(module);
        reloaded.addAll(USERS.getOrDefault(module, List.of()));
    }

    private static String moduleOf(final String name)
    {
        final Matcher module = MODULE.matcher(name);

        return module.lookingAt() ? module.group() : "";
    }

    private static String read(final Path root, final String source)
    {
        try
        {
            return Files.readString(Sources.find(root, source));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("planted faults need the sources of this repository", ex);
        }
    }

    /** Returns the class files of the sources that a fault changes, by class name. */
    static Map<String, byte[]> compile(final Path root, final PlantedFault fault)
    {
        if (null == COMPILER)
        {
            throw new IllegalStateException("planted faults need a JDK: this Java runtime has no compiler");
        }

        final Map<String, String> sources = new LinkedHashMap<>();
        for (final PlantedFault.Edit edit : fault.edits())
        {
            sources.put(edit.source(), edit.applyTo(sources.computeIfAbsent(edit.source(), (path) -> read(root, path))));
        }

        final List<Source> units =
            sources.entrySet().stream().map((source) -> new Source(source.getKey(), source.getValue())).toList();
        final StringWriter complaints = new StringWriter();
        final Compiled compiled = new Compiled(FILES);
        // Strings are concatenated as in the build, so that unchanged code compiles to the same instructions.
        if (!COMPILER.getTask(complaints, compiled, null,
            List.of("-proc:none", "-nowarn", "-XDstringConcat=inline", "-cp", classPath()), null, units).call())
        {
            throw new IllegalStateException("fault " + fault.name() + " does not compile: " + complaints);
        }

        return compiled.classFiles;
    }

    /** Builds the compiler's class path from the locations of loaded classes, because a test runner may hide its class path. */
    private static String classPath()
    {
        final Set<String> locations = new LinkedHashSet<>();
        for (final Class<?> type : List.of(
            OwnerAgent.class, Journal.class, FileReceiver.class, OutboundStream.class, HybridLogicalClock.class, Entry.class,
            BelayClient.class, CommittedFrames.class, CoordinationState.class, ColdMarketWriter.class, BelayStore.class,
            Applier.class, Replica.class, NodeConfig.class, CallGuard.class, DirectBuffer.class))
        {
            locations.add(locationOf(type));
        }

        for (final String name : NOT_IMPORTED)
        {
            try
            {
                locations.add(locationOf(Class.forName(name, false, FaultyClasses.class.getClassLoader())));
            }
            catch (final ClassNotFoundException ex)
            {
                throw new IllegalStateException(ex);
            }
        }

        return String.join(java.io.File.pathSeparator, locations);
    }

    private static String locationOf(final Class<?> type)
    {
        try
        {
            return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
        }
        catch (final URISyntaxException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    @Override
    protected Class<?> loadClass(final String name, final boolean resolve) throws ClassNotFoundException
    {
        synchronized (getClassLoadingLock(name))
        {
            final Class<?> loaded = findLoadedClass(name);
            if (null != loaded || !reloaded.contains(moduleOf(name)))
            {
                return null == loaded ? super.loadClass(name, resolve) : loaded;
            }

            final byte[] bytes = faulty.containsKey(name) ? faulty.get(name) : original(name);

            return defineClass(name, bytes, 0, bytes.length);
        }
    }

    /** Returns the class file that the build has produced. */
    static byte[] original(final String name) throws ClassNotFoundException
    {
        try (InputStream in = FaultyClasses.class.getClassLoader().getResourceAsStream(name.replace('.', '/') + ".class"))
        {
            if (null == in)
            {
                throw new ClassNotFoundException(name);
            }

            return in.readAllBytes();
        }
        catch (final IOException ex)
        {
            throw new ClassNotFoundException(name, ex);
        }
    }

    private static final class Source extends SimpleJavaFileObject
    {
        private final String text;

        Source(final String path, final String text)
        {
            super(URI.create("string:///" + path), Kind.SOURCE);
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(final boolean ignoreEncodingErrors)
        {
            return text;
        }
    }

    private static final class Compiled extends ForwardingJavaFileManager<JavaFileManager>
    {
        private final Map<String, byte[]> classFiles = new HashMap<>();

        Compiled(final JavaFileManager files)
        {
            super(files);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
            final Location location, final String name, final JavaFileObject.Kind kind, final FileObject sibling)
        {
            return new SimpleJavaFileObject(URI.create("mem:///" + name.replace('.', '/') + kind.extension), kind)
            {
                @Override
                public OutputStream openOutputStream()
                {
                    return new ByteArrayOutputStream()
                    {
                        @Override
                        public void close()
                        {
                            classFiles.put(name, toByteArray());
                        }
                    };
                }
            };
        }
    }
}
