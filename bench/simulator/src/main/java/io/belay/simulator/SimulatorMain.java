package io.belay.simulator;

import java.io.PrintWriter;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

import io.belay.support.process.StandardOutput;
import io.belay.support.text.TextTable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The {@code belay-sim} command: replays one seed and prints its trace, or runs many seeds and prints statistics.
 */
@Command(
    name = "belay-sim",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Deterministic simulation testing: runs Belay clusters under random faults and checks their invariants. Each " +
        "run uses one thread and is reproducible from its seed.",
    footer = {
        "", "Examples:",
        "  belay-sim --seed 42                 print the trace of one run",
        "  belay-sim --seed 1 --count 10000    run 10,000 seeds on all CPUs",
        "  belay-sim --duration 2h             run seeds for two hours",
        "", "Exit status 1: an invariant was violated. The failing run is reduced to the",
        "steps that cause the violation, and its trace is printed."
    })
public final class SimulatorMain implements Callable<Integer>
{
    private static final int VIOLATED = 1;
    /** Returned by a run with a planted fault to the run that started it, never to the shell. */
    private static final int CAUGHT_BY_ASSERTION = -1;

    @Spec
    private CommandSpec spec;

    @Option(names = "--seed", paramLabel = "N", defaultValue = "1", description = "First seed (default: 1).")
    private long seed;

    @Option(names = "--count", paramLabel = "K", description = "Number of seeds to run, starting at N.")
    private Long count;

    @Option(names = "--duration", paramLabel = "TIME", converter = DurationConverter.class,
        description = "Time after which no further seed starts, such as 90s, 30m or 2h.")
    private Duration duration;

    @Option(names = "--mix", paramLabel = "M",
        description = "Topology and faults of all runs: ${COMPLETION-CANDIDATES} (default: derived from the seed).")
    private Mix mix;

    @Option(names = "--fault", paramLabel = "NAME", description = "Plant a known bug in the code, to check that it is detected.")
    private String fault;

    @Option(names = "--faults", description = "List the names for --fault, each with the rule that it breaks.")
    private boolean isListing;

    @Option(names = "--planted", hidden = true, description = "The fault has already been planted in the loaded classes.")
    private boolean isPlanted;

    /** Parses a duration such as 90s, 30m or 2h. */
    static final class DurationConverter implements CommandLine.ITypeConverter<Duration>
    {
        @Override
        public Duration convert(final String value)
        {
            if (!value.matches("[0-9]+[smhSMH]"))
            {
                throw new CommandLine.TypeConversionException("'" + value + "' is not a duration such as 90s, 30m or 2h");
            }

            return Duration.parse("PT" + value.toUpperCase(Locale.ROOT));
        }
    }

    private SimulatorMain()
    {
    }

    /**
     * @param args the command-line arguments.
     */
    public static void main(final String[] args)
    {
        SimulatorMain.class.getClassLoader().setPackageAssertionStatus("io.belay", true);
        StandardOutput.install();
        System.exit(StandardOutput.finalExitStatus(run(args), System.err));
    }

    /** Runs the command. Also called by reflection in the class loader of a planted fault. */
    static int run(final String[] args)
    {
        return new CommandLine(new SimulatorMain()).setCaseInsensitiveEnumValuesAllowed(true).execute(args);
    }

    @Override
    public Integer call() throws Exception
    {
        if (null != fault && !isPlanted)
        {
            final int status = runFaulty(true);

            return CAUGHT_BY_ASSERTION == status ? runFaulty(false) : status;
        }

        final PrintWriter out = spec.commandLine().getOut();
        if (isListing)
        {
            final TextTable<PlantedFault> table = new TextTable<>(PlantedFaults.ALL);
            table.left("", PlantedFault::name);
            table.left("", PlantedFault::breaks);
            table.rows().forEach(out::println);
            out.flush();

            return 0;
        }

        if (null == count && null == duration)
        {
            final boolean hasChosenWorld = null != mix || spec.commandLine().getParseResult().hasMatchedOption("--seed");
            if (null != fault && !hasChosenWorld && PlantedFaults.named(fault).where() instanceof Scenario scenario)
            {
                return runAndPrintTrace(scenario, out);
            }

            return runAndPrintTrace(Schedule.of(seed, null == mix ? Mix.of(seed) : mix), out);
        }

        final Soak soak = new Soak(seed, null == count ? Long.MAX_VALUE : count, mix, duration, System.err);
        final Schedule failing = soak.run();
        if (null != duration)
        {
            soak.tally().asTable().forEach(out::println);
        }

        out.printf(Locale.ROOT, "%s; hash %016x%n", soak.tally().inOneLine(), soak.hash());
        out.flush();

        return null == failing ? 0 : explain(failing, soak.violation(), out);
    }

    /** Runs the command again in a class loader that contains the planted fault. */
    private int runFaulty(final boolean withAssertions) throws ReflectiveOperationException
    {
        final List<String> arguments = new ArrayList<>(spec.commandLine().getParseResult().originalArgs());
        arguments.add("--planted");
        final Method run = new FaultyClasses(Sources.root(), PlantedFaults.named(fault), withAssertions)
            .loadClass(SimulatorMain.class.getName()).getDeclaredMethod("run", String[].class);
        run.setAccessible(true);

        return (int)run.invoke(null, (Object)arguments.toArray(String[]::new));
    }

    private static int runAndPrintTrace(final Scenario scenario, final PrintWriter out)
    {
        final Trace trace = new Trace(true);
        final Violation violation = SimRun.of(scenario, trace);
        trace.traceLines().forEach(out::println);
        out.println(null == violation ? "scenario " + scenario + " finds no violation" :
            "VIOLATION in scenario " + scenario + ": " + violation.getMessage());
        out.flush();

        return null == violation ? 0 : VIOLATED;
    }

    private int runAndPrintTrace(final Schedule schedule, final PrintWriter out)
    {
        final SimRun run = SimRun.of(schedule, true);
        run.traceLines().forEach(out::println);
        out.printf(Locale.ROOT, "seed %d of %s, hash %016x: %s%n",
            seed, schedule.mix(), run.hash(), run.tally().inOneLine());
        out.flush();

        return null == run.violation() ? 0 : explain(schedule, run.violation(), out);
    }

    private int explain(final Schedule failing, final Violation violation, final PrintWriter out)
    {
        if (isPlanted && Property.ASSERTED == violation.property)
        {
            out.printf(Locale.ROOT, "%nAn assertion catches the fault in seed %d: %s%nRunning again without assertions:%n%n",
                failing.seed(), violation.getMessage());
            out.flush();

            return CAUGHT_BY_ASSERTION;
        }

        final Schedule smallest = Shrinker.shrink(failing, violation.property);
        final SimRun run = SimRun.of(smallest, true);
        out.printf(Locale.ROOT, "%nVIOLATION in seed %d: %s%n%nReproduced with %d of %d steps:%n",
            failing.seed(), violation.getMessage(), smallest.steps().size(), failing.steps().size());
        run.traceLines().forEach(out::println);
        out.printf(Locale.ROOT, "%s%n%nReplay: belay-sim --seed %d --mix %s%s%n",
            run.violation().getMessage(), failing.seed(), failing.mix(), null == fault ? "" : " --fault " + fault);
        out.flush();

        return VIOLATED;
    }
}
