/**
 * One datagram, sealed and opened with AES-256-GCM. Knows neither Aeron nor files.
 * <p>
 * Where to begin: {@code Datagram} has the layout. A {@link io.belay.driver.seal.Sealer} says why no nonce comes twice, an
 * {@link io.belay.driver.seal.Opener} what is refused, and at what cost.
 */
package io.belay.driver.seal;
