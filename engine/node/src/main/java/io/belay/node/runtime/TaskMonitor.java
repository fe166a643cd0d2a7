package io.belay.node.runtime;

import io.belay.node.internal.TaskProblem;
import io.belay.wake.ForwardingAgent;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

/**
 * Polls a node's background tasks, and publishes why any of them makes no progress. It has its own thread, so that it also
 * reports a task that hangs. Tasks are added before that thread starts; their probes must be thread-safe and must not block.
 */
final class TaskMonitor implements Agent
{
    static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How long a task that has work may go without progress. */
    static final long STALL_NS = TimeUnit.MINUTES.toNanos(1);

    private final NanoClock clock;
    private final Consumer<List<TaskProblem>> publisher;
    private final System.Logger log;
    private final List<Task> tasks = new CopyOnWriteArrayList<>();
    private volatile List<TaskProblem> problems = List.of();

    /** Examines one task. */
    @FunctionalInterface
    interface Probe
    {
        /** Returns the task's current problem, or null. */
        TaskProblem poll(long nowNs);
    }

    private static final class Task
    {
        final Probe probe;
        TaskProblem logged;

        Task(final Probe probe)
        {
            this.probe = probe;
        }
    }

    TaskMonitor(final NanoClock clock, final Consumer<List<TaskProblem>> publisher, final System.Logger log)
    {
        this.clock = clock;
        this.publisher = publisher;
        this.log = log;
    }

    void watch(final Probe probe)
    {
        tasks.add(new Task(probe));
    }

    /** Adds a task that is blocked for as long as the supplier returns a reason instead of null. */
    void watch(final String task, final Supplier<String> reason)
    {
        watch((nowNs) ->
        {
            final String text = reason.get();

            return null == text ? null : new TaskProblem(task, true, text);
        });
    }

    /** Adds a task that is blocked while a duty cycle of an agent hangs. Returns the agent to run instead of the given one. */
    Agent watchThread(final String task, final Agent agent)
    {
        final AtomicLong cycles = new AtomicLong();
        final ProgressTimer timer = new ProgressTimer();
        watch(task, () -> timer.unchangedNs(cycles.get(), clock.nanoTime()) < STALL_NS ? null :
            "the thread " + agent.roleName() + " has made no progress for over a minute. Check the node's disk");

        return new ForwardingAgent(agent)
        {
            @Override
            public int doWork() throws Exception
            {
                cycles.setRelease(cycles.getPlain() + 1);

                return agent.doWork();
            }
        };
    }

    /** Returns the problems that the last poll found. Thread-safe. */
    List<TaskProblem> problems()
    {
        return problems;
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        List<TaskProblem> found = List.of();
        for (int i = 0; i < tasks.size(); i++)
        {
            final TaskProblem problem = poll(tasks.get(i).probe, nowNs);
            logChange(tasks.get(i), null != problem && problem.isBlocked() ? problem : null);
            found = null == problem ? found : Stream.concat(found.stream(), Stream.of(problem)).toList();
        }

        problems = found;
        publisher.accept(found);

        return 0;
    }

    /** An error in monitoring must neither stop the node nor look healthy. */
    private static TaskProblem poll(final Probe probe, final long nowNs)
    {
        try
        {
            return probe.poll(nowNs);
        }
        catch (final RuntimeException ex)
        {
            return new TaskProblem("unknown", true, "a task cannot be checked: " + ex);
        }
    }

    private void logChange(final Task task, final TaskProblem blocked)
    {
        if ((null == blocked) != (null == task.logged))
        {
            log.log(null == blocked ? INFO : WARNING,
                null == blocked ? "task " + task.logged.task() + " is no longer blocked" : blocked.message());
            task.logged = blocked;
        }
    }

    @Override
    public String roleName()
    {
        return "belay-tasks";
    }
}
