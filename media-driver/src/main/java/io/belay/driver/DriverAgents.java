package io.belay.driver;

import io.aeron.driver.DriverConductor;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.Receiver;
import io.aeron.driver.Sender;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.CompositeAgent;

import java.lang.reflect.Field;
import java.nio.channels.ClosedByInterruptException;
import java.util.function.IntSupplier;

/**
 * The three agents of a media driver in invoker mode, so that a thread can run only the agent that a message is waiting for. Each
 * supplier runs one duty cycle and returns the work count.
 */
record DriverAgents(IntSupplier sender, IntSupplier receiver, IntSupplier conductor)
{
    /**
     * Extracts the agents by reflection, because Aeron does not expose them. If that fails with the application's version of
     * Aeron, each supplier runs all three agents.
     */
    static DriverAgents of(final MediaDriver driver)
    {
        return new DriverAgents(dutyCycleOf(driver, Sender.class), dutyCycleOf(driver, Receiver.class),
            dutyCycleOf(driver, DriverConductor.class));
    }

    private static IntSupplier dutyCycleOf(final MediaDriver driver, final Class<? extends Agent> type)
    {
        final AgentInvoker sharedInvoker = driver.sharedAgentInvoker();
        final ErrorHandler errors = driver.context().countedErrorHandler();
        for (final Agent agent : agentsOf(sharedInvoker.agent()))
        {
            if (type.isInstance(agent))
            {
                return () -> invoke(agent, sharedInvoker, errors);
            }
        }

        return sharedInvoker::invoke;
    }

    private static Agent[] agentsOf(final Agent composite)
    {
        try
        {
            final Field agents = CompositeAgent.class.getDeclaredField("agents");
            agents.setAccessible(true);

            return (Agent[])agents.get(composite);
        }
        catch (final ReflectiveOperationException | RuntimeException ex)
        {
            return new Agent[0];
        }
    }

    /** Runs one duty cycle, handling exceptions as {@link AgentInvoker#invoke()} does. An {@link Error} is propagated. */
    private static int invoke(final Agent agent, final AgentInvoker sharedInvoker, final ErrorHandler errors)
    {
        try
        {
            return sharedInvoker.isRunning() ? agent.doWork() : 0;
        }
        catch (final InterruptedException | ClosedByInterruptException ex)
        {
            sharedInvoker.close();
            Thread.currentThread().interrupt();
        }
        catch (final Exception ex)
        {
            errors.onError(ex);
            if (ex instanceof AgentTerminationException || Thread.currentThread().isInterrupted())
            {
                sharedInvoker.close();
            }
        }

        return 0;
    }
}
