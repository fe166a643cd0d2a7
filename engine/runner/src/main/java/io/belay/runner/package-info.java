/**
 * Replicated state machines. An application implements {@link io.belay.runner.StateMachine}, and runs it in a
 * {@link io.belay.runner.Replica} on each node's machine. A {@link io.belay.runner.Gateway} or a
 * {@link io.belay.runner.ConcurrentGateway} submits commands from anywhere, and gets the replies.
 * <h2>Implementation notes</h2>
 * <p>
 * {@code FrameApplier} is the deterministic part: it applies each frame to the application and to {@code ReplicatedState}.
 * {@code RunnerCycle} and {@code GatewayCycle} are the duty cycles. They do not use Aeron or the system clocks, so the simulator
 * runs them unchanged. In production, {@code ReplicaHost} and {@code Gateway} drive them.
 */
package io.belay.runner;
