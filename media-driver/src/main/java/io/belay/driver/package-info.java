/**
 * A tuned Aeron media driver, standalone or embedded.
 * <p>
 * Where to begin: {@link io.belay.driver.BelayDriver} launches one by a {@link io.belay.driver.DriverConfig}; the bundled
 * profiles say why each of their values is what it is. {@code Preflight} holds what a driver needs against what the machine has,
 * before anything starts. {@link io.belay.driver.DriverLaunch} starts all, the coordinators' own drivers too.
 * <p>
 * <b>Links.</b> {@code Endpoints} seal and open each datagram with the secrets of a {@link io.belay.driver.Link}, which watches
 * the {@link io.belay.driver.SecretFile}. {@link io.belay.driver.LinkCounters} show that to clients. {@code RoleGate}
 * decides what each secret permits, and which one encrypts a reply.
 * <p>
 * <b>Time.</b> Aeron's driver and clients tell each other in wall-clock milliseconds that they live, so a clock that was
 * set by more than a timeout ended all. This driver goes by {@code SteadyEpochClock}, and clients of Belay by the driver's
 * last heartbeat. A stock driver still gives up its clients when the wall clock jumps ahead.
 * <p>
 * <b>Life.</b> A driver holds a lock, which tells that it lives. One that others have started holds none: there a
 * moving heartbeat tells.
 */
package io.belay.driver;
