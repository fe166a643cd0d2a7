/**
 * Encrypts and decrypts single datagrams with AES-256-GCM. This package does not depend on Aeron or on files.
 * <p>
 * Start with {@link io.belay.driver.seal.Datagram}, which defines the format. {@link io.belay.driver.seal.DatagramEncryptor}
 * explains why a nonce is never reused. {@link io.belay.driver.seal.DatagramDecryptor} explains which datagrams are rejected, and
 * at what cost.
 */
@Internal
package io.belay.driver.seal;

import io.belay.support.api.Internal;
