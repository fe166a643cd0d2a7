/**
 * A tuned Aeron media driver that runs standalone or embedded in another process.
 * <p>
 * Start with {@link io.belay.driver.BelayDriver}, which launches a driver from a {@link io.belay.driver.DriverConfig}. The
 * bundled profile files explain their values. {@link io.belay.driver.Preflight} checks the driver's requirements against the
 * machine before anything starts. Every driver, including that of a coordinator, is started through
 * {@link io.belay.driver.DriverLaunch}.
 * <p>
 * <b>Encryption.</b> {@code Endpoints} encrypts and decrypts each datagram with the secrets of a {@link io.belay.driver.Link},
 * which reloads the {@link io.belay.driver.SecretFile} when it changes. {@link io.belay.driver.LinkCounters} exposes the
 * encryption state to clients. {@code RoleGate} decides what each secret permits, and which secret encrypts a reply. The released
 * API and the setting {@code belay.link} use the word "sealed" for "encrypted".
 * <p>
 * <b>Clocks.</b> Aeron's driver and clients exchange heartbeats as wall-clock timestamps, so a clock step that exceeds a timeout
 * would terminate them. This driver therefore uses {@link io.belay.transport.SteadyEpochClock}, and Belay's clients derive their
 * time from the driver's last heartbeat. A stock Aeron driver still times out its clients when the wall clock steps forward.
 * <p>
 * <b>Liveness.</b> A Belay driver holds a file lock while it runs. Other Aeron drivers hold no such lock, so their liveness is
 * inferred from their heartbeat.
 */
package io.belay.driver;
