package io.belay.simulator;

import java.lang.reflect.Constructor;
import java.nio.file.Path;
import java.util.function.Function;

/**
 * Looks for a planted fault: runs one world after the other until a property does not hold.
 * <p>
 * It is loaded once with the classes of production and once with those of each fault, so what passes between the two
 * is of the Java library alone.
 */
final class FaultSearch implements Function<long[], String>
{
    private final String where;

    /** Called by name, in the class loader of the fault. */
    FaultSearch(final String where)
    {
        this.where = where;
    }

    /**
     * @param range first seed and count; the seed that was found comes back in its first place.
     * @return what did not hold, or null.
     */
    @Override
    public String apply(final long[] range)
    {
        for (final Scenario scenario : Scenario.values())
        {
            if (scenario.name().equals(where))
            {
                final Violation violation = SimRun.of(scenario, new Trace(false));

                return null == violation ? null : violation.getMessage();
            }
        }

        final Mix mix = Mix.valueOf(where);
        final long end = range[0] + range[1];
        for (; range[0] < end; range[0]++)
        {
            final Violation violation = SimRun.of(Schedule.of(range[0], mix), false).violation();
            if (null != violation)
            {
                return violation.getMessage();
            }
        }

        return null;
    }

    /**
     * Looks for a planted fault where it is said to be found. A fault tests the simulator's own checks, so if an assertion of the
     * product catches it first, the search continues from that seed without assertions.
     */
    static String find(final Path root, final PlantedFault fault, final long[] range)
    {
        final long end = range[0] + range[1];
        final String found = find(new FaultyClasses(root, fault, true), fault, range);
        if (null == found || !found.startsWith(Property.ASSERTED.toString()))
        {
            return found;
        }

        range[1] = end - range[0];

        return find(new FaultyClasses(root, fault, false), fault, range);
    }

    @SuppressWarnings("unchecked")
    static String find(final FaultyClasses classes, final PlantedFault fault, final long[] range)
    {
        try
        {
            final Constructor<?> search = classes.loadClass(FaultSearch.class.getName()).getDeclaredConstructor(String.class);
            search.setAccessible(true);

            return ((Function<long[], String>)search.newInstance(fault.where().name())).apply(range);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new IllegalStateException("fault " + fault.name() + " cannot be run", ex);
        }
    }
}
