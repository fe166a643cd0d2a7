package io.belay.bench.parts;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;

import io.belay.journal.OutputFile;
import io.belay.support.process.StandardOutput;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.results.format.ResultFormatFactory;
import org.openjdk.jmh.results.format.ResultFormatType;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.OptionsBuilder;

/**
 * Runs the microbenchmarks. Accepts JMH's own arguments and adds only the JVM flags that the forked JVMs need, because the
 * Add-Opens in this jar's manifest apply only to the launching JVM.
 */
public final class PartsMain
{
    /** System property that names the file for the JSON results. */
    private static final String JSON_PROPERTY = "belay.bench.json";
    private static final int OK = 0;
    private static final int NEGATIVE = 1;
    private static final int USAGE = 2;

    private static final String[] FLAGS =
    {
        "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
        "--add-opens=java.base/java.util.zip=ALL-UNNAMED",
        "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
        "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
        "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
        "-Dchronicle.analytics.disable=true"
    };

    private PartsMain()
    {
    }

    /**
     * Runs JMH.
     *
     * @param args JMH's arguments: {@code -h} lists the options, {@code -l} the benchmarks.
     */
    public static void main(final String[] args)
    {
        StandardOutput.install();
        System.exit(StandardOutput.finalExitStatus(run(args), System.err));
    }

    /** Writes the JSON file here because JMH ignores write errors such as a full disk. */
    private static void write(final Collection<RunResult> results) throws IOException
    {
        final String file = System.getProperty(JSON_PROPERTY);
        if (null != file)
        {
            OutputFile.withParentDirectories(Path.of(file)).write((out) -> ResultFormatFactory
                .getInstance(ResultFormatType.JSON, new PrintStream(out, true, StandardCharsets.UTF_8)).writeOut(results));
        }
    }

    private static int run(final String... args)
    {
        try
        {
            final CommandLineOptions options = new CommandLineOptions(args);
            final Runner runner =
                new Runner(new OptionsBuilder().parent(options).shouldFailOnError(true).jvmArgsAppend(FLAGS).build());
            if (options.shouldHelp())
            {
                options.showHelp();
            }
            else if (options.shouldList())
            {
                runner.list();
            }
            else if (options.shouldListWithParams())
            {
                runner.listWithParams(options);
            }
            else
            {
                write(runner.run());
            }

            return OK;
        }
        catch (final CommandLineOptionException ex)
        {
            System.err.println("belay: " + ex.getMessage());

            return USAGE;
        }
        catch (final RunnerException | IOException ex)
        {
            System.err.println("belay: " + ex.getMessage());

            return NEGATIVE;
        }
    }
}
