package io.belay.cli.machine;

import io.belay.node.config.Durations;
import io.belay.support.thread.Interrupts;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/** Starts services in order, restarts each one that fails, and stops them in the opposite order. Not thread-safe. */
final class Supervisor implements AutoCloseable
{
    /** How long each stage may take to stop before it is killed, as in the systemd units. */
    static final long STOP_TIMEOUT_MS = 20_000;

    /** How long a signal may delay the exit of the supervisor's process. */
    static final long SHUTDOWN_TIMEOUT_MS = (PlannedService.LAST_STAGE + 2) * STOP_TIMEOUT_MS;

    static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    static final int CRASH_LOOP_COUNT = 5;

    private final List<SupervisedService> services;
    private final Function<PlannedService, ProcessBuilder> launcher;
    private final Predicate<PlannedService> mustStart;
    private final Listener listener;

    /** Neither method may block. */
    interface Listener
    {
        /** Receives a line from or about a service, on any thread. */
        void onOutput(String service, String line);

        /** Receives a message that the operator should see. */
        void onProblem(String message);
    }

    /** @param mustStart the services whose failure to start is a failure of the whole start. */
    Supervisor(
        final List<PlannedService> plan,
        final Function<PlannedService, ProcessBuilder> launcher,
        final Predicate<PlannedService> mustStart,
        final Listener listener)
    {
        this.launcher = launcher;
        this.mustStart = mustStart;
        this.listener = listener;
        services = plan.stream().map((each) -> new SupervisedService(each, listener::onOutput)).toList();
    }

    /**
     * Starts the services that are due, and handles those that have exited. A start has no timeout, because a recovery can take
     * any time.
     *
     * @throws ServiceFailedException if the machine cannot continue. The caller then closes this supervisor.
     */
    void poll(final long nowNs) throws ServiceFailedException
    {
        for (final SupervisedService service : services)
        {
            final SupervisedService.Exit exit =
                service.isDue(nowNs) && mayStart(service) ? start(service, nowNs) : service.poll(nowNs);
            if (null != exit && !service.isDisabled())
            {
                onExit(service, exit);
            }
        }
    }

    private boolean mayStart(final SupervisedService service)
    {
        return services.stream()
            .allMatch((other) -> other.hasBeenReady() || !other.plan.isEssential() || other.plan.stage() >= service.plan.stage());
    }

    private SupervisedService.Exit start(final SupervisedService service, final long nowNs)
    {
        final SupervisedService.Exit failure = service.start(launcher.apply(service.plan), nowNs);
        if (null == failure)
        {
            listener.onOutput(service.plan.name(), SupervisedService.STARTING + service.pid());
        }

        return failure;
    }

    private void onExit(final SupervisedService service, final SupervisedService.Exit exit) throws ServiceFailedException
    {
        final String message = "the service " + service.plan.name() + " " + exit.description();
        final boolean needsOperator = service.plan.needsOperator(exit.status());
        if ((needsOperator && service.plan.isEssential()) || (!service.hasBeenReady() && mustStart.test(service.plan)))
        {
            throw new ServiceFailedException(message + ". All services were stopped", exit.status());
        }

        if (needsOperator)
        {
            service.disable();
            listener.onProblem("ERROR " + message + ". It stays stopped until you correct that and restart this command");
        }
        else if (service.failureCount() < CRASH_LOOP_COUNT)
        {
            listener.onProblem("WARNING " + message + ". It restarts in " + Durations.text(service.restartDelayNs()));
        }
        else if (CRASH_LOOP_COUNT == service.failureCount())
        {
            listener.onProblem("ERROR " + message + ". It has failed " + CRASH_LOOP_COUNT + " times in a row: remove the cause " +
                "that its output gives. The restarts continue at growing intervals");
        }
    }

    /** Returns whether the essential services are ready, and each other one has been ready or has failed. */
    boolean hasStarted()
    {
        return services.stream().allMatch((service) ->
            service.plan.isEssential() ? service.isReady() : (service.hasBeenReady() || service.failureCount() > 0));
    }

    /** Returns the names of the services that are not ready. */
    List<String> unreadyNames()
    {
        return services.stream().filter((service) -> !service.isReady()).map((service) -> service.plan.name()).toList();
    }

    /** Kills services, and keeps them stopped until {@link #resume}. */
    void kill(final Predicate<PlannedService> selection)
    {
        services.stream().filter((service) -> selection.test(service.plan)).forEach((service) ->
        {
            service.disable();
            service.kill();
        });
    }

    void resume(final Predicate<PlannedService> selection)
    {
        services.stream().filter((service) -> selection.test(service.plan)).forEach(SupervisedService::enable);
    }

    /** Stops all services, and kills those that exceed the timeout of their stage. */
    void stop(final long timeoutMs)
    {
        for (int stage = PlannedService.LAST_STAGE; stage >= 0; stage--)
        {
            stopStage(stage, timeoutMs);
        }
    }

    private void stopStage(final int stage, final long timeoutMs)
    {
        final List<SupervisedService> stopping = services.stream().filter((service) -> stage == service.plan.stage()).toList();
        stopping.forEach(SupervisedService::terminate);
        final long startNs = System.nanoTime();
        for (final SupervisedService service : stopping)
        {
            if (!service.awaitExit(timeoutMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs)))
            {
                listener.onProblem("WARNING the service " + service.plan.name() + " has not stopped within " +
                    Durations.text(TimeUnit.MILLISECONDS.toNanos(timeoutMs)) + ", and is killed");
                service.kill();
            }
        }
    }

    @Override
    public void close()
    {
        Interrupts.runCleared(() -> stop(STOP_TIMEOUT_MS));
    }
}
