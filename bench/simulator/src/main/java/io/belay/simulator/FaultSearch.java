package io.belay.simulator;

import java.lang.reflect.Constructor;
import java.util.function.Function;

/**
 * Searches for a planted fault by running one seed after another until a property is violated.
 * <p>
 * This class is loaded once with the production classes and again with the classes of each fault, so only JDK types may cross
 * between the class loaders.
 */
final class FaultSearch implements Function<long[], String>
{
    private final String where;

    /** Called by reflection, in the class loader of the fault. */
    FaultSearch(final String where)
    {
        this.where = where;
    }

    /**
     * @param range the first seed and the number of seeds; on return, element 0 is the seed that failed.
     * @return the message of the violation, or null if there was none.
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

    /** Searches in the mix or scenario that a fault names, with the classes of a loader that already contains the fault. */
    @SuppressWarnings("unchecked")
    static String find(final ClassLoader classes, final PlantedFault fault, final long[] range)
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
